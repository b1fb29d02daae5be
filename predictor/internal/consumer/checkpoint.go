package consumer

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Save returns the Tracker's checkpoint, or nil before the first poll. The checkpoint gives times as milliseconds
// before the last poll, and offsets as distances below the last committed offset. Its field names are fixed by the
// exported API: Waits are commit intervals, Spells are pauses, and Swings are variances of the consumption rate.
func (t *Tracker) Save() *checkpoint.Consumer {
	if t.offsets.len() == 0 {
		return nil
	}
	c := &checkpoint.Consumer{
		Trail:    t.saveOffsets(),
		Lively:   t.ageOf(t.activeAt),
		Progress: t.ProgressAt(),
		Regime:   t.ageOf(t.rateSince),
		Behind:   t.ageOf(t.keptUpAt),
		Advances: int(t.advances),
		Stalled:  t.stalled,
		Near:     t.keepsUp,
		Unmoved:  t.unmoved,
		Left:     t.membersLeft,
	}
	if t.rewoundAt != 0 {
		c.Rewound = new(t.ageOf(t.rewoundAt))
	}
	c.Waits = slices.Grow(c.Waits, int(min(t.intervals.count(), savedIntervals)))
	for i := max(t.intervals.count()-savedIntervals, 0); i < t.intervals.count(); i++ {
		c.Waits = append(c.Waits, t.intervals.ring[i%maxIntervals])
	}
	for _, r := range t.runs {
		c.Runs = append(c.Runs, [3]int64{int64(t.ageOf(r.start)), int64(r.length), int64(r.advances)})
	}
	for _, r := range t.cycles.list() {
		c.Spells = append(c.Spells, [4]int64{
			int64(t.ageOf(r.stoppedAt)), int64(t.ageOf(r.at)), int64(t.offsets.last - r.offset), int64(r.timeLag),
		})
	}
	for k := range windows {
		if samples := t.variance.samples(k); samples > 0 {
			c.Swings = append(c.Swings, [2]float32{t.variance.all.windows[k].variance, float32(samples)})
		}
	}
	return c
}

// ageOf returns how long before the last poll an instant lies, or 0 if it lies after that poll.
func (t *Tracker) ageOf(at model.Instant) model.Millis { return max(0, t.seenAt.Sub(at)) }

// saveOffsets returns up to savedPoints points of the offset history, oldest first, each as its age and its distance
// below the last offset. It picks the oldest point, and the points 1, 3, 7, 15 and 31 places before the last.
func (t *Tracker) saveOffsets() (points [][2]int64) {
	h := &t.offsets
	points = slices.Grow(points, min(max(0, h.len()-1), savedPoints))
	for i := range h.len() - 1 {
		placesBack := h.len() - 1 - i
		belowPowerOfTwo := placesBack&(placesBack+1) == 0
		if (i == 0 || belowPowerOfTwo) && len(points) < savedPoints {
			points = append(points, [2]int64{int64(t.ageOf(h.at(i))), int64(h.last - h.offset(i))})
		}
	}
	return points
}

// Restore replaces the Tracker by a checkpoint. seenAt is the time of the checkpoint's last poll, and last is the
// committed offset that it saw. The time from then until the next poll counts as missed polls. Values that cannot be
// right are clamped or dropped. The checkpoint's field names are fixed by the exported API: Trail holds earlier
// offsets, Waits commit intervals, Spells pauses, and Swings variances of the consumption rate.
func (t *Tracker) Restore(c *checkpoint.Consumer, seenAt model.Instant, last model.Offset) {
	*t = Tracker{
		// The Tracker only needs to know whether it has seen 0, 1 or more polls, so 2 stands for "more".
		polls:       2,
		advances:    uint8(min(max(0, c.Advances), maxPoints)),
		stalled:     c.Stalled,
		keepsUp:     c.Near,
		unmoved:     c.Unmoved,
		membersLeft: c.Left,
		missedPolls: true,
		restored:    true,
		seenAt:      seenAt,
		activeAt:    seenAt.Add(-c.Lively),
		rateSince:   seenAt.Add(-c.Regime),
		keptUpAt:    seenAt.Add(-c.Behind),
	}
	if missed := t.activeAt.Sub(c.Progress); c.Progress > 0 && missed > 0 {
		t.activeAt = c.Progress
		t.excusePause(min(missed, 1000*math.MaxUint16)) // A longer time would move ProgressAt.
	}
	if c.Rewound != nil {
		t.rewoundAt = seenAt.Add(-*c.Rewound)
	}
	t.offsets.restore(c.Trail, seenAt, last)
	for _, wait := range c.Waits {
		t.intervals = t.intervals.add(model.Millis(max(0, wait)))
	}
	t.runs = restoreRuns(c.Runs, seenAt)
	t.cycles = restoreCycles(c.Spells, seenAt, last)
	t.variance.restart(seenAt, last)
	t.variance.restore(c.Swings)
}

// restore fills an empty history with saved points, each an age in milliseconds and a distance below last. It then adds
// last, the newest committed offset, at the time seenAt. It drops points that are out of order in time, too old to
// store, or above last.
func (h *offsetHistory) restore(points [][2]int64, seenAt model.Instant, last model.Offset) {
	previousAge := model.Millis(math.MaxInt32)
	for _, point := range points {
		age, distance := model.Millis(point[0]), model.Offset(point[1])
		if age > 0 && age < previousAge && distance >= 0 {
			h.add(seenAt.Add(-age), last-distance)
			previousAge = age
		}
	}
	h.add(seenAt, last)
}

// restoreRuns decodes batch runs. Each was saved as its age at seenAt, its length (unobserved, or -1, if that is
// unknown), and how often the committed offset rose in it.
func restoreRuns(saved [][3]int64, seenAt model.Instant) (all runs) {
	for _, fields := range saved {
		age := model.Millis(max(0, fields[0]))
		all.add(run{
			start:    seenAt.Add(-age),
			length:   int32(min(max(unobserved, fields[1]), math.MaxInt32)),
			advances: int32(min(max(0, fields[2]), math.MaxInt32-1)),
		})
	}
	return all
}

// restoreCycles decodes stop-start cycles whose times were saved as ages at seenAt, and whose offsets as distances
// below the committed offset last. It returns nil if any of them is impossible or out of order.
func restoreCycles(saved [][4]int64, seenAt model.Instant, last model.Offset) *cycles {
	var all *cycles
	var previous resumption
	for i, fields := range saved {
		r := resumption{
			stoppedAt: seenAt.Add(-model.Millis(fields[0])),
			at:        seenAt.Add(-model.Millis(fields[1])),
			offset:    last - model.Offset(fields[2]),
			timeLag:   model.Millis(fields[3]),
		}
		possible := r.stoppedAt <= r.at && r.at <= seenAt && r.offset <= last
		followsPrevious := r.at > previous.at && r.offset >= previous.offset
		inOrder := i == 0 || followsPrevious
		if !possible || !inOrder {
			return nil
		}
		all = all.add(r)
		previous = r
	}
	return all
}

// restore loads, for each length of time over which the rate is measured, the saved variance and its sample count. It
// ignores values that are out of range.
func (v *rateVariance) restore(saved [][2]float32) {
	for k, fields := range saved[:min(len(saved), windows)] {
		variance, samples := fields[0], fields[1]
		if variance >= 0 && samples >= 1 && samples <= maxWindowSamples {
			all := v.allocate()
			all.windows[k].variance = variance
			all.samples[k] = uint8(samples)
		}
	}
}
