package disk

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// Checkpoint files in a log dir.
const (
	startCheckpoint     = "log-start-offset-checkpoint"
	watermarkCheckpoint = "replication-offset-checkpoint"
)

// offsets is the content of a checkpoint file.
type offsets map[model.PartitionKey]model.Offset

// checkpoints apply only to the replicas in their own log dir: during a move, the destination dir
// records the future replica's progress under the same name.
type checkpoints struct{ starts, watermarks offsets }

// readCheckpoints reads both files. An unreadable one counts as empty.
func readCheckpoints(dir string) (found checkpoints, failures []error) {
	var first, second error
	found.starts, first = readCheckpoint(filepath.Join(dir, startCheckpoint))
	found.watermarks, second = readCheckpoint(filepath.Join(dir, watermarkCheckpoint))
	return found, []error{first, second}
}

// maxCheckpoint holds 200,000 partitions with the longest topic names.
const maxCheckpoint = 64 * input.MiB

// readCheckpoint reads an OffsetCheckpointFile: version 0, the entry count, then lines of "topic
// partition offset". Brokers replace it atomically, so a partial file is an error. A missing or
// empty file has no entries: brokers create it before the first write.
func readCheckpoint(path string) (offsets, error) {
	text, err := input.ReadFile(path, maxCheckpoint)
	if errors.Is(err, os.ErrNotExist) || err == nil && len(text) == 0 {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read checkpoint: %w", err)
	}
	entries, err := parseCheckpoint(string(text))
	if err != nil {
		return nil, fmt.Errorf("read checkpoint %s: %w", path, err)
	}
	return entries, nil
}

// parseCheckpoint runs in every poll, so topic names are substrings of text rather than copies.
func parseCheckpoint(text string) (offsets, error) {
	version, text, _ := cutLine(text)
	if version != "0" {
		return nil, errors.New("version is not 0")
	}
	line, text, _ := cutLine(text)
	count, err := strconv.Atoi(line)
	if err != nil {
		return nil, errors.New("invalid entry count")
	}
	entries := make(offsets, max(0, min(count, len(text)/minEntrySize)))
	for more := text != ""; more; {
		line, text, more = cutLine(text)
		key, offset, ok := parseEntry(line)
		if !ok {
			return nil, fmt.Errorf("want topic, partition and offset, have %q", line)
		}
		if _, repeated := entries[key]; repeated {
			return nil, fmt.Errorf("partition %d of topic %q is listed twice", key.Partition, key.Topic)
		}
		entries[key] = offset
	}
	if len(entries) != count {
		return nil, fmt.Errorf("%d entries, but the header says %d", len(entries), count)
	}
	return entries, nil
}

// minEntrySize is the length of the shortest entry, in bytes.
const minEntrySize = len("t 0 0\n")

// cutLine splits off the first line. more reports whether another follows.
func cutLine(text string) (line, rest string, more bool) {
	line, rest, _ = strings.Cut(text, "\n")
	return strings.TrimSuffix(line, "\r"), rest, rest != ""
}

func parseEntry(line string) (key model.PartitionKey, offset model.Offset, ok bool) {
	var fields [3]string
	n := 0
	for field := range strings.FieldsSeq(line) {
		if n == len(fields) {
			return key, 0, false
		}
		fields[n] = field
		n++
	}
	partition, ok := parseUnsigned(fields[1], 32)
	at, offsetOK := parseUnsigned(fields[2], 64) // a missing field fails here
	return model.PartitionKey{Topic: fields[0], Partition: int32(partition)}, model.Offset(at), ok && offsetOK
}

// identity is the owner of a log dir, from meta.properties.
type identity struct {
	broker  model.BrokerID
	cluster string
}

func readIdentity(dir string) (identity, error) {
	var id identity
	values, err := readProperties(filepath.Join(dir, "meta.properties"), "=")
	if err != nil {
		return id, err
	}
	node := cmp.Or(values["node.id"], values["broker.id"]) // KRaft, ZooKeeper
	n, ok := parseUnsigned(node, 32)
	if !ok {
		return id, fmt.Errorf("read meta.properties of %s: no node.id", dir)
	}
	return identity{model.BrokerID(n), values["cluster.id"]}, nil
}

// readTopicID reads partition.metadata. It returns zero without that file, as before Kafka 2.8.
func readTopicID(f *dirReader) model.TopicID {
	in, err := f.openSmall("partition.metadata")
	if err != nil {
		return model.TopicID{}
	}
	defer in.close()
	text, err := in.view(0, int(min(in.size, blockSize)))
	if err != nil {
		return model.TopicID{}
	}
	raw, err := base64.RawURLEncoding.DecodeString(parseProperties(text, ":")["topic_id"])
	if err != nil || len(raw) != len(model.TopicID{}) {
		return model.TopicID{}
	}
	return model.TopicID(raw)
}

// readProperties reads lines of name, separator and value.
func readProperties(path, separator string) (map[string]string, error) {
	text, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return nil, fmt.Errorf("read properties: %w", err)
	}
	return parseProperties(text, separator), nil
}

func parseProperties(text []byte, separator string) map[string]string {
	values := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), separator); ok && !strings.HasPrefix(name, "#") {
			values[strings.TrimSpace(name)] = strings.TrimSpace(value)
		}
	}
	return values
}
