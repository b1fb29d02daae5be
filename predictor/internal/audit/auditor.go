// Package audit compares sampled forecasts with the deletions that follow. The errors calibrate the prediction
// intervals, and each floor that proves late is reported with its cause.
package audit

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/calibration"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/losstime"
)

// Recorder receives the results.
type Recorder interface {
	// Scored reports a forecast's absolute error.
	Scored(miss model.Millis, inInterval, floorLate bool)
	// Violated reports a deletion that certainly preceded its floor.
	Violated(Cause)
}

// Subject is the partition under audit.
type Subject struct {
	State   *logstate.Partition
	Samples *Samples
	Errors  *calibration.Errors
}

// Auditor audits all partitions.
type Auditor struct {
	recorder  Recorder
	estimator *losstime.Estimator
	pending   []violation
}

// violation is a late floor that waits for settings newer than the deletion, which may show that they changed.
type violation struct {
	key       model.PartitionKey
	id        model.TopicID
	sample    sample
	advance   logstate.Advance
	purged    bool // an application purges this log regularly
	needsSize bool // nothing else explains it
}

// New returns an auditor that reports to r.
func New(r Recorder, clockTolerance model.Millis) *Auditor {
	return &Auditor{recorder: r, estimator: losstime.New(clockTolerance)}
}

// BeforePoll samples the forecasts of the previous poll, before the partition observes f. It also tests the floor of
// the last offset that f shows deleted, since samples alone miss an early deletion between them.
func (a *Auditor) BeforePoll(p Subject, f *model.Partition, previous, now model.Instant) {
	l := p.State.Log()
	p.Samples.events.observeSize(l, f, now)
	start, _ := f.LogStart.Get()
	last := min(start, l.End()) - 1
	deleted := l.HasOffsets() && last >= l.Start() && !l.Settings().Nominal
	wanted := p.Samples.wanted(previous)
	if !deleted && !slices.Contains(wanted[:], true) {
		return
	}
	a.estimator.Reset(p.State, p.Errors, previous)
	p.Samples.take(p.State, a.estimator, wanted[:], previous)
	if !deleted || slices.ContainsFunc(p.Samples.open, func(m sample) bool { return m.offset < start && now < m.floor }) {
		return
	}
	if floor, ok := a.estimator.Floor(last).Get(); ok && floor != model.Forever && now < floor {
		read, _ := l.StartRead().At()
		p.Samples.add(sample{offset: last, made: read, floor: floor, floorOnly: true})
	}
}

// AfterPoll scores the samples that an advance, which may be nil, has deleted, and those long overdue. previous is
// nil at the first poll. After an unforeseeable event only the floor is judged.
func (a *Auditor) AfterPoll(p Subject, s, previous *model.Snapshot, f *model.Partition, advance *logstate.Advance) {
	events := &p.Samples.events
	events.observe(p.State.Log(), f, previous, s.At)
	purged := advance != nil && events.observeAdvance(f.Key.Topic, advance)
	score := func(m sample, at model.Instant, margin model.Millis) {
		if events.past().lastAt <= m.made && !m.empty {
			class := calibration.ClassOf(m.rule, horizons[m.horizon].bucket, p.State.Log().Settings())
			p.Errors.Add(class, float64(m.loss), float64(m.since(at)-m.loss), losstime.CheckError(p.State)+margin)
			a.record(m, at, margin, false)
		}
	}
	_, fresh := f.LogStart.FreshSince(s.Started)
	p.Samples.open = slices.DeleteFunc(p.Samples.open, func(m sample) bool {
		switch deleted := advance != nil && m.offset < advance.To; {
		case deleted && advance.Until < m.floor:
			if len(a.pending) < maxPending {
				v := violation{key: f.Key, id: p.State.ID(), sample: m, advance: *advance, purged: purged}
				v.needsSize = events.past().cause(p.State, v) == Unexplained
				a.pending = append(a.pending, v)
			}
		case deleted:
			if at, margin, ok := deletionTime(p.State, advance); ok && advance.Due {
				score(m, at, margin)
			}
		case m.floorOnly:
		case m.empty:
			return fresh && s.At > m.floor
		case fresh && m.since(s.At) > overdueFactor*m.loss:
			score(m, s.At, 0)
		default:
			return false
		}
		return true
	})
}

// SizesWanted returns the partitions on which the poll at the given time found a violation that a size may explain.
func (a *Auditor) SizesWanted(polled model.Instant) map[model.PartitionKey]bool {
	wanted := map[model.PartitionKey]bool{}
	for _, v := range a.pending {
		if v.needsSize && v.advance.Until == polled {
			wanted[v.key] = true
		}
	}
	return wanted
}

// Explain reports the violations whose topic's settings have been read again. find returns the zero Subject for a
// partition that is gone.
func (a *Auditor) Explain(s *model.Snapshot, find func(model.PartitionKey) Subject) {
	a.pending = slices.DeleteFunc(a.pending, func(v violation) bool {
		p := find(v.key)
		if p.State == nil || p.State.ID() != v.id {
			return true
		}
		read, ok := s.Topics[v.key.Topic].Settings[p.State.Leader().ID.Or(0)].At()
		if !ok || !p.State.Log().HasSettings() || read <= v.advance.Until {
			return false
		}
		cause := p.Samples.events.past().cause(p.State, v)
		a.recorder.Violated(cause)
		if at, margin, ok := deletionTime(p.State, &v.advance); ok && cause.foreseeable() && !v.sample.empty && !v.sample.floorOnly {
			a.record(v.sample, at, margin, true)
		}
		return true
	})
}

func (a *Auditor) record(m sample, at model.Instant, margin model.Millis, floorLate bool) {
	actual := m.since(at)
	inInterval := m.earliest <= actual+float32(margin) && actual-float32(margin) <= m.latest
	a.recorder.Scored(model.Millis(math.Abs(float64(actual-m.loss))), inInterval, floorLate)
}

// deletionTime prefers the check timing, because reads of the log start are deferred between checks.
func deletionTime(p *logstate.Partition, a *logstate.Advance) (at model.Instant, margin model.Millis, ok bool) {
	if at, ok := a.Check.Get(); ok {
		return at, 0, true
	}
	gap := a.Until.Sub(a.After)
	return a.After.Add(gap / 2), gap / 2, gap <= max(maxGapPolls*p.Log().Poll(), p.Checks().Interval)
}
