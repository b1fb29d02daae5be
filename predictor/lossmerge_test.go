package predictor_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/losses"
)

func TestRestoreAfterAPollMergesLossRecords(t *testing.T) {
	const now = model.Instant(1_700_000_000_000)
	type records = []losses.Record
	loss := func(id int64, group string, ago model.Millis, from, to model.Offset) losses.Record {
		return losses.Record{
			ID: id, Group: group, Topic: "orders", At: now.Add(-ago), Updated: now.Add(-ago),
			Deleted: losses.OffsetRange{From: from, To: to}, Lost: int64(to - from),
		}
	}
	own := loss(1, "a", 5000, 10, 20)
	skipped, recreated := own, loss(2, "a", 1000, 10, 20)
	skipped.Skipped, recreated.TopicID = losses.OffsetRange{From: 20, To: 90}, model.TopicID{7}
	for name, c := range map[string]struct{ other, want records }{
		"the same record":          {records{own}, records{own}},
		"seen at another poll":     {records{loss(4, "a", 3000, 12, 20)}, records{own}},
		"skipped records since":    {records{skipped}, records{skipped}},
		"another group, same ID":   {records{loss(1, "b", 1000, 10, 20)}, records{loss(2, "b", 1000, 10, 20), own}},
		"an unused ID":             {records{loss(8, "b", 1000, 10, 20)}, records{loss(8, "b", 1000, 10, 20), own}},
		"the next offsets":         {records{loss(2, "a", 1000, 20, 30)}, records{loss(2, "a", 1000, 20, 30), own}},
		"the same offsets again":   {records{loss(2, "a", 1000, 10, 40), own}, records{loss(2, "a", 1000, 10, 40), own}},
		"the topic was re-created": {records{recreated}, records{recreated, own}},
		"no records":               {nil, records{own}},
	} {
		t.Run(name, func(t *testing.T) {
			p := predictor.New(predictor.Config{})
			p.Restore(predictor.Saved{At: now, Losses: records{own}, Pairs: []predictor.SavedPair{{Group: "a", Topic: "orders", Lost: 10}}})
			p.Observe(&model.Snapshot{Started: now, At: now}, predictor.Rules{})
			for range 2 {
				p.Restore(predictor.Saved{At: now, Losses: c.other})
				if got := p.Save(); !slices.Equal(got.Losses, c.want) || len(got.Pairs) != 1 {
					t.Fatalf("got %+v and %d pairs, want %+v and 1", got.Losses, len(got.Pairs), c.want)
				}
			}
		})
	}
}
