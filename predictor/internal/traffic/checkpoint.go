package traffic

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Save fills in what the log may no longer show after a surge: the usual rate, and when the surge began.
func (f *Forecast) Save(c *checkpoint.Partition) {
	if f == nil || !f.usual.known {
		return
	}
	c.UsualRate = new(f.usual.perMs)
	if f.Faster() {
		c.PresentRate, c.PresentSince = f.present.PerMs, f.present.Since
	}
}

// Restore is the inverse of Save. It returns nil if there is nothing to restore. The present rate is left out unless
// the checkpoint is recent.
func Restore(c *checkpoint.Partition, poll model.Millis, now model.Instant) *Forecast {
	age := now.Sub(c.At)
	if c.UsualRate == nil || !isRate(*c.UsualRate) || age > day {
		return nil
	}
	f := &Forecast{usual: usualRate{perMs: *c.UsualRate, known: true, restored: true}}
	hasPresent := isRate(c.PresentRate) && 0 < c.PresentSince && c.PresentSince < c.At
	if hasPresent && age <= retention.MaxSavedAge {
		f.present = Present{PerMs: c.PresentRate, Window: minIntervals * poll, Since: c.PresentSince}
	}
	return f
}

// isRate reports whether a number from the state file can be the bytes of one millisecond.
func isRate(perMs float64) bool { return 0 <= perMs && perMs <= math.MaxInt32 }
