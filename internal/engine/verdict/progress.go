package verdict

import (
	"fmt"
	"math"
	"strconv"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// hasJustAdvanced reports whether a pair with a backlog has advanced in this poll.
func (s *subject) hasJustAdvanced(f *predictor.Forecast) bool {
	advancedAt, hasBacklog := f.ProgressAt.Get() // ProgressAt is unknown while the group keeps up.
	return hasBacklog && !f.Unmoved && advancedAt >= s.snapshot.Started
}

// commitIsOverdue reports whether a pair has not advanced since it was first seen, and has waited for so long that it
// pages. The predictor may not call such a pair stalled yet, because it does not know the pair's commit interval.
func (s *subject) commitIsOverdue(f *predictor.Forecast) bool {
	if !f.Unmoved || f.State == model.Known(predictor.Progressing) {
		return false
	}
	return s.now.Sub(f.ProgressAt.Or(s.now)) >= maxFirstCommitWait
}

// hasStopped reports whether a pair does not read, although it has unread records. That is so if the predictor calls it
// stopped or stalled (see predictor/internal/consumer/stopped.go), or if its first commit is overdue.
func (s *subject) hasStopped(f *predictor.Forecast) bool {
	if f.Lag.Or(0) <= 0 {
		return false
	}
	predictorSaysStopped := StatusOf(f) == predictor.StatusStopped || f.State == model.Known(predictor.Stalled)
	return predictorSaysStopped || s.commitIsOverdue(f)
}

// usedByLag returns the share of the retention that a pair's lag has used. Records with old timestamps have used some
// of it before they arrive. For a group that keeps up, only the time that it took to write the unread records counts.
func usedByLag(f *predictor.Forecast) float64 {
	used := f.Used.Or(0)
	produceRate := f.Inputs.ProduceRate.Or(0)
	lifetime := f.Inputs.Lifetime.Or(0)
	if f.State != model.Known(predictor.CaughtUp) || produceRate <= 0 || lifetime <= 0 {
		return used
	}
	lagSeconds := float64(f.Lag.Or(0)) / produceRate
	return min(used, lagSeconds/lifetime.Duration().Seconds())
}

// rates are the records that are read and written each second, summed over some partitions of a topic. Both cover the
// same period. The JSON tags define the format in the state file.
type rates struct {
	Read    float64 `json:"r"`
	Written float64 `json:"w"`
}

// ratesOf sums the rates of the pairs. A pair that keeps up counts as reading all that is written. measured is false
// unless some pair with a backlog has a consumption rate above 0.
func ratesOf(pairs []*predictor.Forecast) (r rates, measured bool) {
	for _, f := range pairs {
		written := f.Inputs.RecentWritten.Or(f.Inputs.ProduceRate.Or(0))
		read := f.Inputs.RecentRead.Or(f.Inputs.Pace.Or(0))
		if keepsUp(f) {
			read = written
		} else if read > 0 {
			measured = true
		}
		r.Read += max(0, read)
		r.Written += max(0, written)
	}
	return r, measured
}

// update returns the rates for the next message. The rates r from the last message stay while they are close to the
// current rates, and agree with them on whether the backlog grows.
func (r rates) update(current rates) rates {
	areClose := similarRates(r.Read, current.Read) && similarRates(r.Written, current.Written)
	backlogGrew := r.Read < r.Written
	backlogGrows := current.Read < current.Written
	if areClose && backlogGrew == backlogGrows {
		return r
	}
	return current
}

// similarRates reports whether two rates differ by at most rateTolerance, so that a message need not change
// between them.
func similarRates(a, b float64) bool { return math.Abs(a-b) <= rateTolerance*max(a, b) }

// fallsBehind reports whether the group reads, but clearly less than is written.
func (r rates) fallsBehind() bool { return r.Read > 0 && r.Read < behindShare*r.Written }

// clause returns the end of a sentence about the group, such as "reads 80 of the 100 records written each second."
func (r rates) clause() string {
	read, written := roundRate(r.Read, 2), roundRate(r.Written, 2)
	if read == written { // One more digit may show the difference.
		read, written = roundRate(r.Read, 3), roundRate(r.Written, 3)
	}
	if r.Read < r.Written {
		return fmt.Sprintf("reads %s of the %s records written each second.", read, written)
	}
	return fmt.Sprintf("reads %s records each second while %s are written, and has a backlog.", read, written)
}

// roundRate formats a rate with that many significant digits, at most four decimals, and no exponent.
func roundRate(rate float64, digits int) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(rate, 'g', digits, 64), 64)
	if rounded >= 1000 {
		return human.Int(model.Saturate[int64](rounded))
	}
	return strconv.FormatFloat(math.Round(rounded*1e4)/1e4, 'f', -1, 64)
}
