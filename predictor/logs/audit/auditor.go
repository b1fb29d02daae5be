// Package audit compares sampled forecasts with the deletions that follow. The errors calibrate the prediction
// intervals. A forecast's floor is the earliest possible time of a deletion. A deletion before its floor is called a
// violation, and is reported with its cause.
package audit

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/calibration"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/losstime"
)

// Subject is the partition under audit: the model of its log, its sampled forecasts and its past forecast errors.
type Subject struct {
	State   *logstate.Partition
	Samples *Samples
	Errors  *calibration.Errors
}

// Auditor compares the forecasts of all partitions with their deletions. A forecast passes through these stages:
//
//   - BeforePoll samples the forecast, which is then open in its partition's Samples.
//   - AfterPoll closes the sample when its offset is deleted or is long overdue, and scores it if possible.
//   - If the deletion came before the sample's floor, AfterPoll makes it a pending violation instead. ExplainViolations
//     reports the violation once the topic's settings have been read again.
//
// A sample is scored at most once. At most maxPending violations are pending; further ones are dropped.
type Auditor struct {
	totals    score
	estimator *losstime.Estimator
	pending   []violation
}

// violation is a deletion that came before the time that was forecast as the earliest possible. Its cause is decided
// only after the topic's settings have been read again, because they may have changed just before the deletion.
type violation struct {
	key       model.PartitionKey
	id        model.TopicID
	sample    sample
	advance   logstate.Advance
	purged    bool // An application regularly calls DeleteRecords on this log.
	needsSize bool // No cause is known so far, but the log's size may reveal a DeleteRecords call.
}

// New returns an auditor. clockTolerance is subtracted from each earliest possible deletion time.
func New(clockTolerance model.Millis) *Auditor {
	return &Auditor{estimator: losstime.New(clockTolerance)}
}

// Results returns the accuracy of the forecasts so far.
func (a *Auditor) Results() Results { return a.totals.summary() }

// BeforePoll saves a few forecasts as they stood at the previous poll, to compare them with later deletions. Call it
// before the partition observes f, its entry in the new poll. Few offsets are sampled, so if f shows a deletion,
// BeforePoll also checks whether the last deleted offset was deleted before its floor (earliest possible deletion
// time).
func (a *Auditor) BeforePoll(p Subject, f *model.Partition, previous, now model.Instant) {
	l := p.State.Log()
	p.Samples.events.observeSize(l, f, now)
	newStart, _ := f.LogStart.Get()
	lastDeleted := min(newStart, l.End()) - 1
	// Nominal means that Kafka's segment rules may not apply to the topic, so that its forecasts have no floor.
	testDeletion := l.HasOffsets() && lastDeleted >= l.Start() && !l.Settings().Nominal
	wanted := p.Samples.wanted(previous)
	if !testDeletion && !slices.Contains(wanted[:], true) {
		return
	}
	a.estimator.Reset(p.State, p.Errors, previous)
	p.Samples.take(p.State, a.estimator, wanted[:], previous)
	if !testDeletion {
		return
	}
	deletedEarly := func(m sample) bool { return m.offset < newStart && now < m.floor }
	if slices.ContainsFunc(p.Samples.open, deletedEarly) {
		return // An existing sample already shows that this deletion came too early.
	}
	if floor, ok := a.estimator.Floor(lastDeleted).Get(); ok && floor != model.Forever && now < floor {
		startReadAt, _ := l.StartRead().At()
		p.Samples.add(sample{offset: lastDeleted, madeAt: startReadAt, floor: floor, floorOnly: true})
	}
}

// AfterPoll scores and removes the sampled forecasts whose offsets have been deleted or are long overdue for deletion.
// A deletion before the sample's floor (earliest possible deletion time) is queued as a violation. advance is the rise
// of the log start offset in poll s, or nil. previous is the snapshot before s, or nil at the first poll.
func (a *Auditor) AfterPoll(p Subject, s, previous *model.Snapshot, f *model.Partition, advance *logstate.Advance) {
	events := &p.Samples.events
	events.observe(p.State.Log(), f, previous, s.At)
	purged := false // purged says whether an application regularly calls DeleteRecords on this log.
	if advance != nil {
		purged = events.observeAdvance(f.Key.Topic, advance)
	}
	_, freshStart := f.LogStart.FreshSince(s.Started)
	p.Samples.open = slices.DeleteFunc(p.Samples.open, func(m sample) (closed bool) {
		deleted := advance != nil && m.offset < advance.To
		switch {
		case deleted && advance.Until < m.floor: // The deletion came before its earliest possible time.
			a.addViolation(p, violation{key: f.Key, id: p.State.ID(), sample: m, advance: *advance, purged: purged})
			return true
		case deleted:
			if at, margin, ok := deletionTime(p.State, advance); ok && advance.ByRetention {
				a.score(p, m, at, margin)
			}
			return true
		case m.floorOnly:
			return true // BeforePoll added this sample only to test the deletion that this poll shows.
		case m.emptyLog:
			// A sample of an empty log has only an earliest possible deletion time. Drop it once that time has passed.
			return freshStart && s.At > m.floor
		// The offset has lasted many times longer than predicted, so score it as if it were deleted now.
		case freshStart && m.msUntil(s.At) > overdueFactor*m.loss:
			a.score(p, m, s.At, 0)
			return true
		}
		return false
	})
}

// addViolation queues an early deletion until its cause can be decided, unless the queue is full.
func (a *Auditor) addViolation(p Subject, v violation) {
	if len(a.pending) >= maxPending {
		return
	}
	// If nothing explains the deletion yet, the log's size is needed, because it may reveal a DeleteRecords call.
	v.needsSize = p.Samples.events.findingsSoFar().cause(p.State, v) == Unexplained
	a.pending = append(a.pending, v)
}

// score records the error of a sampled forecast whose offset was deleted within margin of the time at. It skips a
// sample of an empty log, which has no predicted time, and one made before an unforeseeable event such as a config
// change.
func (a *Auditor) score(p Subject, m sample, at model.Instant, margin model.Millis) {
	if m.emptyLog || p.Samples.events.findingsSoFar().lastEventAt > m.madeAt {
		return
	}
	// Errors are pooled by class, which depends on the limit that deletes the offset and on how far ahead the forecast
	// looked. m.loss is the predicted time until the deletion.
	class := calibration.ClassOf(m.rule, horizons[m.horizon].bucket, p.State.Log().Settings())
	p.Errors.Add(class, float64(m.loss), float64(m.msUntil(at)-m.loss), losstime.CheckError(p.State)+margin)
	a.totals.add(m.compare(at, margin))
}

// SizesWanted returns the partitions whose size should be read at once: the poll at the given time found an unexplained
// early deletion on them, and the size may show that DeleteRecords caused it.
func (a *Auditor) SizesWanted(polled model.Instant) map[model.PartitionKey]bool {
	wanted := map[model.PartitionKey]bool{}
	for _, v := range a.pending {
		if v.needsSize && v.advance.Until == polled {
			wanted[v.key] = true
		}
	}
	return wanted
}

// ExplainViolations reports the cause of each queued violation, which is a deletion before the time that was forecast
// as the earliest possible. It waits until the topic's settings have been read after the deletion, and drops the
// violations of deleted topics. find must return the zero Subject for a partition that no longer exists.
func (a *Auditor) ExplainViolations(s *model.Snapshot, find func(model.PartitionKey) Subject) {
	a.pending = slices.DeleteFunc(a.pending, func(v violation) (done bool) {
		p := find(v.key)
		if p.State == nil || p.State.ID() != v.id {
			return true
		}
		settingsReadAt, ok := s.Topics[v.key.Topic].Settings[p.State.Leader().ID.Or(0)].At()
		if !ok || !p.State.Log().HasSettings() || settingsReadAt <= v.advance.Until {
			return false
		}
		a.reportViolation(p, v)
		return true
	})
}

// reportViolation reports an early deletion with its cause. If the forecast should have foreseen the deletion, the
// forecast's error is reported too.
func (a *Auditor) reportViolation(p Subject, v violation) {
	cause := p.Samples.events.findingsSoFar().cause(p.State, v)
	a.totals.addViolation(cause)
	// These two kinds of sample have only an earliest possible deletion time, and no predicted time to score.
	hasForecast := !v.sample.emptyLog && !v.sample.floorOnly
	if !hasForecast || !foreseeable(cause) {
		return
	}
	if at, margin, ok := deletionTime(p.State, &v.advance); ok {
		a.totals.add(v.sample.compare(at, margin))
	}
}

// deletionTime returns when the log start offset rose, to within margin. The rise lies between two reads of that
// offset. If the broker's retention check between them is known, the result is the time of that check. Otherwise it is
// the middle between the reads, and ok is false if they are too far apart to date the deletion.
func deletionTime(p *logstate.Partition, a *logstate.Advance) (at model.Instant, margin model.Millis, ok bool) {
	if at, ok := a.Check.Get(); ok {
		return at, 0, true
	}
	gap := a.Until.Sub(a.After)
	return a.After.Add(gap / 2), gap / 2, gap <= max(maxGapPolls*p.Log().Poll(), p.Checks().Interval)
}
