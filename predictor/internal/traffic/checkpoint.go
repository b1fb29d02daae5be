package traffic

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Save writes the usual byte rate to a checkpoint. During a rise in traffic, it also writes the present rate and when
// the rise began. A restart could not recover these from the log once retention has deleted the older records.
func (f *Forecast) Save(c *checkpoint.Partition) {
	if f == nil || !f.usual.known {
		return
	}
	c.UsualRate = new(f.usual.perMs)
	if f.FasterThanExpected() {
		c.PresentRate, c.PresentSince = f.present.PerMs, f.present.Since
	}
}

// Restore returns a forecast with the rates that Save wrote. It returns nil if the checkpoint has no valid usual rate or
// is more than a day old. It restores the present rate only from a recent checkpoint.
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

// isRate reports whether a number from the state file is a plausible rate in bytes per millisecond.
func isRate(perMs float64) bool { return 0 <= perMs && perMs <= math.MaxInt32 }
