package view

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// verdictAge is how long verdicts are served after the last successful poll. By then KafkaRetentionPollStale pages.
// For ever would let a disconnected replica keep a page firing that the others have ended.
const verdictAge = model.Millis(15 * 60_000)

// dropStaleVerdicts removes the verdicts and raises once they are too old, and ends the view when they will be. They
// outlast the forecasts, so that an outage mutes no page.
func (v *View) dropStaleVerdicts() {
	at, polled := v.LastSuccess.At()
	until := at.Add(max(verdictAge, v.fresh.MaxAge))
	if !polled || until.Before(v.fresh.Now) {
		v.Verdicts, v.Incidents, v.Raises, v.Undone = nil, nil, nil, nil
		return
	}
	v.until = min(v.until, until)
	if !v.Current() {
		v.Verdicts = slices.Clone(v.Verdicts)
		for i := range v.Verdicts {
			v.Verdicts[i] = v.Verdicts[i].Outdated()
		}
	}
	if !v.Current() || !v.Snapshot.Reached {
		v.Raises = slices.Clone(v.Raises)
		for i := range v.Raises {
			v.Raises[i] = v.Raises[i].Outdated()
		}
	}
}

// LastVerdicts returns the verdicts of the last report, at any age.
func (v *View) LastVerdicts() []verdict.Verdict { return v.published.Verdicts }

// OverLimit reports whether all partitions of a verdict are over --metrics.max-pairs.
func (v *View) OverLimit(of *verdict.Verdict) bool {
	return v.overLimit != nil && of.From < of.To && !slices.Contains(v.overLimit[of.From:of.To], false)
}
