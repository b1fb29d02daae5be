package report

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict"
)

// A group seems dead, and a topic unused, once it has been idle for longIdle, or for all the time watched if that is shortestWatch.
const (
	longIdle      = model.Millis(3 * 24 * 3_600_000)
	shortestWatch = model.Millis(15 * 60_000)
)

// Group is a group in use, on its worst topic for each figure.
type Group struct {
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// LagMs is the age of its oldest unread record. It is null if that is unknown.
	LagMs answers.Number `json:"lag_ms"`
	// LagIsLowerBound is true if the age is unknown on some partition, so that the true lag may be larger.
	LagIsLowerBound bool `json:"lag_is_lower_bound,omitempty"`
	// LagMarginMs is by how much the true age may differ, if the record arrived while the exporter was not polling.
	LagMarginMs int64 `json:"lag_margin_ms,omitempty"`
	// BehindSince is about when it last kept up. It is absent unless the group is behind.
	BehindSince answers.When `json:"behind_since,omitzero"`
	// LargestLagMs is its largest lag of the last five weeks.
	LargestLagMs int64 `json:"largest_lag_ms"`
	// LargestLagAt is when it had that lag.
	LargestLagAt answers.When `json:"largest_lag_at,omitzero"`
	// SurvivesMs is the longest outage without a loss that may follow its usual or present lag, where -1 is unlimited. It is null if
	// that is unknown on some topic.
	SurvivesMs answers.Number `json:"survives_ms"`
	// LimitedBy is the config that ends that time.
	LimitedBy string `json:"limited_by,omitempty"`
	// LimitedOn is the topic on which it does.
	LimitedOn string `json:"limited_on,omitempty"`

	survives  model.Millis // It covers the topics on which it is known.
	isPartial bool
	keepsUp   bool // The poll interval explains its lag.
}

// backlog returns the lag that the poll interval does not explain.
func (g Group) backlog() int64 {
	if g.keepsUp {
		return 0
	}
	return g.LagMs.Or(0)
}

// DeadGroup is a group that seems dead.
type DeadGroup struct {
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// IdleSince is the time since which the exporter has seen neither a member nor a new commit.
	IdleSince answers.When `json:"idle_since"`
	// Unread counts its unread offsets that are still in the log.
	Unread int64 `json:"unread_records"`
}

// groups returns the selected groups, which are either in use or seem dead.
func (m *maker) groups() (inUse []Group, dead []DeadGroup) {
	fits := map[model.ReaderKey]*capacity.ReaderFit{}
	for _, topic := range m.plan.Topics {
		for i := range topic.ByReader {
			fits[model.ReaderKey{Group: topic.ByReader[i].Group, Topic: topic.Topic}] = &topic.ByReader[i]
		}
	}
	inUse, dead = []Group{}, []DeadGroup{}
	for rows := range m.RowsByGroup {
		isSelected := func(r view.TopicRow) bool { return m.choice.HasReader(r.Group, r.Topic) }
		if !slices.ContainsFunc(rows, isSelected) {
			continue
		}
		if g, seemsDead := m.deadGroup(rows, fits); seemsDead {
			dead = append(dead, g)
			continue
		}
		rows = slices.DeleteFunc(rows, func(r view.TopicRow) bool { return !isSelected(r) || !r.IsExpected() })
		if len(rows) > 0 {
			inUse = append(inUse, m.group(rows, fits))
		}
	}
	slices.SortStableFunc(inUse, func(a, b Group) int {
		return cmp.Or(cmp.Compare(b.backlog(), a.backlog()), cmp.Compare(a.survives, b.survives))
	})
	slices.SortStableFunc(dead, func(a, b DeadGroup) int { return cmp.Compare(a.IdleSince.Or(0), b.IdleSince.Or(0)) })
	return inUse, dead
}

func (m *maker) group(rows []view.TopicRow, fits map[model.ReaderKey]*capacity.ReaderFit) Group {
	g := Group{Group: view.LabelValue(rows[0].Group), survives: model.UnlimitedAge}
	var lag verdict.Lag
	for _, r := range rows {
		lag.Add(verdict.LagOf(r.Verdict))
		if since, isBehind := verdict.BehindSince(r.Verdict, m.Pair, m.at, m.Interval).Get(); isBehind {
			g.BehindSince = when(min(since, g.BehindSince.Or(since)))
		}
		fit := cmp.Or(fits[r.Key()], &capacity.ReaderFit{})
		if largest, at := fit.Peak(); int64(largest) > g.LargestLagMs {
			g.LargestLagMs, g.LargestLagAt = int64(largest), when(at)
		}
		g.isPartial = g.isPartial || !fit.Survives.IsKnown()
		if survives := fit.Survives.Or(model.UnlimitedAge); survives < g.survives {
			g.survives, g.LimitedBy, g.LimitedOn = survives, fit.LimitedBy, r.Topic
		}
	}
	if age, isKnown := lag.BehindBy().Get(); isKnown {
		g.LagMs.Maybe, g.keepsUp = model.Known(int64(age)), age <= threshold.NoisePolls*m.Interval && !lag.Partial
		g.LagIsLowerBound = lag.Partial
		if !lag.Partial {
			g.LagMarginMs = int64(lag.Margin)
		}
	}
	g.SurvivesMs = answers.LimitedTime(model.MaybeOf(g.survives, !g.isPartial))
	return g
}

// deadGroup judges a group by all its topics. One that never joins may be running on an idle topic, so it needs unread records.
// A job seems dead only once its run is longIdle overdue.
func (m *maker) deadGroup(rows []view.TopicRow, fits map[model.ReaderKey]*capacity.ReaderFit) (_ DeadGroup, seemsDead bool) {
	idleSince, isEmpty := m.Report.IdleSince[rows[0].Group]
	idle, isLong := m.idleFor(model.MaybeOf(idleSince, idleSince != 0), m.watched)
	if !isEmpty || !isLong {
		return DeadGroup{}, false
	}
	g := DeadGroup{Group: view.LabelValue(rows[0].Group), IdleSince: when(m.at.Add(-idle))}
	var neverJoins, hasRecords, isJob bool
	for _, r := range rows {
		if fit := fits[r.Key()]; fit != nil && fit.Period > 0 {
			isJob = isJob || idle < fit.Period+longIdle
		}
		for i := r.From; i < r.To; i++ {
			f := m.Pair(i)
			g.Unread += int64(f.Lag().Or(0))
			hasRecords = hasRecords || f.Lag().Or(0) > 0 && f.Status != forecast.StatusRemainder
			neverJoins = neverJoins || f.Standing.NeverJoined
			isJob = isJob || f.State == model.Known(forecast.Batch)
		}
	}
	return g, !isJob && (hasRecords || !neverJoins)
}

// idleFor returns the time since the last activity, or all the time watched if there was none.
func (m *maker) idleFor(lastActive model.Maybe[model.Instant], watched model.Millis) (idle model.Millis, isLong bool) {
	idle = m.at.Sub(lastActive.Or(m.at.Add(-watched)))
	return idle, idle >= longIdle || idle >= watched && watched >= shortestWatch
}
