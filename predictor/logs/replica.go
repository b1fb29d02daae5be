package logs

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// ReplicaOutlooks returns what retention will do next to each replica whose segment files the last poll read from disk.
// For compacted and tiered replicas, the next deletion is left unknown. outlookOf returns a partition's outlook.
func (ls *Set) ReplicaOutlooks(outlookOf func(model.PartitionKey) (Outlook, bool), now model.Instant) map[model.PartitionKey]ReplicaOutlook {
	local, ok := ls.snapshot.Local.FreshSince(ls.snapshot.Started)
	if !ok {
		return nil
	}
	all := make(map[model.PartitionKey]ReplicaOutlook, len(local.Replicas))
	broker := ls.snapshot.Brokers[local.ID]
	var files segments.Files
	for key, replica := range local.Replicas {
		settings, hasSettings := ls.snapshot.Topics[key.Topic].Settings[local.ID].Get()
		files = files.Load(replica)
		if !hasSettings || len(files) == 0 {
			continue
		}
		out := ReplicaOutlook{
			Newest:  model.Known(files[len(files)-1].Newest),
			Blocker: blockingSegment(replica.Segments, &settings, now),
		}
		if !settings.Policy.Compacts() && !settings.Tiered {
			checks := checktime.Checks{Interval: retention.CheckInterval(broker, &settings), Timing: ls.timings[local.ID]}
			next := checks.Next(fileDue(files[0], &settings, now))
			part := ls.partitions.Get(key)
			isLeader := part != nil && part.State.Leader().Files == replica
			if isLeader {
				// For a leader, prefer the partition's forecast, which also accounts for the records that are yet to arrive.
				outlook, _ := outlookOf(key)
				next = outlook.NextDeletion.Or(next)
			}
			runCheck(&out, replica, settings, next, broker.Release())
		}
		all[key] = out
	}
	return all
}

// fileDue returns when retention may delete a segment if nothing more is appended. The result is never before now.
func fileDue(f segments.File, set *model.Settings, now model.Instant) model.Instant {
	switch {
	// f.After is the size of all later segments, and f.Newest is the largest timestamp up to and including this segment.
	case retention.Sized(set) && f.After >= set.RetentionBytes:
		return now
	case retention.Timed(set):
		return max(now, retention.Expiry(f.Newest, set.RetentionMs))
	}
	return model.Forever
}

// runCheck sets Next to at, and fills in what a retention check at that time deletes from the replica.
func runCheck(o *ReplicaOutlook, r *model.LocalReplica, set model.Settings, at model.Instant, release model.Release) {
	o.Next = model.Known(at)
	if at == model.Forever {
		return
	}
	activeBase := r.Segments[len(r.Segments)-1].Base
	end := max(r.HighWatermark.Or(0), activeBase)
	result := model.Decide(r.Segments, model.Marks{Start: r.Start, HighWatermark: end, End: end}, set, at, release)
	o.Segments = result.Deleted
	o.Bytes = model.TotalSize(r.Segments[:result.Deleted])
	o.Offsets = result.Start - r.Start
}

// blockingSegment returns the base offset of the first segment that retention.ms keeps, if the segment after it has
// expired. A retention check stops at the first segment that it keeps, so the expired segment cannot be deleted.
func blockingSegment(all []model.Segment, set *model.Settings, now model.Instant) model.Maybe[model.Offset] {
	if !retention.Timed(set) {
		return model.Maybe[model.Offset]{}
	}
	kept := func(s model.Segment) bool { return retention.Expiry(s.LargestTimestamp(), set.RetentionMs) > now }
	firstKept := slices.IndexFunc(all, kept)
	hasNext := firstKept >= 0 && firstKept+1 < len(all)
	if !hasNext || kept(all[firstKept+1]) {
		return model.Maybe[model.Offset]{}
	}
	return model.Known(all[firstKept].Base)
}
