package view

import (
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
)

// Partition holds the values reported for a partition. Stale values are unknown.
type Partition struct {
	LogStart, HighWatermark, FailoverLogStart model.Maybe[model.Offset]
	Size, NextDeletionBytes                   model.Maybe[model.Bytes]
	Oldest, NextDeletion                      model.Maybe[model.Instant]
	EffectiveRetention                        model.Maybe[model.Millis]
}

// Partition returns the fresh values of a partition. The next deletion and the failover log start derive
// from the leader's offsets, and go stale with them.
func (v *View) Partition(p model.Partition) (values Partition) {
	values.LogStart, values.HighWatermark = v.Offsets(&p)
	values.Size = v.size(&p)
	values.Oldest = v.oldestTimestamp(p)
	if v.Report == nil || !values.LogStart.IsKnown() {
		return values
	}
	outlook, _ := v.Report.Outlook(p.Key)
	values.FailoverLogStart = outlook.FailoverLogStart
	if set, ok := v.LeaderSettings(p); ok {
		if _, sized := set.SizeLimit(); sized {
			values.EffectiveRetention = outlook.Lifetime
		}
	}
	if values.HighWatermark.IsKnown() {
		values.NextDeletion, values.NextDeletionBytes = outlook.NextDeletion, outlook.NextBytes
	}
	return values
}

// Offsets returns the log start offset and the high watermark of a partition, each if it is fresh.
func (v *View) Offsets(p *model.Partition) (start, end model.Maybe[model.Offset]) {
	return model.MaybeOf(v.fresh.logStart(*p)), model.MaybeOf(v.fresh.offset(p.End))
}

// WriteRate returns the offsets appended to a partition each second, if its high watermark is fresh.
func (v *View) WriteRate(p *model.Partition) (none model.Maybe[float64]) {
	if _, fresh := v.fresh.offset(p.End); !fresh {
		return none
	}
	return v.Report.WriteRate(p.Key)
}

// oldestTimestamp returns the timestamp of the record at the log start. A record's timestamp never changes,
// so a reading of any age is valid while a fresh log start has not passed it.
func (v *View) oldestTimestamp(p model.Partition) (none model.Maybe[model.Instant]) {
	start, ok := v.fresh.logStart(p)
	end, endOK := p.End.Get()
	if !ok || (endOK && end <= start) {
		return none
	}
	first, ok := p.Oldest.Get()
	if !ok || !first.Found || first.Offset < start {
		return none
	}
	return model.Known(first.Timestamp)
}

// logDirFailures returns the brokers for which DescribeLogDirs failed, wholly or partly, in the last
// poll.
func (v *View) logDirFailures() map[model.BrokerID]bool {
	failed := map[model.BrokerID]bool{}
	if v.Snapshot == nil {
		return failed
	}
	for _, p := range v.Snapshot.Problems {
		if p.Stage == model.StageLogDirs && p.HasBroker {
			failed[p.Broker] = true
		}
	}
	return failed
}

// LeaderSettings returns the topic config on the partition's leader, and whether it is fresh.
func (v *View) LeaderSettings(p model.Partition) (none model.Settings, ok bool) {
	topic, ok := v.Snapshot.Topics[p.Key.Topic]
	if !ok || !p.LeaderKnown {
		return none, false
	}
	broker := v.Snapshot.Brokers[p.Leader]
	return v.fresh.settings(topic.Settings[p.Leader], topic.Unreadable, broker.LastAnswer)
}

// VolumeFresh reports whether a volume was read recently, or its broker responds and the next read is
// not due yet.
func (v *View) VolumeFresh(vol capacity.Volume) bool {
	responded, ok := v.Snapshot.Brokers[vol.Broker].LastAnswer.At()
	notDue := ok && v.fresh.isFresh(responded) && v.fresh.isFresh(vol.Read.Add(v.fresh.SizesEvery))
	return v.fresh.isFresh(vol.Read) || notDue
}

// LocalBroker returns what was read from --log.dirs, and whether it is fresh.
func (v *View) LocalBroker() (model.LocalBroker, bool) {
	return v.Snapshot.Local.FreshSince(v.fresh.since())
}

func (v *View) size(p *model.Partition) model.Maybe[model.Bytes] {
	size, isFresh := v.fresh.size(p.Size, v.Snapshot.Brokers[p.Leader].LastAnswer, v.sizesFailed[p.Leader])
	return model.MaybeOf(size.Bytes, isFresh)
}

// TopicSize returns the size of all replicas of a topic, if that of every partition is fresh.
func (v *View) TopicSize(topic string) (none model.Maybe[model.Bytes]) {
	var sum model.Bytes
	partitions := v.Snapshot.Partitions.Topic(topic)
	for i := range partitions {
		p := &partitions[i]
		size, known := v.size(p).Get()
		if !known {
			return none
		}
		sum += size * model.Bytes(max(1, len(p.Replicas)))
	}
	isWhole := len(partitions) == int(v.Snapshot.Topics[topic].Partitions)
	return model.MaybeOf(sum, isWhole && len(partitions) > 0)
}
