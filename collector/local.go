package collector

import (
	"fmt"
	"time"

	"kafka-retention-exporter/collector/disk"
	"kafka-retention-exporter/model"
)

// localReader reads the log dirs of the broker on this machine (sidecar mode).
type localReader struct {
	config   *Config
	topology *topology

	disk       *disk.Scanner // nil without Config.LogDirs
	last       model.Read[model.LocalBroker]
	mismatches map[model.PartitionKey]mismatch
}

func newLocalReader(config *Config, top *topology) *localReader {
	lr := &localReader{config: config, topology: top}
	if len(config.LogDirs) > 0 {
		lr.disk = disk.NewScanner(config.LogDirs...)
	}
	return lr
}

// sidecarOf returns the local broker if only the partitions that it leads are watched.
func (lr *localReader) sidecarOf() model.Maybe[model.BrokerID] {
	local, ok := lr.last.Get()
	return model.MaybeOf(local.ID, ok && !lr.config.AllLeaders)
}

// read reads the log dirs of the broker on this machine. It rejects those of another cluster,
// which would yield wrong forecasts.
func (lr *localReader) read(p *poll) {
	if lr.disk == nil {
		return
	}
	at := p.now()
	logStarts := make(map[model.PartitionKey]model.Offset, len(lr.topology.parts.All()))
	for _, part := range lr.topology.parts.All() {
		logStarts[part.Key], _ = part.LogStart.Get()
	}
	lr.disk.Serves(logStarts)
	found, problems := lr.disk.Read(time.Now())
	for _, one := range problems {
		p.problems.addCause(one.Stage, one.Cause, one.Detail, scope{count: one.Count})
	}
	if lr.topology.clusterID != "" && found.ClusterID != "" && found.ClusterID != lr.topology.clusterID {
		p.problems.addCause(model.StageLogDirs, "other_cluster", fmt.Sprintf("the log dirs belong to cluster %s, not %s", found.ClusterID, lr.topology.clusterID), scope{})
		return
	}
	if found.ClusterID != "" {
		lr.compare(found, at)
		lr.last = model.ReadAt(found, at)
	}
}

// mismatch counts consecutive comparisons in which a replica's files contradicted the Kafka API.
type mismatch struct {
	count int
	last  model.Difference
}

// minMismatches is the number of consecutive mismatches before one is reported. A single one is normal:
// leaders change, and a follower's retention check runs at another time than its leader's.
const minMismatches = 2

// compare checks the last two reads of the log dirs against the responses received between
// them, and marks replicas that keep differing.
func (lr *localReader) compare(now model.LocalBroker, at model.Instant) {
	last, _ := lr.last.Get()
	lastAt, _ := lr.last.At()
	mismatches := map[model.PartitionKey]mismatch{}
	for key, r := range now.Replicas {
		before, part := last.Replicas[key], lr.topology.parts.Get(key)
		if before == nil || part == nil || before.TopicID != r.TopicID || part.TopicID != r.TopicID {
			continue
		}
		if start, known := part.LogStart.Get(); known && len(r.Segments) > 0 && r.Segments[0].Base > start {
			part.invalidateLogStart() // it has probably advanced
		}
		d := lr.mismatches[key]
		if found, compared := compareReplica(before, r, part, now.ID, span{lastAt, at}); compared {
			d.count, d.last = d.count+1, found
			if found == (model.Difference{}) {
				d.count = 0
			}
		}
		if d.count > 0 {
			mismatches[key] = d
		}
		if d.count >= minMismatches {
			r.Differs = model.Known(d.last)
		}
	}
	lr.mismatches = mismatches
}

type span struct{ from, to model.Instant }

func (s span) contains(at model.Instant, ok bool) bool { return ok && s.from < at && at < s.to }

// compareReplica returns how the files differ from the responses received between two reads; compared is
// false if none was comparable. The log start offset only rises, so it must be at least the earlier
// read's first segment base. The size must match if both reads agree on it.
func compareReplica(before, after *model.LocalReplica, part *partition, localBroker model.BrokerID, between span) (found model.Difference, compared bool) {
	if len(before.Segments) == 0 || len(after.Segments) == 0 {
		return found, false
	}
	at, ok := part.LogStart.At()
	if between.contains(at, ok) {
		compared = true
		if start, _ := part.LogStart.Get(); before.Segments[0].Base > start {
			return model.Difference{Of: model.DifferingStart, Files: int64(before.Segments[0].Base), Told: int64(start)}, true
		}
	}
	at, ok = part.Size.At()
	if part.Leader != localBroker || before.Size() != after.Size() || before.Segments[0].Base != after.Segments[0].Base || !between.contains(at, ok) {
		return found, compared
	}
	if size, _ := part.Size.Get(); size.Bytes != after.Size() {
		return model.Difference{Of: model.DifferingSize, Files: int64(after.Size()), Told: int64(size.Bytes)}, true
	}
	return found, true
}
