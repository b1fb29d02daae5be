package view_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
)

func known(deadline model.Instant, unread model.Offset, used float64) view.Measures {
	return view.Measures{Deadline: deadline, Unread: model.Known(unread), Used: model.Known(used)}
}

func TestPartitionsInEitherOrder(t *testing.T) {
	unknown, safe, later := view.Measures{Deadline: model.Forever}, known(model.Forever, 5, 0.1), known(9000, 7, 0.2)
	for name, c := range map[string]struct {
		worst, other, want view.Measures
	}{
		"unknown hides no loss": {later, unknown, later},
		"all unknown":           {unknown, unknown, unknown},
		"used, but safe":        {later, known(model.Forever, 1, 0.6), known(9000, 8, 0.6)},
		"a tie":                 {safe, known(model.Forever, 0, 0), safe},
		"the largest lag":       {known(1, math.MaxInt64, 1), later, known(1, math.MaxInt64, 1)},
	} {
		for _, partitions := range [][]view.Measures{{c.worst, c.other}, {c.other, c.worst}} {
			got := view.FoldPartitions(partitions, func(m *view.Measures) view.Measures { return *m })
			if got.Measures != c.want || partitions[got.Worst] != c.worst {
				t.Errorf("%s: %+v give %+v, want %+v", name, partitions, got, c.want)
			}
		}
	}
}
