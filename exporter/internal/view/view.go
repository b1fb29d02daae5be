// Package view holds what the poll loop publishes, and decides which of it is too old to serve.
// The loop derives each [State] from the previous one. Handlers read it through a [View].
package view

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// View is a State at one point in time. Its methods leave out stale values, whereas the embedded
// Snapshot and Report are unfiltered. The metrics, the JSON API and the status page all render
// views, so they agree. A view is immutable.
type View struct {
	*State
	fresh       Freshness
	sizesFailed map[model.BrokerID]bool
	anyStale    bool // some forecast has stale inputs
	// until is the last time at which the view is still accurate.
	until model.Instant
	// Findings and Volumes are nil once the last successful poll is stale.
	Findings []advice.Finding
	Volumes  []advice.Volume
	// Verdicts are sorted by group and topic. They outlast the forecasts, so that an outage mutes no page.
	Verdicts []verdict.Verdict
	// Raises are sorted by topic, and served as long as the verdicts.
	Raises []rollback.Raise
	// Unknown counts pairs and groups without a loss time. Every reason has an entry.
	Unknown map[predictor.Reason]int
}

func newView(s *State, fresh Freshness) *View {
	v := &View{State: s, fresh: fresh, Unknown: map[predictor.Reason]int{}}
	for _, r := range predictor.Reasons() {
		v.Unknown[r] = 0
	}
	v.sizesFailed = v.logDirFailures()
	v.until = s.unchangedUntil(v.fresh)
	v.addVerdicts()
	if v.Current() {
		v.Findings, v.Volumes = s.findings, s.volumes
	}
	if s.Report != nil {
		v.scanReport()
	}
	return v
}

// scanReport sets Unknown and anyStale, and ends the view when the next forecast goes stale.
func (v *View) scanReport() {
	h := expiryScan{fresh: v.fresh, until: v.until}
	h.add(v.Report.At)
	var cleared predictor.Forecast
	for i, f := range v.Report.All() {
		h.addMaybe(f.PositionAt)
		h.addMaybe(f.InputsAt)
		current := v.fresh.cleared(&cleared, f, v.Report.At)
		v.anyStale = v.anyStale || current != f
		reason := current.Reason
		if v.isOverLimit(i) {
			reason = model.Known(predictor.Limit)
		}
		if r, unknown := reason.Get(); unknown {
			v.Unknown[r]++
		}
	}
	v.until = h.until
	for _, reason := range v.Report.UnknownGroups {
		v.Unknown[reason]++
	}
}

// Up reports whether the last poll reached a broker. It turns false if the poll loop hangs.
func (v *View) Up() bool { return v.Snapshot != nil && v.Snapshot.Reached && v.Polling() }

// Polling reports whether a poll ended recently, successful or not.
func (v *View) Polling() bool { return v.Snapshot != nil && v.fresh.isFresh(v.Snapshot.At) }

// Current reports whether a poll reached a broker recently.
func (v *View) Current() bool {
	at, ok := v.LastSuccess.At()
	return ok && v.fresh.isFresh(at)
}

// IsFresh reports whether a value read at the given time may still be served.
func (v *View) IsFresh(at model.Instant) bool { return v.fresh.isFresh(at) }
