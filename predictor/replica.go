package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// ReplicaOutlook is what retention will do next to a replica whose segment files are read.
type ReplicaOutlook struct {
	Next     model.Maybe[model.Instant] // the next check that deletes; model.Forever if none will
	Segments int                        // how many it deletes; Bytes and Offsets are their content
	Bytes    model.Bytes
	Offsets  model.Offset
	// Blocker is the base of the first unexpired segment, if the one after it has expired.
	Blocker model.Maybe[model.Offset]
	Newest  model.Maybe[model.Instant] // the largest timestamp
}

// replicaOutlooks covers the replicas whose files the last poll read.
func (p *Predictor) replicaOutlooks(report *Report, now model.Instant) map[model.PartitionKey]ReplicaOutlook {
	local, ok := p.snapshot.Local.FreshSince(p.snapshot.Started)
	if !ok {
		return nil
	}
	all, broker := make(map[model.PartitionKey]ReplicaOutlook, len(local.Replicas)), p.snapshot.Brokers[local.ID]
	var files segments.Files
	for key, r := range local.Replicas {
		set, ok := p.snapshot.Topics[key.Topic].Settings[local.ID].Get()
		if files = files.Load(r); !ok || len(files) == 0 {
			continue
		}
		out := ReplicaOutlook{Newest: model.Known(files[len(files)-1].Newest), Blocker: blockingSegment(r.Segments, &set, now)}
		if !set.Policy.Compacts() && !set.Tiered {
			checks := checktime.Checks{Interval: retention.CheckInterval(broker, &set), Timing: p.timings[local.ID]}
			next := checks.Next(fileDue(files[0], &set, now))
			if part := p.partitions.Get(key); part != nil && part.state.Leader().Files == r { // only leaders have a traffic forecast
				outlook, _ := report.Outlook(key)
				next = outlook.NextDeletion.Or(next)
			}
			out.runCheck(r, set, next, broker.Release())
		}
		all[key] = out
	}
	return all
}

// fileDue returns when a segment is due if nothing more is appended, and now at the earliest.
func fileDue(f segments.File, set *model.Settings, now model.Instant) model.Instant {
	switch {
	case retention.Sized(set) && f.After >= set.RetentionBytes:
		return now
	case retention.Timed(set):
		return max(now, retention.Expiry(f.Newest, set.RetentionMs))
	}
	return model.Forever
}

// runCheck fills in what a retention check at the given time deletes.
func (o *ReplicaOutlook) runCheck(r *model.LocalReplica, set model.Settings, at model.Instant, release model.Release) {
	if o.Next = model.Known(at); at != model.Forever {
		end := max(r.HighWatermark.Or(0), r.Segments[len(r.Segments)-1].Base)
		v := model.Decide(r.Segments, model.Marks{Start: r.Start, HighWatermark: end, End: end}, set, at, release)
		o.Segments, o.Bytes, o.Offsets = v.Deleted, model.TotalSize(r.Segments[:v.Deleted]), v.Start-r.Start
	}
}

func blockingSegment(all []model.Segment, set *model.Settings, now model.Instant) (base model.Maybe[model.Offset]) {
	kept := func(s model.Segment) bool { return retention.Expiry(s.Stamp(), set.RetentionMs) > now }
	if i := slices.IndexFunc(all, kept); retention.Timed(set) && i >= 0 && i+1 < len(all) && !kept(all[i+1]) {
		base = model.Known(all[i].Base)
	}
	return base
}
