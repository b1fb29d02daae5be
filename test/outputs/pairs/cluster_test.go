package pairs

import (
	"context"

	"kafka-retention-exporter/model"
)

const (
	minute    = model.Millis(60_000)
	retention = 6 * 60 * minute
	deletion  = 20 // the minute in which the broker deletes the old records
	restart   = 30 // the minute in which the exporter restarts with its state file
)

// facts is one group, and a topic of the same name, in one minute. Partition 1 is the one under test; the group has
// read all of partition 0.
type facts struct {
	start, end model.Offset
	// Offsets below 1000 are old. The others were written in the minute written.
	written   int
	committed model.Offset // -1 for none
	// What sets the group or topic apart from an ordinary one.
	empty, commitOnly, unsubscribed, neverCommits, deleted, configDenied bool
	// source is how an external source was last updated, or 0 for a consumer group.
	source sourceKind
}

type sourceKind int

const (
	currentSource sourceKind = iota + 1
	oldSource                // it was written in minute 0, and is stale a minute later
	goneSource               // it can be read only in minute 0
)

// external turns g into what the collector reports for an external source.
func (c cluster) external(g model.Group, kind sourceKind, now model.Instant) model.Group {
	out, at := model.Group{Name: g.Name, Kind: model.KindExternal}, c.begin
	switch {
	case kind == currentSource:
		at = now
	case kind == goneSource && now >= c.begin.Add(restart*minute):
		return out
	case kind == goneSource:
		now = at
	}
	out.Told, out.Lapses = model.Known(at), model.Known(at.Add(minute))
	out.Offsets, out.OffsetsRead = g.Offsets, model.ReadAt(struct{}{}, now)
	for key, read := range g.Offsets.All {
		commit, _ := read.Get()
		out.Offsets.Put(key, model.ReadAt(commit, min(now, at.Add(minute))))
	}
	return out
}

// cluster is an exporter.Source that simulates all scenarios.
type cluster struct{ begin model.Instant }

func (c cluster) facts(name string, now model.Instant) facts {
	f, m := facts{start: 100, end: 1000, committed: 500}, int(now.Sub(c.begin)/minute)
	if m >= deletion {
		f.start = 1000
	}
	scenarios[name].apply(&f, m)
	return f
}

// firstSince answers a timestamp lookup.
func (c cluster) firstSince(f facts, at model.Instant) model.OffsetAndTimestamp {
	old, recent := c.begin.Add((deletion-1)*minute-retention), c.begin.Add(model.Millis(f.written)*minute)
	switch {
	case f.start < min(f.end, 1000) && at <= old:
		return model.OffsetAndTimestamp{Offset: f.start, Timestamp: old, Found: true}
	case f.end > 1000 && at <= recent:
		return model.OffsetAndTimestamp{Offset: 1000, Timestamp: recent, Found: true}
	}
	return model.OffsetAndTimestamp{}
}

func (c cluster) Poll(_ context.Context, clock func() model.Instant) *model.Snapshot {
	now := clock()
	settings := model.DefaultSettings()
	settings.RetentionMs, settings.SegmentMs = retention, 60*minute
	s := &model.Snapshot{
		Started: now, At: now, Reached: true, ClusterID: "c",
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true, LastAnswer: model.ReadAt(struct{}{}, now),
			Settings: model.ReadAt(model.BrokerSettings{CheckInterval: minute, OffsetsRetention: 28 * retention}, now)}},
		Topics: map[string]model.Topic{}, Partitions: model.Partitions{}, Groups: map[string]model.Group{},
	}
	for name := range scenarios {
		f, id := c.facts(name, now), model.TopicID{1}
		s.Topics[name] = model.Topic{Name: name, ID: id, Partitions: 2, Unreadable: f.configDenied,
			Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(settings, now)}}
		g := model.Group{Name: name, Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer",
			OffsetsRead: model.ReadAt(struct{}{}, now), Offsets: &model.Offsets{},
			Assigned: model.PartitionSet{}, Subscribed: map[string]bool{name: !f.unsubscribed}}
		for i, p := range []facts{{start: 7, end: 7, committed: 7}, f} {
			key := model.PartitionKey{Topic: name, Partition: int32(i)}
			s.Partitions.Put(key, model.Partition{Key: key, TopicID: id, Leader: 1, LeaderKnown: true,
				LogStart: model.ReadAt(p.start, now), End: model.ReadAt(p.end, now), Oldest: model.ReadAt(c.firstSince(p, 0), now),
				Size: model.ReadAt(model.SizeRead{Bytes: 100 * model.Bytes(p.end-p.start), EndBefore: p.end, EndAfter: p.end, LogStart: p.start, Still: true}, now)})
			if p.committed >= 0 && !f.neverCommits {
				g.Offsets.Put(key, model.ReadAt(model.Commit{Offset: p.committed}, now))
			}
			if !f.unsubscribed {
				g.Assigned.Add(key.Topic, key.Partition)
			}
		}
		if f.empty || f.commitOnly {
			g.State, g.Assigned, g.Subscribed = "Empty", nil, nil
		}
		if f.commitOnly {
			g.ProtocolType = ""
		}
		if f.source != 0 {
			g = c.external(g, f.source, now)
		}
		if !f.deleted {
			s.Groups[name] = g
		}
	}
	return s
}

func (c cluster) RecordTimes(_ context.Context, now func() model.Instant, lookups []model.TimestampLookup) (out []model.LookupResult, _ []model.Problem) {
	for _, q := range lookups {
		a := model.LookupResult{TimestampLookup: q, Asked: now()}
		if q.Key.Partition == 1 {
			a.OffsetAndTimestamp = c.firstSince(c.facts(q.Key.Topic, now()), q.At)
		}
		out = append(out, a)
	}
	return out, nil
}

func (c cluster) AwaitRecordTimes(ctx context.Context, now func() model.Instant, q []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
	return c.RecordTimes(ctx, now, q)
}

func (cluster) SampleOffsets(context.Context, func() model.Instant, []model.PairKey) []model.OffsetSample {
	return nil
}

func (cluster) RestoreGroups([]string) {}

func (cluster) Attend(model.ReadSchedule) {}

func (cluster) Requests() map[string]int64 { return nil }
