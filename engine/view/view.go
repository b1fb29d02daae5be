// Package view drops from the engine's result what has become too old to serve, and orders and formats the values that
// the metrics, the JSON API, the status page and the log must all show in the same way. It judges nothing.
package view

import (
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// View is a State at one point in time. Its verdicts, raises, findings and volumes are nil once they are too old. Its
// methods leave out the stale values of Snapshot and Report, which are unfiltered. A view is immutable.
type View struct {
	State
	published   *State
	fresh       Freshness
	sizesFailed map[model.BrokerID]bool
	anyStale    bool // some forecast has stale inputs
	// until is the last time at which the view is still accurate.
	until model.Instant
	// Unknown counts pairs and groups without a loss time. Every reason has an entry.
	Unknown map[forecast.Reason]int
}

func newView(s *State, fresh Freshness) *View {
	v := &View{State: *s, published: s, fresh: fresh, Unknown: map[forecast.Reason]int{}, until: s.unchangedUntil(fresh)}
	v.sizesFailed = v.logDirFailures()
	v.dropStaleVerdicts()
	if !v.Current() {
		v.Findings, v.Volumes = nil, nil
	}
	for _, r := range forecast.Reasons() {
		v.Unknown[r] = s.Reasons[r]
	}
	if s.Report == nil {
		return v
	}
	for _, reason := range s.Report.UnknownGroups {
		v.Unknown[reason]++
	}
	v.anyStale = !fresh.isFresh(s.OldestInput)
	if v.anyStale || s.overLimit != nil {
		v.countDropped()
	}
	return v
}

// ClusterName returns the name that the operator has given the cluster, or else its ID.
func (v *View) ClusterName() string {
	if v.Info.Name != "" || v.Snapshot == nil {
		return v.Info.Name
	}
	return v.Snapshot.ClusterID
}

// Login returns whether a command that a person pastes must log in.
func (v *View) Login() shell.Login { return shell.Login(v.Snapshot != nil && v.Snapshot.Secured) }

// countDropped corrects Unknown for the pairs that are stale or over the limit, and ends the view when the next
// forecast goes stale.
func (v *View) countDropped() {
	h := expiryScan{fresh: v.fresh, until: v.until}
	h.add(v.Report.At)
	for i, f := range v.Report.All() {
		h.addMaybe(f.Position.ReadAt)
		h.addMaybe(f.Quality.InputsAt)
		if reason, unknown := f.Quality.Reason.Get(); unknown {
			v.Unknown[reason]--
		}
		if v.IsOverLimit(i) {
			v.Unknown[forecast.Limit]++
		} else if reason, unknown := v.WithoutStale(f).Quality.Reason.Get(); unknown {
			v.Unknown[reason]++
		}
	}
	v.until = h.until
}

// Up reports whether the last poll reached a broker, and did not time out. It turns false if the poll loop hangs.
func (v *View) Up() bool { return v.Polling() && v.Snapshot.Reached && !v.Obstacle.IsKnown() }

// Polling reports whether a poll ended recently, successful or not.
func (v *View) Polling() bool { return v.Snapshot != nil && v.fresh.isFresh(v.Snapshot.At) }

// Current reports whether a poll reached a broker recently.
func (v *View) Current() bool {
	at, ok := v.LastSuccess.At()
	return ok && v.fresh.isFresh(at)
}

// MetadataIsFresh reports whether the snapshot's brokers, leaders and replicas may still be served.
func (v *View) MetadataIsFresh() bool {
	at, ok := v.Snapshot.MetadataAsOf.Get()
	return ok && v.fresh.isFresh(at)
}

// CommittedOffset returns one of a group's offsets, and whether it is fresh.
func (v *View) CommittedOffset(g *model.Group, read model.Read[model.Commit]) (model.Offset, bool) {
	commit, fresh := g.LastRead(read).FreshSince(v.fresh.since())
	return commit.Offset, fresh
}

// IsFresh reports whether a value read at the given time may still be served.
func (v *View) IsFresh(at model.Instant) bool { return v.fresh.isFresh(at) }
