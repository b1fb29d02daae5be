package view

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// verdictAge is how long verdicts are served after the last successful poll. By then KafkaRetentionPollStale pages.
// For ever would let a disconnected replica keep a page firing that the others have ended.
const verdictAge = model.Millis(15 * 60_000)

// Alerting is what verdicts are made with.
type Alerting struct {
	Settings alertconfig.Settings
	// OverridesFailing is unknown without an overrides file.
	OverridesFailing model.Maybe[bool]
	// MaxAge is as in Freshness. With 0, no input is stale.
	MaxAge model.Millis
}

// evaluate replaces the verdicts of an unpublished state with those of its report.
func (s *State) evaluate() {
	fresh := Freshness{Now: s.Report.At, MaxAge: s.MaxAge}
	s.verdicts = s.judge.Evaluate(verdict.Input{
		Snapshot: s.Snapshot, Report: s.Report, Settings: s.Settings, Grace: s.MaxAge,
		Extensions: s.Protection.Extensions(),
		ClearStale: func(f *predictor.Forecast) {
			if s.MaxAge != 0 {
				fresh.cleared(f, f, s.Report.At)
			}
		},
	})
}

// LastVerdicts returns the verdicts of the last report, at any age.
func (s *State) LastVerdicts() []verdict.Verdict { return s.verdicts }

// PagesAs reports whether the same groups and topics are critical in both states.
func (s *State) PagesAs(other *State) bool { return slices.Equal(s.critical(), other.critical()) }

func (s *State) critical() (names [][2]string) {
	for i := range s.verdicts {
		if v := &s.verdicts[i]; v.Severity == alertconfig.Critical {
			names = append(names, [2]string{v.Group, v.Topic})
		}
	}
	return names
}

// addVerdicts sets Verdicts and Raises, and ends the view when they go stale.
func (v *View) addVerdicts() {
	at, polled := v.LastSuccess.At()
	until := at.Add(max(verdictAge, v.fresh.MaxAge))
	if !polled || until.Before(v.fresh.Now) {
		return
	}
	v.Verdicts, v.Raises, v.until = v.verdicts, v.raises, min(v.until, until)
	if !v.Current() {
		v.Verdicts = make([]verdict.Verdict, len(v.verdicts))
		for i := range v.verdicts {
			v.Verdicts[i] = v.verdicts[i].Outdated()
		}
	}
	if !v.Current() || !v.Snapshot.Reached {
		v.Raises = slices.Clone(v.raises)
		for i := range v.Raises {
			v.Raises[i] = v.Raises[i].Outdated()
		}
	}
}

// OverLimit reports whether all partitions of a verdict are over --metrics.max-pairs.
func (v *View) OverLimit(of *verdict.Verdict) bool {
	return v.overLimit != nil && of.From < of.To && !slices.Contains(v.overLimit[of.From:of.To], false)
}
