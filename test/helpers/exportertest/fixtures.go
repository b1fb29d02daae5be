package exportertest

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/logs/audit"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// HealthyCluster is one broker with topic "orders" of one partition and group "billing" at
// offset 60 of [10, 100), everything read at now.
func HealthyCluster(now model.Instant) *model.Snapshot {
	key := model.PartitionKey{Topic: "orders", Partition: 0}
	return &model.Snapshot{
		Started: now, At: now, Reached: true, ClusterID: "c-1", GroupsSeen: 3,
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true, LastAnswer: model.ReadAt(struct{}{}, now)}},
		Topics: map[string]model.Topic{"orders": {
			Name: "orders", Partitions: 1,
			Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(DayOrGigabyte(), now)},
		}},
		Partitions: model.PartitionsOf(model.Partition{
			Key: key, Leader: 1, LeaderKnown: true, Replicas: []model.BrokerID{1}, ISR: []model.BrokerID{1},
			LogStart: model.ReadAt(model.Offset(10), now), End: model.ReadAt(model.Offset(100), now),
			Size:   model.ReadAt(model.SizeRead{Bytes: 9000, Still: true}, now),
			Oldest: model.ReadAt(model.OffsetAndTimestamp{Offset: 10, Timestamp: now - 3_600_000, Found: true}, now),
		}),
		Groups: map[string]model.Group{"billing": {
			Name: "billing", Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer",
			Offsets:     model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: 60}, now)}),
			OffsetsRead: model.ReadAt(struct{}{}, now),
		}},
	}
}

// DayOrGigabyte is a topic config that retains one day or 1 GiB.
func DayOrGigabyte() model.Settings {
	return model.Settings{Policy: model.PolicyDelete, RetentionMs: 86_400_000, RetentionBytes: 1 << 30, TimestampType: model.CreateTime}
}

// SimpleReport forecasts a loss one hour after the poll for every committed offset.
func SimpleReport(s *model.Snapshot, now model.Instant) *reporttest.Draft {
	report := &reporttest.Draft{At: now}
	for name, g := range s.Groups {
		for key, commit := range g.Offsets.All {
			report.Pairs = append(report.Pairs, simpleForecast(s, name, key, commit, now))
		}
	}
	slices.SortFunc(report.Pairs, func(a, b forecast.Pair) int {
		return cmp.Or(strings.Compare(a.Key.Group, b.Key.Group), a.Key.PartitionKey.Compare(b.Key.PartitionKey))
	})
	return report
}

func simpleForecast(s *model.Snapshot, group string, key model.PartitionKey, commit model.Read[model.Commit], now model.Instant) forecast.Pair {
	p := s.Partitions.Get(key)
	committed, _ := commit.Get()
	readAt, _ := commit.At()
	end, _ := p.End.Get()
	endAt, _ := p.End.At()
	loss := now + 3_600_000
	return forecast.Pair{
		Key: model.PairKey{Group: group, PartitionKey: key}, State: model.Known(forecast.Progressing),
		Position:  forecast.Position{Kind: forecast.Committed, Offset: committed.Offset, ReadAt: model.Known(readAt)},
		Backlog:   forecast.Backlog{Offsets: model.Known(end - committed.Offset), NextTimestamp: model.Known(now - 60_000), Used: model.Known(0.25)},
		AtItsRate: forecast.Loss{At: model.Known(loss), Earliest: model.Known(loss - 60_000), Latest: model.Known(loss + 60_000)},
		IfStopped: logs.Deletion{At: model.Known(loss - 30_000), Floor: model.Known(loss - 120_000), Rule: model.Known(logs.ByTime)},
		Quality:   forecast.Quality{InputsAt: model.Known(min(endAt, readAt))},
	}
}

// Unreachable is the snapshot of a first poll that reached no broker.
func Unreachable(now model.Instant) *model.Snapshot {
	return &model.Snapshot{Started: now, At: now, Problems: []model.Problem{{
		Stage: model.StageMetadata, Cause: "unreachable", Detail: "dial tcp 127.0.0.1:9092: connection refused", Count: 1,
	}}}
}

// NoGroups returns an edit that leaves no group monitored, out of seen listed ones.
func NoGroups(seen int) func(*model.Snapshot) {
	return func(s *model.Snapshot) { s.Groups, s.GroupsSeen = nil, seen }
}

// VariedCluster has a topic with both limits, a compacted topic, a topic with an unreadable config,
// a dead broker, an external offset source and failed requests.
func VariedCluster(now model.Instant) *model.Snapshot {
	s := HealthyCluster(now)
	s.Brokers[2] = model.Broker{ID: 2, LastAnswer: model.ReadAt(struct{}{}, now-20_000)}
	first := s.Brokers[1]
	first.Dirs = map[string]model.Volume{"/data": {
		Total: model.ReadAt(model.Bytes(1<<40), now), Usable: model.ReadAt(model.Bytes(1<<39), now),
		Replicas: map[model.PartitionKey]model.Bytes{{Topic: "orders"}: 1 << 20},
	}}
	s.Brokers[1] = first
	compacted := DayOrGigabyte()
	compacted.Policy, compacted.TimestampType = model.PolicyCompactDelete, model.LogAppendTime
	s.Topics["changes"] = model.Topic{Name: "changes", Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(compacted, now)}}
	s.Topics["secret"] = model.Topic{Name: "secret", Unreadable: true}
	s.Local = model.ReadAt(model.LocalBroker{ID: 1, ClusterID: "c-1", Replicas: map[model.PartitionKey]*model.LocalReplica{
		{Topic: "orders"}: {First: model.Known(now - 3_600_000), Segments: make([]model.Segment, 3), Deleted: 512},
		{Topic: "other"}:  {Segments: make([]model.Segment, 1)}, // not monitored
	}}, now)
	s.Beside = model.Known(model.BrokerID(1))
	empty := model.PartitionKey{Topic: "changes", Partition: 7}
	s.Partitions.Put(empty, model.Partition{
		Key: empty, Leader: 1, LeaderKnown: true, LogStart: model.ReadAt(model.Offset(1<<40), now), End: model.ReadAt(model.Offset(1<<40), now),
	})
	silent := model.PartitionKey{Topic: "secret", Partition: 0}
	s.Partitions.Put(silent, model.Partition{
		Key: silent, Leader: 2, LeaderKnown: true, Replicas: []model.BrokerID{2, 3}, // 3 is listed nowhere else
		LogStart: model.ReadAt(model.Offset(3), now-91_000), End: model.ReadAt(model.Offset(9), now-90_000),
	})
	s.Groups["stream-job"] = model.Group{Name: "stream-job", Kind: model.KindExternal, OffsetsRead: model.ReadAt(struct{}{}, now), Told: model.Known(now - 45_000)}
	s.Problems = []model.Problem{
		{Stage: model.StageConfigs, Class: model.ProblemTopicDenied, Cause: "TOPIC_AUTHORIZATION_FAILED", Topic: "secret", Count: 1},
		{Stage: model.StageEnds, Class: model.ProblemDeadline, Cause: "deadline", Broker: 2, HasBroker: true, Count: 1},
		{Stage: model.StageEnds, Class: model.ProblemDeadline, Cause: "deadline", Broker: 2, HasBroker: true, Count: 1},
	}
	return s
}

// VariedReport has one pair of each kind: caught up, at risk, stale, never committed, unsubscribed,
// lost and expired.
func VariedReport(s *model.Snapshot, now model.Instant) *reporttest.Draft {
	key := model.PartitionKey{Topic: "orders"}
	atRisk := simpleForecast(s, "billing", key, s.Groups["billing"].Offsets.Get(key), now)
	atRisk.Backlog.FailoverExposed = model.Known(model.Offset(7))
	caughtUp := atRisk
	caughtUp.Key.Group, caughtUp.State = "archive", model.Known(forecast.CaughtUp)
	caughtUp.Position.Offset, caughtUp.Backlog.Offsets, caughtUp.Backlog.Used = 100, model.Known(model.Offset(0)), model.Known(0.0)
	caughtUp.Backlog.FailoverExposed = model.Known(model.Offset(0))
	caughtUp.Backlog.NextTimestamp = model.Maybe[model.Instant]{}
	caughtUp.Backlog.Age = model.Known[model.Millis](0)
	never := model.Known(model.Forever)
	caughtUp.AtItsRate.At, caughtUp.AtItsRate.Earliest, caughtUp.AtItsRate.Latest, caughtUp.IfStopped.At = never, never, never, never
	caughtUp.AtItsRate.Closest = model.Known(model.Millis(7_200_000))
	lost := atRisk
	lost.Key.Group, lost.State = "reports", model.Known(forecast.Lost)
	lost.Position.Offset, lost.Backlog.Offsets, lost.Backlog.Used, lost.Losses.Lost = 4, model.Known(model.Offset(90)), model.Known(1.25), 6
	lost.Losses.Skipped = 20
	lost.Losses.Last = model.Known(now - 500)
	gone := model.Known(now - 500)
	lost.AtItsRate.At, lost.AtItsRate.Earliest, lost.AtItsRate.Latest, lost.IfStopped.At, lost.IfStopped.Floor = gone, gone, gone, gone, gone
	moved := lost
	moved.Key.Group, moved.Standing.Unsubscribed = "moved", true
	moved.Status, moved.Unconsumed = forecast.StatusLeft, forecast.Unconsumed{Offsets: lost.Lag(), Deadline: gone, Deleted: true}
	lost.Quality.StaleAge = model.Known(model.Millis(600_000))
	none := forecast.Pair{
		Key: model.PairKey{Group: "fresh", PartitionKey: key}, Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)},
	}
	expired := forecast.Pair{
		Key: model.PairKey{Group: "weekly", PartitionKey: key}, Quality: forecast.Quality{Reason: model.Known(forecast.ExpiredPosition)},
		Backlog: forecast.Backlog{Offsets: model.Known(model.Offset(40))}, Position: forecast.Position{Kind: forecast.Expired, Offset: 60, LooksUnused: true},
	}
	silent := atRisk
	silent.Key = model.PairKey{Group: "billing", Topic: "secret"}
	silent.Quality.InputsAt = model.Known(now - 90_001)
	return &reporttest.Draft{
		At: now, Pairs: []forecast.Pair{caughtUp, atRisk, silent, none, moved, lost, expired},
		Audit: audit.Results{
			Deadlines: 12, IntervalHits: 11, Violations: map[audit.Cause]int64{audit.ConfigChanged: 3},
			Errors: audit.Errors{Bounds: []model.Millis{500, 60_000}, Counts: []int64{2, 10}, All: 12, Sum: 250_500},
		},
		UnknownGroups: map[string]forecast.Reason{"shared": forecast.UnsupportedGroup},
		Groups: map[string]forecast.GroupOutlook{
			"billing": {OffsetsExpire: model.Known(model.Forever)},
			"archive": {OffsetsExpire: model.Known(now + 86_400_000)}, // not in the snapshot, so it gets no series
		},
		Replicas: map[model.PartitionKey]logs.ReplicaOutlook{{Topic: "orders"}: {
			Next: model.Known(now + 90_500), Segments: 2, Bytes: 4096, Offsets: 40,
			Blocker: model.Known(model.Offset(10)), Newest: model.Known(now - 10),
		}},
		Partitions: map[model.PartitionKey]logs.Outlook{
			{Topic: "orders"}: {
				Basis:        logs.TimeOnly | logs.Arrival,
				NextDeletion: model.Known(now + 90_500), NextBytes: model.Known(model.Bytes(4096)), ByteRate: model.Known(1000.0), WriteRate: model.Known(10.0),
				FailoverLogStart: model.Known(model.Offset(67)), Lifetime: model.Known(model.Millis(10_800_500)),
				Blocker: model.Known(logs.Blocker{Offset: 33, Timestamp: now + 7*86_400_000, NextSegment: model.Known(model.Offset(40))}),
			},
			{Topic: "changes", Partition: 7}: {NextDeletion: model.Known(model.Forever)},
			{Topic: "secret"}:                {NextDeletion: model.Known(now + 1000), FailoverLogStart: model.Known(model.Offset(5))}, // stale
		},
	}
}

// CatchingUp is a report in which each group reads 3 offsets a second of 1 that is written, with a backlog of 7,200.
func CatchingUp(s *model.Snapshot, now model.Instant) *reporttest.Draft {
	report := SimpleReport(s, now)
	report.Partitions = map[model.PartitionKey]logs.Outlook{}
	for i := range report.Pairs {
		f := &report.Pairs[i]
		f.Backlog.Offsets, f.Backlog.Age, f.AtItsRate.At = model.Known[model.Offset](7200), model.Known[model.Millis](7_200_000), model.Known(model.Forever)
		f.AtItsRate.Earliest, f.AtItsRate.Latest, f.IfStopped.At = f.AtItsRate.At, f.AtItsRate.At, model.Known(now+22*3_600_000)
		f.Pace.RecentRead, f.Pace.RecentWritten = model.Known(3.0), model.Known(1.0)
		report.Partitions[f.Key.PartitionKey] = logs.Outlook{WriteRate: f.Pace.RecentWritten}
	}
	return report
}
