package report

// This file guesses which groups are dead.

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

const (
	longIdle = model.Millis(3 * 24 * 3_600_000) // A group seems dead, and a topic unused, after this time.
	// watchForAge is the time without any sign of a group after which the age of its oldest unread record counts as idle time.
	watchForAge = model.Millis(3_600_000)
)

// deadSince returns since when a group has been idle on all its topics, if it seems dead. A job does so only once its run is
// longIdle overdue.
func (m *maker) deadSince(name string, rows []view.TopicRow, readers []capacity.Reader) model.Maybe[model.Instant] {
	lastActive, isEmpty := m.lastActive(name, rows)
	since := cmp.Or(lastActive, m.at.Add(-m.watched))
	var period model.Millis
	for _, r := range readers {
		if m.Last().Readers().IsRequired(name, r.Topic) {
			return model.Maybe[model.Instant]{}
		}
		if lastActive == 0 && m.watched >= watchForAge {
			since = min(since, m.at.Add(-r.Backlog.Age))
		}
		period = max(period, r.Period)
	}
	return model.MaybeOf(since, isEmpty && m.at.Sub(since) >= period+longIdle && !m.mayBeRunning(rows))
}

// lastActive returns when a poll last saw a member or progress of a group, or 0 if none did.
func (m *maker) lastActive(name string, rows []view.TopicRow) (at model.Instant, isEmpty bool) {
	g := m.Report.Remembered.Group(name)
	if len(rows) > 0 || g == nil {
		at, isEmpty = m.Report.IdleSince[name]
		return at, isEmpty
	}
	for _, t := range g.Topics {
		at = max(at, t.ProgressAt)
	}
	return cmp.Or(g.LastMembers, at), !m.Last().Snapshot.Groups[name].HasMembers()
}

// mayBeRunning reports whether a group waits for its next run, or never joins and has nothing to read.
func (m *maker) mayBeRunning(rows []view.TopicRow) bool {
	var pairs []forecast.Pair
	for _, r := range rows {
		pairs = m.Report.AppendPairs(pairs, r.From, r.To)
	}
	isJob := slices.ContainsFunc(pairs, func(f forecast.Pair) bool { return f.State == model.Known(forecast.Batch) })
	neverJoins := slices.ContainsFunc(pairs, func(f forecast.Pair) bool { return f.Standing.NeverJoined })
	hasRecords := slices.ContainsFunc(pairs, func(f forecast.Pair) bool {
		return f.Backlog.Offsets.Or(0) > 0 && f.Status != forecast.StatusRemainder
	})
	return isJob || neverJoins && !hasRecords
}
