package habits

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
)

// reading is a value that a poll has seen.
type reading[T ~int64] struct {
	Value     T             `json:"v"`
	At        model.Instant `json:"a"`
	Age       model.Millis  `json:"g,omitempty"` // Age is the lag in time.
	Partition int32         `json:"p,omitempty"`
	Week      int32         `json:"w,omitempty"` // Week counts the weeks for which the topic had been watched.
}

func (r reading[T]) isOutdated(week int32) bool { return week-r.Week > keptWeeks }

// isSameBacklog reports whether the later of two readings finds the group within the records that were unread at the earlier
// one, as after a rewind or a second crash. They are then one occasion.
func (r reading[T]) isSameBacklog(other reading[T]) bool {
	earlier, later := r, other
	if later.At < earlier.At {
		earlier, later = later, earlier
	}
	progress := later.At.Sub(earlier.At) - (later.Age - earlier.Age)
	return progress >= -earlier.Age/noiseDivisor && isWellBelow(progress, earlier.Age)
}

// noiseDivisor makes a difference of up to a fifth count as none.
const noiseDivisor = 5

func isWellBelow[T ~int64](a, b T) bool { return a < b-b/noiseDivisor }

// peaks splits the readings of a lag into occasions. An occasion ends when the lag has fallen well below its peak, and the
// next begins when it has risen well above its low. A lag that stays begins a new occasion whenever its backlog has been read.
type peaks[T ~int64] struct {
	// Turn is the peak of the present occasion or, while Falling is set, the low since the last one.
	Turn    reading[T] `json:"t,omitzero"`
	Falling bool       `json:"f,omitempty"`
	// Past has the two highest peaks of each week, the highest first. Its elements are never modified.
	Past []reading[T] `json:"p,omitempty"`
}

// add takes the next reading. If it is partial, the true value may be higher.
func (p *peaks[T]) add(r reading[T], partial bool) {
	backlogWasRead := r.At.Sub(p.Turn.At) > r.Age
	switch {
	case partial && r.Value <= p.Turn.Value:
	case p.Falling && r.Value < p.Turn.Value, !p.Falling && r.Value > p.Turn.Value:
		p.Turn = r
	case p.Falling && (isWellBelow(p.Turn.Value, r.Value) || backlogWasRead):
		p.Turn, p.Falling = r, false
	case !p.Falling && (isWellBelow(r.Value, p.Turn.Value) || backlogWasRead):
		p.Past = p.all()
		p.Turn, p.Falling = r, true
	}
	if p.Turn.Value == 0 {
		p.Turn, p.Falling = reading[T]{}, false
	}
}

// all returns Past with the peak of the present occasion.
func (p *peaks[T]) all() (kept []reading[T]) {
	if p.Falling || p.Turn.Value == 0 {
		return p.Past
	}
	sorted := append(slices.Clone(p.Past), p.Turn)
	slices.SortStableFunc(sorted, func(a, b reading[T]) int { return cmp.Compare(b.Value, a.Value) })
	inWeek := map[int32]int{}
	for _, r := range sorted {
		if inWeek[r.Week] < 2 && !slices.ContainsFunc(kept, r.isSameBacklog) {
			kept = append(kept, r)
			inWeek[r.Week]++
		}
	}
	return kept
}

// forget drops the outdated readings, and reports whether none is left.
func (p *peaks[T]) forget(week int32) (isEmpty bool) {
	isOutdated := func(r reading[T]) bool { return r.isOutdated(week) }
	if slices.ContainsFunc(p.Past, isOutdated) {
		p.Past = slices.DeleteFunc(slices.Clone(p.Past), isOutdated)
	}
	if isOutdated(p.Turn) {
		p.Turn, p.Falling = reading[T]{}, false
	}
	return len(p.Past) == 0 && p.Turn.Value == 0
}

// without returns a copy of p that lacks some readings.
func (p peaks[T]) without(isLeftOut func(at model.Instant, age model.Millis) bool) (kept peaks[T]) {
	if !isLeftOut(p.Turn.At, p.Turn.Age) {
		kept.Turn, kept.Falling = p.Turn, p.Falling
	}
	for _, r := range p.Past {
		if !isLeftOut(r.At, r.Age) {
			kept.Past = append(kept.Past, r)
		}
	}
	return kept
}

func (p *peaks[T]) largest() reading[T] {
	if len(p.Past) > 0 && p.Past[0].Value >= p.Turn.Value {
		return p.Past[0]
	}
	return p.Turn
}

// second returns the peak of the second highest occasion.
func (p *peaks[T]) second() (r reading[T]) {
	if len(p.Past) == 0 {
		return r
	}
	if all := p.all(); len(all) > 1 {
		r = all[1]
	}
	return r
}

func (p *peaks[T]) summary() readers.Peaks[T] {
	first, second := p.largest(), p.second()
	out := readers.Peaks[T]{Largest: first.Value, At: first.At, Usual: second.Value, SecondAt: second.At}
	if !isWellBelow(out.Usual, out.Largest) {
		out.Usual = out.Largest
	}
	return out
}
