package consumer

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// BatchSchedule describes a consumer that runs at regular times, such as a nightly job.
type BatchSchedule struct {
	last            model.Instant // start of the newest run
	period, longest model.Millis  // from one start to the next
}

// NextRun returns when the next run is expected, and when at the latest by the gaps so far.
func (s BatchSchedule) NextRun(poll model.Millis) (expected, latest model.Instant) {
	return s.last.Add(s.period), s.last.Add(s.longest + latePolls*poll)
}

func (s BatchSchedule) onTime(now model.Instant, poll model.Millis) bool {
	return now <= s.last.Add(s.period+s.period*overduePercent/100+latePolls*poll)
}

// BatchSchedule returns the schedule of the consumer's runs. ok is false if it has none or a run is overdue.
func (t *Tracker) BatchSchedule(now model.Instant, poll model.Millis) (s BatchSchedule, ok bool) {
	if s, ok = t.runs.schedule(); !ok && t.finished {
		s, ok = t.runs.tentativeSchedule()
	}
	return s, ok && s.onTime(now, poll)
}

// runs lists the latest periods of reading, oldest first. Most consumers never pause and have one.
type runs []run

type run struct {
	start    model.Instant
	length   int32 // milliseconds until its last advance, or unobserved
	advances int32
	from     model.Maybe[model.Offset] // the committed offset before it, if it followed a pause that polls saw
}

// unobserved marks a run from before the first poll. Its start field holds its end.
const unobserved = -1

func (r *runs) add(one run) { *r = append(slices.Delete(*r, 0, max(0, len(*r)+1-maxRuns)), one) }

func (r *runs) addUnobserved(end model.Instant) {
	r.add(run{start: end, length: unobserved, advances: 2})
}

// addWhole adds a run that began and ended between two polls.
func (r *runs) addWhole(at model.Instant, from model.Offset) {
	r.add(run{start: at, advances: 2, from: model.Known(from)})
}

func (r *runs) advance(at model.Instant, newRun bool) {
	if len(*r) == 0 || newRun {
		r.add(run{start: at})
	}
	last := &(*r)[len(*r)-1]
	last.length, last.advances = int32(min(at.Sub(last.start), math.MaxInt32)), min(last.advances+1, math.MaxInt32-1)
}

// forgetOffsets must follow a jump of the committed offset, which is no reading.
func (r runs) forgetOffsets() {
	for i := range r {
		r[i].from = model.Maybe[model.Offset]{}
	}
}

// gap returns the time from the start of run i-1 to that of run i. An unobserved run is as long as the next.
func (r runs) gap(i int) model.Millis {
	gap := r[i].start.Sub(r[i-1].start)
	if r[i-1].length == unobserved && r[i].length != unobserved {
		gap += model.Millis(r[i].length)
	}
	return gap
}

// schedule requires regular runs that take less than half of the time. Most must have several advances: one
// advance per run is just a long commit interval.
func (r runs) schedule() (BatchSchedule, bool) {
	period, longest, regular := r.period()
	if !regular {
		return BatchSchedule{}, false
	}
	newest := r[len(r)-1]
	var busy, observed model.Millis
	several, complete := 0, len(r)
	if newest.advances == 1 { // it has just begun
		complete--
	}
	for _, run := range r {
		if run.length != unobserved {
			busy, observed = busy+model.Millis(run.length), observed+1
		}
		if run.advances > 1 {
			several++
		}
	}
	return BatchSchedule{newest.start, period, longest}, 2*several > complete && 2*busy < observed*period
}

// period is findPeriod for the gaps between the runs.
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

// tentativeSchedule derives a period from only two short runs. That may be chance, so it needs other evidence of a job.
func (r runs) tentativeSchedule() (BatchSchedule, bool) {
	n := len(r)
	if n != 2 && (n != 3 || r[0].length != unobserved) {
		return BatchSchedule{}, false
	}
	period := r.gap(n - 1)
	if slices.ContainsFunc(r[n-2:], func(one run) bool { return one.advances < 2 || shortRunDivisor*model.Millis(one.length) > period }) {
		return BatchSchedule{}, false
	}
	return BatchSchedule{r[n-1].start, period, period}, true
}

// findPeriod returns the median and the longest regular gap, after dividing those that span skipped runs.
func findPeriod(gaps []model.Millis) (period, longest model.Millis, ok bool) {
	slices.Sort(gaps)
	median := gaps[(len(gaps)-1)/2]
	if median <= 0 {
		return 0, 0, false
	}
	regular, single := 0, 0
	for i := range gaps {
		periods := max(1, (gaps[i]+median/2)/median)
		gaps[i] /= periods
		if miss := gaps[i] - median; max(miss, -miss) <= median/periodSlackDivisor && periods <= maxSkipped {
			regular, longest = regular+1, max(longest, gaps[i])
			if periods == 1 {
				single++
			}
		}
	}
	slices.Sort(gaps)
	return gaps[(len(gaps)-1)/2], longest, single >= minRuns-1 && 3*regular >= regularThirds*len(gaps)
}
