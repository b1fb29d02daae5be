// Package disks estimates the disk space that logs take: which log dirs share a file system, how fast a log grows, and how much
// of it a replica keeps. The plans, protect and the advice all use it. A [Budget] divides the free space among the plans' raises.
package disks

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// freeSpaceTolerance is the share of their size by which the free space of two log dirs on one file system may differ.
const freeSpaceTolerance = 1e-4

// LogDir is a log dir of a broker, with the space of its file system.
type LogDir struct {
	Broker        model.BrokerID
	Host, Path    string // Host is empty if it is unknown.
	Total, Usable model.Bytes
	Sizes         map[model.PartitionKey]model.Bytes // Sizes has those of the replicas in it.
}

// ByFileSystem groups the log dirs that share a file system. Kafka reports the space of the whole file system for each, so those
// on one host with the same total and free space are taken to share it.
func ByFileSystem(dirs []LogDir) (groups [][]LogDir) {
	for _, dir := range dirs {
		if i := slices.IndexFunc(groups, func(group []LogDir) bool { return dir.sharesFileSystem(group[0]) }); i >= 0 {
			groups[i] = append(groups[i], dir)
		} else {
			groups = append(groups, []LogDir{dir})
		}
	}
	return groups
}

func (d LogDir) sharesFileSystem(other LogDir) bool {
	isOnSameHost := d.Broker == other.Broker || d.Host != "" && d.Host == other.Host
	hasSameFreeSpace := math.Abs(float64(d.Usable-other.Usable)) <= freeSpaceTolerance*float64(d.Total)
	return isOnSameHost && d.Total == other.Total && hasSameFreeSpace
}
