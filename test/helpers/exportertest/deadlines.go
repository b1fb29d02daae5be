package exportertest

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// DeadlinesReport has a group on "orders" for each way to lose records, named after it. Retention would take three
// days in each, and the other deadline comes first.
func DeadlinesReport(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
	const hour = model.Millis(3_600_000)
	in := func(d model.Millis) model.Maybe[model.Instant] { return model.Known(now.Add(d)) }
	stopped := func(group string) forecast.Pair {
		return forecast.Pair{
			Key: model.PairKey{Group: group, PartitionKey: model.PartitionKey{Topic: "orders"}}, Status: forecast.StatusStopped,
			State: model.Known(forecast.Empty), Standing: forecast.Standing{SeenReading: true},
			Position:  forecast.Position{Kind: forecast.Committed, Offset: 60, ReadAt: in(0)},
			Backlog:   forecast.Backlog{Offsets: model.Known[model.Offset](40), Used: model.Known(0.25)},
			AtItsRate: forecast.Loss{At: in(72 * hour)},
			IfStopped: logs.Deletion{At: in(72 * hour), Floor: in(71 * hour), Rule: model.Known(logs.ByTime)},
			Expiry:    forecast.Expiry{At: model.Known(model.Forever)}, Quality: forecast.Quality{InputsAt: in(0)},
			Log: logs.Facts{RetentionMs: model.Known(96 * hour), Lifetime: model.Known(96 * hour), DeleteRetention: model.Known(24 * hour)},
		}
	}
	expiring, retention, skipped, tombstones, unseen := stopped("expiring"), stopped("retention"), stopped("skipped"), stopped("tombstones"), stopped("unseen")
	expiring.Expiry.At = in(2 * hour)
	skipped.Status, skipped.State, skipped.Losses.Last = forecast.StatusActive, model.Known(forecast.Progressing), in(0)
	tombstones.Backlog.TombstonesExpire = in(3 * hour)
	unseen.Expiry.At, unseen.Standing.SeenReading, unseen.Position.LooksUnused = in(hour/2), false, true
	unread := losses.OffsetRange{From: 10, To: 60}
	loss := losses.Record{Group: "skipped", Topic: "orders", At: now, Updated: now, Expired: true, Skipped: unread, Readable: unread, ReadableUntil: in(hour)}
	otherTopic := loss
	otherTopic.Topic = "payments"
	return &reporttest.Draft{
		At: now, Pairs: []forecast.Pair{expiring, retention, skipped, tombstones, unseen}, Losses: []losses.Record{loss, otherTopic},
	}
}
