package exportertest

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// DeadlinesReport has a group on "orders" for each way to lose records, named after it. Retention would take three
// days in each, and the other deadline comes first.
func DeadlinesReport(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
	const hour = model.Millis(3_600_000)
	in := func(d model.Millis) model.Maybe[model.Instant] { return model.Known(now.Add(d)) }
	stopped := func(group string) forecast.Forecast {
		return forecast.Forecast{
			Key:    model.PairKey{Group: group, PartitionKey: model.PartitionKey{Topic: "orders"}},
			Status: forecast.StatusStopped, State: model.Known(forecast.Empty), SeenReading: true,
			Committed: model.Known[model.Offset](60), Lag: model.Known[model.Offset](40), Used: model.Known(0.25),
			Loss: in(72 * hour), Stopped: in(72 * hour), Floor: in(71 * hour), Rule: model.Known(forecast.ByTime),
			OffsetExpires: model.Known(model.Forever), CommittedReadAt: in(0), InputsAt: in(0),
			Inputs: forecast.Inputs{RetentionMs: model.Known(96 * hour), Lifetime: model.Known(96 * hour), DeleteRetention: model.Known(24 * hour)},
		}
	}
	expiring, retention, skipped, tombstones, unseen := stopped("expiring"), stopped("retention"), stopped("skipped"), stopped("tombstones"), stopped("unseen")
	expiring.OffsetExpires = in(2 * hour)
	skipped.Status, skipped.State, skipped.LastLost = forecast.StatusActive, model.Known(forecast.Progressing), in(0)
	tombstones.TombstonesExpire = in(3 * hour)
	unseen.OffsetExpires, unseen.SeenReading, unseen.LooksUnused = in(hour/2), false, true
	unread := losses.OffsetRange{From: 10, To: 60}
	loss := losses.Record{Group: "skipped", Topic: "orders", At: now, Updated: now, Expired: true, Skipped: unread, Readable: unread, ReadableUntil: in(hour)}
	otherTopic := loss
	otherTopic.Topic = "payments"
	return &reporttest.Draft{
		At: now, Pairs: []forecast.Forecast{expiring, retention, skipped, tombstones, unseen}, Losses: []losses.Record{loss, otherTopic},
	}
}
