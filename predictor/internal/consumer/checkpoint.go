package consumer

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Save returns the tracker's checkpoint; nil before the first poll.
func (t *Tracker) Save() *checkpoint.Consumer {
	h := &t.offsets
	if h.len() == 0 {
		return nil
	}
	ago := func(at model.Instant) model.Millis { return max(0, t.seenAt.Sub(at)) }
	c := &checkpoint.Consumer{
		Lively: ago(t.activeAt), Regime: ago(t.rateSince), Behind: ago(t.keptUpAt),
		Advances: int(min(t.advances, maxPoints)), Stalled: t.stalled, Near: t.keepsUp, Unmoved: t.unmoved, Left: t.left,
	}
	if t.rewoundAt != 0 {
		c.Rewound = new(ago(t.rewoundAt))
	}
	for i := range h.len() - 1 { // the first point, and those 2^k-1 before the last
		if back := h.len() - 1 - i; (back&(back+1) == 0 || i == 0) && len(c.Trail) < savedPoints {
			c.Trail = append(c.Trail, [2]int64{int64(ago(h.at(i))), int64(h.last - h.offset(i))})
		}
	}
	for i := max(t.intervals.count()-savedIntervals, 0); i < t.intervals.count(); i++ {
		c.Waits = append(c.Waits, t.intervals.ring[i%maxIntervals])
	}
	for _, r := range t.runs {
		c.Runs = append(c.Runs, [3]int64{int64(ago(r.start)), int64(r.length), int64(r.advances)})
	}
	for _, r := range t.cycles.list() {
		c.Spells = append(c.Spells, [4]int64{int64(ago(r.stopped)), int64(ago(r.at)), int64(h.last - r.offset), int64(r.lag)})
	}
	for k := range windows {
		if n := t.variance.samples(k); n > 0 {
			c.Swings = append(c.Swings, [2]float32{t.variance.all.windows[k].variance, float32(n)})
		}
	}
	return c
}

// Restore loads a checkpoint whose last poll saw offset last at seenAt.
func (t *Tracker) Restore(c *checkpoint.Consumer, seenAt model.Instant, last model.Offset) {
	*t = Tracker{
		polls: 2, advances: int32(min(max(0, c.Advances), maxPoints)), stalled: c.Stalled, keepsUp: c.Near, unmoved: c.Unmoved, left: c.Left, missedPolls: true, restored: true,
		seenAt: seenAt, activeAt: seenAt.Add(-c.Lively), rateSince: seenAt.Add(-c.Regime), keptUpAt: seenAt.Add(-c.Behind),
	}
	if c.Rewound != nil {
		t.rewoundAt = seenAt.Add(-*c.Rewound)
	}
	before := func(ms int64) model.Instant { return seenAt.Add(-model.Millis(ms)) }
	age := int64(math.MaxInt32)
	for _, point := range c.Trail {
		if point[0] > 0 && point[0] < age && point[1] >= 0 {
			age = point[0]
			t.offsets.add(before(age), last-model.Offset(point[1]))
		}
	}
	t.offsets.add(seenAt, last)
	for _, wait := range c.Waits {
		t.intervals = t.intervals.add(model.Millis(max(0, wait)))
	}
	for _, r := range c.Runs {
		t.runs.add(run{start: before(max(0, r[0])), length: int32(min(max(unobserved, r[1]), math.MaxInt32)), advances: int32(min(max(0, r[2]), math.MaxInt32-1))})
	}
	var previous resumption
	for i, s := range c.Spells {
		r := resumption{before(s[0]), before(s[1]), last - model.Offset(s[2]), model.Millis(s[3])}
		if r.stopped > r.at || r.at > seenAt || r.offset > last || i > 0 && (r.at <= previous.at || r.offset < previous.offset) {
			t.cycles = nil
			break
		}
		t.cycles, previous = t.cycles.add(r), r
	}
	t.variance.restart(seenAt, last)
	for k, s := range c.Swings {
		if k < windows && s[0] >= 0 && s[1] >= 1 && s[1] <= maxWindowSamples {
			all := t.variance.allocate()
			all.windows[k].variance, all.samples[k] = s[0], uint8(s[1])
		}
	}
}
