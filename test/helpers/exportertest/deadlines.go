package exportertest

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// DeadlinesReport has a group on "orders" for each way to lose records, named after it. Retention would take three
// days in each, and the other deadline comes first.
func DeadlinesReport(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
	const hour = model.Millis(3_600_000)
	in := func(d model.Millis) model.Maybe[model.Instant] { return model.Known(now.Add(d)) }
	stopped := func(group string) predictor.Forecast {
		return predictor.Forecast{
			Key:    model.PairKey{Group: group, PartitionKey: model.PartitionKey{Topic: "orders"}},
			Status: predictor.StatusStopped, State: model.Known(predictor.Empty), SeenReading: true,
			Position: model.Known[model.Offset](60), Lag: model.Known[model.Offset](40), Used: model.Known(0.25),
			Loss: in(72 * hour), Stopped: in(72 * hour), Floor: in(71 * hour), Rule: model.Known(predictor.ByTime),
			OffsetExpires: model.Known(model.Forever), PositionAt: in(0), InputsAt: in(0),
			Inputs: predictor.Inputs{RetentionMs: model.Known(96 * hour), Lifetime: model.Known(96 * hour), DeleteRetention: model.Known(24 * hour)},
		}
	}
	expiring, retention, skipped, tombstones, unseen := stopped("expiring"), stopped("retention"), stopped("skipped"), stopped("tombstones"), stopped("unseen")
	expiring.OffsetExpires = in(2 * hour)
	skipped.Status, skipped.State, skipped.LastLost = predictor.StatusActive, model.Known(predictor.Progressing), in(0)
	tombstones.TombstonesExpire = in(3 * hour)
	unseen.OffsetExpires, unseen.SeenReading, unseen.LooksUnused = in(hour/2), false, true
	unread := predictor.OffsetRange{From: 10, To: 60}
	loss := predictor.LossRecord{Group: "skipped", Topic: "orders", At: now, Updated: now, Expired: true, Skipped: unread, Readable: unread, ReadableUntil: in(hour)}
	otherTopic := loss
	otherTopic.Topic = "payments"
	return &reporttest.Draft{
		At: now, Pairs: []predictor.Forecast{expiring, retention, skipped, tombstones, unseen}, Losses: []predictor.LossRecord{loss, otherTopic},
	}
}
