package disk

import (
	"strconv"
	"strings"

	"kafka-retention-exporter/model"
)

// Suffixes of segment files (LogFileUtils).
const (
	logSuffix       = ".log"
	indexSuffix     = ".index"
	timeIndexSuffix = ".timeindex"
	deletedSuffix   = ".deleted"
)

// metadataTopic is KRaft's log, which is not a regular topic.
const metadataTopic = "__cluster_metadata"

// partitionOf parses a directory name of the form TOPIC-N. ok is false for any other, including
// TOPIC-N.hex-future, -delete and -stray.
func partitionOf(name string) (key model.PartitionKey, ok bool) {
	topic, number, _ := strings.CutLast(name, "-")
	n, ok := parseUnsigned(number, 32)
	if !ok || topic == "" || topic == metadataTopic {
		return key, false
	}
	return model.PartitionKey{Topic: topic, Partition: int32(n)}, true
}

// baseOf parses the base offset from a file name of twenty digits and the given suffix.
func baseOf(file, suffix string) (base model.Offset, ok bool) {
	digits, ok := strings.CutSuffix(file, suffix)
	if !ok || len(digits) != 20 {
		return 0, false
	}
	n, ok := parseUnsigned(digits, 64)
	return model.Offset(n), ok
}

// parseUnsigned parses a decimal number without a sign.
func parseUnsigned(digits string, bits int) (n int64, ok bool) {
	if digits == "" || strings.Trim(digits, "0123456789") != "" {
		return 0, false
	}
	n, err := strconv.ParseInt(digits, 10, bits)
	return n, err == nil
}
