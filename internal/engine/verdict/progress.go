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
	at, behind := f.ProgressAt.Get()
	return behind && !f.Unmoved && at >= s.snapshot.Started
}

// commitIsOverdue reports whether a pair has not advanced since it was first seen, and has waited for so long that it
// pages. The predictor may not call such a pair stalled yet, because it does not know the pair's commit interval.
func (s *subject) commitIsOverdue(f *predictor.Forecast) bool {
	if !f.Unmoved || f.State == model.Known(predictor.Progressing) {
		return false
	}
	return s.now.Sub(f.ProgressAt.Or(s.now)) >= commitPatience
}

// hasStopped reports whether a pair does not read, although it has unread records. It accepts the predictor's answer,
// which predictor/internal/consumer/stopped.go explains, and adds the pairs whose first commit is overdue.
func (s *subject) hasStopped(f *predictor.Forecast) bool {
	if f.Lag.Or(0) <= 0 {
		return false
	}
	predictorSaysStopped := StatusOf(f) == predictor.StatusStopped || f.State == model.Known(predictor.Stalled)
	return predictorSaysStopped || s.commitIsOverdue(f)
}

// usedByLag returns a pair's used ratio. For a group that keeps up, it leaves out the age that the records had on arrival.
func usedByLag(f *predictor.Forecast) float64 {
	used, rate, lifetime := f.Used.Or(0), f.Inputs.ProduceRate.Or(0), f.Inputs.Lifetime.Or(0)
	if f.State != model.Known(predictor.CaughtUp) || rate <= 0 || lifetime <= 0 {
		return used
	}
	return min(used, float64(f.Lag.Or(0))/rate/lifetime.Duration().Seconds())
}

// rates are records per second, over some partitions of a topic and the same period.
type rates struct {
	Read    float64 `json:"r"`
	Written float64 `json:"w"`
}

// ratesOf returns false if no partition with a backlog has a rate.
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

// update returns r while it is still a fair description of current.
func (r rates) update(current rates) rates {
	if similarRates(r.Read, current.Read) && similarRates(r.Written, current.Written) && (r.Read < r.Written) == (current.Read < current.Written) {
		return r
	}
	return current
}

// similarRates reports whether a message that gives one rate may go on standing for the other.
func similarRates(a, b float64) bool { return math.Abs(a-b) <= rateTolerance*max(a, b) }

// fallsBehind reports whether clearly less is read than written.
func (r rates) fallsBehind() bool { return r.Read > 0 && r.Read < behindShare*r.Written }

// clause continues a sentence whose subject is the group.
func (r rates) clause() string {
	read, written := roundRate(r.Read, 2), roundRate(r.Written, 2)
	if read == written {
		read, written = roundRate(r.Read, 3), roundRate(r.Written, 3)
	}
	if r.Read < r.Written {
		return fmt.Sprintf("reads %s of the %s records written each second.", read, written)
	}
	return fmt.Sprintf("reads %s records each second while %s are written, and has a backlog.", read, written)
}

// roundRate writes a rate with that many significant digits, and no exponent.
func roundRate(rate float64, digits int) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(rate, 'g', digits, 64), 64)
	if rounded >= 1000 {
		return human.Int(model.Saturate[int64](rounded))
	}
	return strconv.FormatFloat(math.Round(rounded*1e4)/1e4, 'f', -1, 64)
}
