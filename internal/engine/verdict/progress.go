package verdict

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// hasJustAdvanced reports whether the group has a backlog on the partition, and its committed offset has advanced in
// this poll.
func (s *subject) hasJustAdvanced(f *predictor.Forecast) bool {
	advancedAt, hasBacklog := f.ProgressAt.Get() // ProgressAt is unknown while the group keeps up.
	// If no advance was ever seen (Unmoved), ProgressAt is not the time of one. Started is when this poll began.
	return hasBacklog && !f.Unmoved && advancedAt >= s.snapshot.Started
}

// commitIsOverdue reports whether a committed offset has not advanced since the exporter first saw it (Unmoved), and
// that has lasted for threshold.FirstCommitWait. The predictor may not call the group stalled yet, because it does not know
// how often the group commits.
func (s *subject) commitIsOverdue(f *predictor.Forecast) bool {
	if !f.Unmoved || f.State == model.Known(predictor.Progressing) {
		return false
	}
	return s.now.Sub(f.ProgressAt.Or(s.now)).Duration() >= threshold.FirstCommitWait
}

// hasStopped reports whether the group does not read a partition, although it has unread records there. That is so if
// the predictor calls it stopped or stalled, or if its offset has stood still for too long since it was first seen.
func (s *subject) hasStopped(f *predictor.Forecast) bool {
	if f.Lag.Or(0) <= 0 {
		return false
	}
	predictorSaysStopped := StatusOf(f) == predictor.StatusStopped || f.State == model.Known(predictor.Stalled)
	return predictorSaysStopped || s.commitIsOverdue(f)
}

// usedByLag returns the lag as a share of the retention. That is normally f.Used, which counts the age of the next
// unread record. A record with an old timestamp is old on arrival, which is not the consumer's fault. For a group that
// keeps up, the share is therefore capped by the time that it took to write the unread records.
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
	// CatchUp is how long the group takes to read its backlog at these rates, or 0 if it does not clearly gain on it.
	CatchUp model.Millis `json:"c,omitempty"`
}

// ratesOf sums the read and write rates of the given partitions. Where the group keeps up, it counts as reading all
// that is written. measured is true if some partition with a backlog has a consumption rate above 0.
func ratesOf(pairs []*predictor.Forecast) (r rates, measured bool) {
	for _, f := range pairs {
		written := f.Inputs.RecentWritten.Or(f.Inputs.ProduceRate.Or(0))
		read := f.Inputs.RecentRead.Or(0)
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
// current rates, and agree with them on whether the backlog grows and on the time to catch up.
func (r rates) update(current rates) rates {
	writtenIsStated := r.CatchUp == 0
	areClose := similarRates(r.Read, current.Read) && (!writtenIsStated || similarRates(r.Written, current.Written))
	backlogGrew := r.Read < r.Written
	backlogGrows := current.Read < current.Written
	sameCatchUp := math.Abs(float64(r.CatchUp-current.CatchUp)) <= periodTolerance*float64(r.CatchUp)
	if areClose && backlogGrew == backlogGrows && sameCatchUp {
		return r
	}
	return current
}

// timeToCatchUp returns how long the group takes to read its backlog on some partitions together. It returns 0 unless the
// group clearly gains on it.
func timeToCatchUp(pairs ...*predictor.Forecast) model.Millis {
	r, _ := ratesOf(pairs)
	if r.Written >= behindShare*r.Read {
		return 0
	}
	var backlog float64
	for _, f := range pairs {
		backlog += float64(f.Lag.Or(0))
	}
	return max(1, model.Saturate[model.Millis](1000*backlog/(r.Read-r.Written)))
}

// lagEndsSoon reports whether no loss is expected, and the measured rates bring the lag below its threshold on every
// partition within the time left at which the group would page.
func (s *subject) lagEndsSoon() bool {
	return !slices.ContainsFunc(s.conditions, func(c condition) bool {
		if c.risk != RetentionUsed || !s.supportsAlert(&c) {
			return false
		}
		catchUp := timeToCatchUp(c.pair)
		if c.deadline != never() || c.pair.State != model.Known(predictor.Progressing) || catchUp == 0 {
			return true
		}
		c.allowPage(usualRetention(c.pair)) // c is a copy.
		excessShare := 1 - s.alertSettings.Used/c.used
		return excessShare*float64(catchUp) > float64(c.pageHorizon(s.alertSettings.Thresholds))
	})
}

// similarRates reports whether two rates differ by at most rateTolerance, so that a message need not change
// between them.
func similarRates(a, b float64) bool { return math.Abs(a-b) <= rateTolerance*max(a, b) }

// fallsBehind reports whether the group reads, but clearly less than is written.
func (r rates) fallsBehind() bool { return r.Read > 0 && r.Read < behindShare*r.Written }

// clause returns the end of a sentence about the group, such as "reads 80 of the 100 records written each second."
func (r rates) clause() string {
	read, written := roundRate(r.Read, 2), roundRate(r.Written, 2)
	if r.CatchUp > 0 { // A low produce rate varies a lot, and would change the message in every poll.
		return fmt.Sprintf("reads %s %s each second, and is catching up, which takes %s.",
			read, singularIfOne(read, "record", "records"), r.catchUpWords())
	}
	// The two rates look equal when rounded, so one more digit may show their difference.
	if read == written {
		read, written = roundRate(r.Read, 3), roundRate(r.Written, 3)
	}
	if r.Read < r.Written {
		return fmt.Sprintf("reads %s of the %s %s written each second.", read, written, singularIfOne(written, "record", "records"))
	}
	return fmt.Sprintf("reads %s %s each second while %s %s written, and has a backlog.",
		read, singularIfOne(read, "record", "records"), written, singularIfOne(written, "is", "are"))
}

// catchUpWords returns the time to catch up, such as "about 2 hours".
func (r rates) catchUpWords() string {
	if r.CatchUp < 6*minute { // A shorter time would change the message in almost every poll.
		return "a few minutes"
	}
	return "about " + human.Words(roundEstimate(r.CatchUp))
}

// roundEstimate rounds an estimated duration to days, hours, 10 minutes or minutes, whichever is the largest unit of
// which it has at least two.
func roundEstimate(d model.Millis) model.Millis {
	for _, unit := range []model.Millis{24 * 60 * minute, 60 * minute, 10 * minute} {
		if d >= 2*unit {
			return roundTo(d, unit)
		}
	}
	return roundTo(d, minute)
}

// singularIfOne returns the form of a word that agrees with a formatted number.
func singularIfOne(number, singular, plural string) string {
	if number == "1" {
		return singular
	}
	return plural
}

// roundRate formats a rate with that many significant digits, at most four decimals, and no exponent.
func roundRate(rate float64, digits int) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(rate, 'g', digits, 64), 64)
	if rounded >= 1000 {
		return human.Int(model.Saturate[int64](rounded))
	}
	return strconv.FormatFloat(math.Round(rounded*1e4)/1e4, 'f', -1, 64)
}
