// Package verdictwords has the few words with which the status page and the check command sum up a verdict. Whole
// sentences come from the verdict itself.
package verdictwords

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Loss says whether a verdict reports records that are already lost. Its values appear in the JSON field "records_lost".
type Loss string

// These are the values of a Loss.
const (
	NoLoss       Loss = ""
	PossibleLoss Loss = "possibly" // The group has jumped over records, but none was deleted unread.
	CertainLoss  Loss = "yes"
)

// LossOf returns whether a verdict reports a loss. pair returns a forecast of the verdict's report, by index.
func LossOf(v *verdict.Verdict, pair func(int) predictor.Forecast) Loss {
	if v.Risk == verdict.Losing {
		return CertainLoss
	}
	anyPair := func(test func(predictor.Forecast) bool) bool {
		for i := v.From; i < v.To; i++ {
			if test(pair(i)) {
				return true
			}
		}
		return false
	}
	for _, a := range v.Alerts {
		if a.Name != verdict.RecordsLost {
			continue
		}
		hasSkipped := a.Reason != ""
		if hasSkipped && !anyPair(hasLostOffsets) {
			return PossibleLoss
		}
		return CertainLoss
	}
	// An expiry of offsets that comes before the next deletion takes the place of the risk Losing.
	if v.Risk == verdict.OffsetsExpire && anyPair(isBelowLogStart) {
		return CertainLoss
	}
	return NoLoss
}

func hasLostOffsets(f predictor.Forecast) bool { return f.LostOffsets > 0 }

func isBelowLogStart(f predictor.Forecast) bool { return f.State == model.Known(predictor.Lost) }

// Rank is higher for the more certain loss.
func (l Loss) Rank() int { return slices.Index([]Loss{NoLoss, PossibleLoss, CertainLoss}, l) }

// Words returns the words that come before the time left. They are empty for NoLoss.
func (l Loss) Words() string {
	switch l {
	case CertainLoss:
		return "records lost"
	case PossibleLoss:
		return "records may be lost"
	default:
		return ""
	}
}

// TimeLeft returns the time until a verdict's deadline. After a loss it is the time until the next one, and empty if
// none is forecast. An alert without a deadline says what it is about, because "no loss expected" would contradict it.
func TimeLeft(v *verdict.Verdict, loss Loss, now model.Instant) string {
	if loss != NoLoss {
		return nextLoss(v.Deadline.Or(model.Forever), now)
	}
	alertsWithoutDeadline := v.Severity != "" && v.Deadline == model.Known(model.Forever)
	switch {
	case !alertsWithoutDeadline || v.Risk == verdict.Lost:
		return verdict.TimeLeftWords(v.Risk, v.Deadline, now)
	case v.Risk == verdict.RetentionUsed:
		return "far behind"
	}
	return "no deadline"
}

func nextLoss(deadline, now model.Instant) string {
	switch {
	case deadline == model.Forever:
		return ""
	case deadline <= now:
		return "next loss at any moment"
	}
	return "next loss in " + human.Duration(deadline.Sub(now))
}

// Risk returns the name of a risk. It is empty for NoRisk.
func Risk(r verdict.Risk) string {
	switch r {
	case verdict.RetentionUsed:
		return "large lag"
	case verdict.Failover:
		return "leader change"
	default:
		return r.Words()
	}
}

// Cause returns the name of a cause. It is empty for NoCause.
func Cause(c verdict.Cause) string {
	switch c {
	case verdict.Slow: // A group that is catching up fast has this cause too.
		return "lagging"
	case verdict.Behind:
		return "lagging at an unknown rate"
	case verdict.Reset:
		return "offset reset"
	case verdict.Left:
		return "left the topic"
	case verdict.Remainder:
		return "last offsets unread"
	default:
		return c.Words()
	}
}
