package score

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
)

func TestProbability(t *testing.T) {
	known := model.Known[model.Instant]
	var none instant
	forever := known(model.Forever)
	bounds := func(earliest, loss, latest instant) prediction {
		return prediction{hasInterval: true, earliest: earliest, loss: loss, latest: latest}
	}
	tens := bounds(known(100), known(200), known(300))
	for _, c := range []struct {
		what  string
		said  prediction
		until model.Instant
		want  float64
	}{
		{"halfway to earliest", tens, 50, 0.025},
		{"at earliest", tens, 100, 0.05},
		{"between earliest and loss", tens, 150, 0.275},
		{"at the loss", tens, 200, 0.5},
		{"between loss and latest", tens, 250, 0.725},
		{"at latest", tens, 300, 0.95},
		{"beyond", tens, 350, 0.975},
		{"far beyond", tens, 500, 1},
		{"never", bounds(forever, forever, forever), 1000, 0},
		{"perhaps", bounds(known(100), forever, forever), 1000, 0.05},
		{"open end", bounds(known(100), known(200), forever), 1000, 0.5},
		{"no interval", bounds(none, known(200), none), 100, 0.25},
		{"no interval, later", bounds(none, known(200), none), 1000, 0.5},
		{"absent", bounds(none, none, none), 1000, 0.5},
		{"an interval without width, before", bounds(known(200), known(200), known(200)), 199, 0.05 * 199 / 200},
		{"an interval without width, at it", bounds(known(200), known(200), known(200)), 200, 1},
		{"overdue", bounds(known(0), known(0), known(0)), 1, 1},
		{"without an interval, by then", prediction{loss: known(200)}, 200, 1},
		{"without an interval, not by then", prediction{loss: known(200)}, 199, 0},
	} {
		if got := probability(&c.said, 0, c.until); math.Abs(got-c.want) > 1e-9 {
			t.Errorf("%s: got %v, want %v", c.what, got, c.want)
		}
	}
}
