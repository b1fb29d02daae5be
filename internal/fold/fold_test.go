package fold_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/internal/fold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

func known(urgency predictor.Urgency, deadline model.Instant, unread model.Offset, used float64) fold.Measures {
	return fold.Measures{Urgency: urgency, Deadline: deadline, Unread: model.Known(unread), Used: model.Known(used)}
}

func TestPartitionsInEitherOrder(t *testing.T) {
	unknown := fold.Measures{Urgency: predictor.UrgencyUnknown, Deadline: fold.UnknownDeadline}
	safe, later := known(predictor.UrgencySafe, model.Forever, 5, 0.1), known(predictor.UrgencyLater, 9000, 7, 0.2)
	halfUsed, critical := known(predictor.UrgencyWarning, model.Forever, 1, 0.6), known(predictor.UrgencyCritical, 500, 2, 0.9)
	for name, c := range map[string]struct {
		worst, other, want fold.Measures
	}{
		"unknown is not safe":           {unknown, safe, known(predictor.UrgencyUnknown, fold.UnknownDeadline, 5, 0.1)},
		"unknown hides no loss":         {later, unknown, later},
		"all unknown":                   {unknown, unknown, unknown},
		"a page before a nearer marker": {critical, known(predictor.UrgencyWarning, 100, 1, 0.95), known(predictor.UrgencyCritical, 500, 3, 0.95)},
		"a warning without a deadline":  {later, halfUsed, known(predictor.UrgencyWarning, 9000, 8, 0.6)},
		"a tie":                         {safe, known(predictor.UrgencySafe, model.Forever, 0, 0), safe},
		"the largest lag":               {known(predictor.UrgencyLater, 1, math.MaxInt64, 1), later, known(predictor.UrgencyLater, 1, math.MaxInt64, 1)},
	} {
		partial := c.worst == unknown || c.other == unknown
		for _, partitions := range [][]fold.Measures{{c.worst, c.other}, {c.other, c.worst}} {
			got := fold.Partitions(partitions, func(m *fold.Measures) fold.Measures { return *m })
			if got.Measures != c.want || partitions[got.Worst] != c.worst || got.UnreadPartial != partial || got.UsedPartial != partial {
				t.Errorf("%s: %+v give %+v, want %+v", name, partitions, got, c.want)
			}
		}
	}
}
