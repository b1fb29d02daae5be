package consumer

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// BatchSchedule describes a consumer that runs at regular times, such as a nightly job.
type BatchSchedule struct {
	last    model.Instant // last is when the newest run started.
	period  model.Millis  // period is the median time from the start of one run to the start of the next.
	longest model.Millis  // longest is the longest time between two starts that still counted as regular.
}

// NextRun returns when the batch job's next run is expected to start, and its latest plausible start, which is based on
// the longest regular gap between runs so far. poll is the poll interval.
func (s BatchSchedule) NextRun(poll model.Millis) (expected, latest model.Instant) {
	return s.last.Add(s.period), s.last.Add(s.longest + latePolls*poll)
}

// onTime reports whether the next run is not yet overdue. A run may be late by a share of the period and a few polls.
func (s BatchSchedule) onTime(now model.Instant, poll model.Millis) bool {
	grace := s.period*overduePercent/100 + latePolls*poll
	return now <= s.last.Add(s.period+grace)
}

// BatchSchedule returns the schedule of the consumer's runs. ok is false if it has none or a run is overdue.
func (t *Tracker) BatchSchedule(now model.Instant, poll model.Millis) (s BatchSchedule, ok bool) {
	s, ok = t.runs.schedule()
	// A consumer that caught up and then left the group looks like a batch job, so two runs are enough for a schedule.
	if !ok && t.finished {
		s, ok = t.runs.tentativeSchedule()
	}
	return s, ok && s.onTime(now, poll)
}

// inferRunBeforeFirstPoll adds a batch run that ended before the first poll, if the committed offset first rises, at
// the given time, after a long pause. That run presumably read to the log end, so it ended before the first record that
// it left unread was written. waitUnit is the time unit of the limit for a long pause; see WaitUnit.
func (t *Tracker) inferRunBeforeFirstPoll(log *history.Log, at model.Instant, waitUnit model.Millis) {
	firstUnread := t.offsets.last
	if len(t.runs) > 0 || firstUnread < log.Start() || !t.RunEnded(at, waitUnit) {
		return
	}
	// Times().Newest gives a lower bound on the largest record timestamp up to an offset.
	if written, _ := log.Times().Newest(firstUnread); written.IsKnown() {
		t.runs.addUnobserved(min(written.Or(0), t.activeAt))
	}
}

// runs lists a consumer's latest periods of reading, oldest first and at most maxRuns. A rise of the committed offset
// (an advance) after a pause longer than Tracker.RunGap begins a new run; any other advance extends the newest. Most
// consumers never pause, and so have a single run.
type runs []run

// run is one period of reading without a long pause.
type run struct {
	start model.Instant // start is when the committed offset first rose in this run.
	// length is the milliseconds from start to the run's last commit. It is unobserved (-1) for a run that ended before
	// the first poll.
	length int32
	// advances counts how often the committed offset rose in the run. A run that no poll saw in progress gets 2, so
	// that it counts as a batch run and not as a single commit.
	advances int32
	// from is the committed offset before the run. It is known only if polls saw the pause before the run.
	from model.Maybe[model.Offset]
}

// unobserved is the length of a run that ended before the first poll. The start field of such a run holds its end.
const unobserved = -1

// add appends a run, and drops the oldest if the list is full.
func (r *runs) add(newest run) {
	excess := max(0, len(*r)+1-maxRuns)
	*r = append(slices.Delete(*r, 0, excess), newest)
}

// addUnobserved adds a batch run from before the first poll, of which only the end is known; the field start holds that
// end. The run gets two advances, because a run with one would be taken for a single commit.
func (r *runs) addUnobserved(end model.Instant) {
	r.add(run{start: end, length: unobserved, advances: 2})
}

// addWhole adds a batch run that both began and ended between two polls. from is the committed offset before the run,
// and at is the poll that saw its result. The run gets two advances, because a run with one would be taken for a single
// commit.
func (r *runs) addWhole(at model.Instant, from model.Offset) {
	r.add(run{start: at, advances: 2, from: model.Known(from)})
}

// begin adds a batch run in which no rise of the committed offset is counted yet. from is the committed offset before
// the run, if that is known.
func (r *runs) begin(at model.Instant, from model.Maybe[model.Offset]) {
	r.add(run{start: at, from: from})
}

// advance extends the newest batch run by a rise of the committed offset at the given time. If there is no run yet, it
// begins the first.
func (r *runs) advance(at model.Instant) {
	if len(*r) == 0 {
		r.add(run{start: at})
	}
	newest := &(*r)[len(*r)-1]
	newest.length = int32(min(at.Sub(newest.start), math.MaxInt32))
	newest.advances = min(newest.advances+1, math.MaxInt32-1)
}

// finish takes a poll at which the members have left with nothing to read. On a quiet log, a whole run may have had one commit
// or none. watchedFrom is the start of the run if no commit was ever seen.
func (r *runs) finish(watchedFrom, at model.Instant) {
	if len(*r) == 0 {
		r.add(run{start: watchedFrom})
	}
	if newest := &(*r)[len(*r)-1]; newest.advances < 2 {
		newest.length, newest.advances = int32(min(at.Sub(newest.start), math.MaxInt32)), 2
	}
}

// forgetOffsets drops the offsets at which the runs began. It must be called after any jump of the committed offset, or
// RunRate would count that jump as records read.
func (r runs) forgetOffsets() {
	for i := range r {
		r[i].from = model.Maybe[model.Offset]{}
	}
}

// gap returns the time from the start of run i-1 to the start of run i. If only the end of run i-1 is known, that run
// is assumed to have been as long as run i.
func (r runs) gap(i int) model.Millis {
	gap := r[i].start.Sub(r[i-1].start)
	if r[i-1].length == unobserved && r[i].length != unobserved {
		gap += model.Millis(r[i].length)
	}
	return gap
}

// schedule returns the schedule of the runs, and whether they are those of a batch job: they are regular, take less
// than half of the time, and in most of them the committed offset advanced several times. One advance per run is just a
// long commit interval.
func (r runs) schedule() (BatchSchedule, bool) {
	period, longest, regular := r.period()
	if !regular {
		return BatchSchedule{}, false
	}
	var totalLength model.Millis
	var observed, withSeveralAdvances int
	for _, run := range r {
		if run.length != unobserved {
			totalLength += model.Millis(run.length)
			observed++
		}
		if run.advances > 1 {
			withSeveralAdvances++
		}
	}
	newest := r[len(r)-1]
	complete := len(r)
	if newest.advances == 1 { // The newest run has just begun, and may yet get more advances.
		complete--
	}
	mostHaveSeveralAdvances := 2*withSeveralAdvances > complete
	mostlyIdle := 2*totalLength < model.Millis(observed)*period
	return BatchSchedule{last: newest.start, period: period, longest: longest}, mostHaveSeveralAdvances && mostlyIdle
}

// period returns the median and the longest regular time from the start of one run to the start of the next. ok is
// false if the runs are too few or too irregular.
func (r runs) period() (period, longest model.Millis, ok bool) {
	if len(r) < minRuns {
		return 0, 0, false
	}
	gaps := make([]model.Millis, 0, maxRuns)
	for i := 1; i < len(r); i++ {
		gaps = append(gaps, r.gap(i))
	}
	return findPeriod(gaps)
}

// tentativeSchedule derives a schedule from only two batch runs, if both are short and the committed offset advanced
// several times in each. A run from before the first poll may precede them, and is ignored. Two such runs may be
// chance, so the caller needs other evidence of a batch job.
func (r runs) tentativeSchedule() (BatchSchedule, bool) {
	if len(r) == 3 && r[0].length == unobserved {
		r = r[1:]
	}
	if len(r) != 2 {
		return BatchSchedule{}, false
	}
	period := r.gap(1)
	for _, run := range r {
		tooLong := shortRunDivisor*model.Millis(run.length) > period
		if tooLong || run.advances < 2 {
			return BatchSchedule{}, false
		}
	}
	return BatchSchedule{last: r[1].start, period: period, longest: period}, true
}

// findPeriod returns the median of the gaps between runs, and the longest regular gap. A gap that spans skipped runs is
// first divided by the number of periods in it. A gap is regular if it is then close to the median. ok is false if too
// few gaps are regular. findPeriod overwrites gaps.
func findPeriod(gaps []model.Millis) (period, longest model.Millis, ok bool) {
	slices.Sort(gaps)
	median := gaps[(len(gaps)-1)/2]
	if median <= 0 {
		return 0, 0, false
	}
	var regular, regularWithoutSkip int
	for i := range gaps {
		periods := max(1, (gaps[i]+median/2)/median) // The quotient is rounded to the nearest whole number.
		gaps[i] /= periods
		deviation := max(gaps[i]-median, median-gaps[i])
		if deviation > median/periodSlackDivisor || periods > maxPeriodsInGap {
			continue
		}
		regular++
		longest = max(longest, gaps[i])
		if periods == 1 {
			regularWithoutSkip++
		}
	}
	slices.Sort(gaps)
	mostAreRegular := 3*regular >= regularThirds*len(gaps)
	return gaps[(len(gaps)-1)/2], longest, regularWithoutSkip >= minRuns-1 && mostAreRegular
}
