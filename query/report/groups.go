package report

import (
	"cmp"
	"maps"
	"slices"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
)

// Group is a group on its worst topic for each figure. That may be a topic which the filters do not select.
type Group struct {
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// LagMs is for how long its oldest unread record has waited. It is null if that is unknown.
	LagMs answers.Number `json:"lag_ms"`
	// LagOn is the topic of that record. It is absent if the group keeps up.
	LagOn string `json:"lag_on,omitempty"`
	// LagIsLowerBound is true if the age is unknown on some partition, so that the true lag may be larger.
	LagIsLowerBound bool `json:"lag_is_lower_bound,omitempty"`
	// LagIsUpperBound is true if the true lag may be anything below, as for a few offsets that may be an aborted transaction.
	LagIsUpperBound bool `json:"lag_is_upper_bound,omitempty"`
	// LagMarginMs is by how much the true age may differ, if the record arrived while the exporter was not polling.
	LagMarginMs int64 `json:"lag_margin_ms,omitempty"`
	// RecordAgeMs is the age of its next records by their timestamps. It is absent unless that is clearly more than its lag.
	RecordAgeMs int64 `json:"record_age_ms,omitempty"`
	// Unread counts its unread offsets that are still in the logs, on the topics where it has a forecast.
	Unread int64 `json:"unread_records"`
	// FallsBehind is true if its lag on `lag_on` is growing.
	FallsBehind bool `json:"falls_behind,omitempty"`
	// BehindSince is about when it last kept up. It is absent unless the group is behind.
	BehindSince answers.When `json:"behind_since,omitzero"`
	// LargestLagMs is its largest lag of the last five weeks.
	LargestLagMs int64 `json:"largest_lag_ms"`
	// LargestLagAt is when it had that lag.
	LargestLagAt answers.When `json:"largest_lag_at,omitzero"`
	// SurvivesMs is the longest outage from now on that loses no record and no offset, where -1 is unlimited. It is null if that is
	// unknown on some topic.
	SurvivesMs answers.Number `json:"survives_ms"`
	// Unknown says why the outage may be shorter than the known limits allow.
	Unknown string `json:"survives_unknown,omitempty"`
	// LimitedBy is the config that ends that time.
	LimitedBy string `json:"limited_by,omitempty"`
	// LimitedOn is the topic on which it does.
	LimitedOn string `json:"limited_on,omitempty"`
	// QuietOn names the quiet partition whose offset expires first, if there is one.
	QuietOn string `json:"quiet_partition,omitempty"`
	// MayRead has the topics that it only may read.
	MayRead []answers.MayRead `json:"may_read,omitempty"`
	// IdleSince is set if the group seems dead, which is a guess. It has shown neither a member nor progress since then.
	IdleSince answers.When `json:"idle_since,omitzero"`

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

// groups returns the selected groups that must or may read a topic, or that seem dead.
func (m *maker) groups() []Group {
	all, readers := []Group{}, query.ReadersByGroup(m.Last())
	add := func(name string, rows []view.TopicRow) {
		isSelected := slices.ContainsFunc(rows, func(r view.TopicRow) bool { return m.choice.HasReader(name, r.Topic) }) ||
			slices.ContainsFunc(readers[name], func(r capacity.Reader) bool { return m.choice.HasReader(name, r.Topic) })
		if isSelected {
			all = m.appendGroup(all, name, rows, readers[name])
		}
		delete(readers, name)
	}
	for rows := range m.RowsByGroup {
		add(rows[0].Group, rows)
	}
	for _, name := range slices.Sorted(maps.Keys(readers)) { // These are only remembered.
		add(name, nil)
	}
	slices.SortStableFunc(all, func(a, b Group) int {
		return cmp.Or(cmp.Compare(b.backlog(), a.backlog()), cmp.Compare(a.survives, b.survives))
	})
	return all
}

// appendGroup sums up the topics of a group. One that need not read any is left out, unless it seems dead.
func (m *maker) appendGroup(all []Group, name string, rows []view.TopicRow, readers []capacity.Reader) []Group {
	g, survives := Group{Group: view.LabelValue(name)}, capacity.Unlimited()
	g.IdleSince.Maybe = m.deadSince(name, rows, readers)
	for _, r := range rows {
		if since, isBehind := verdict.BehindSince(r.Verdict, m.Pair, m.at, m.Interval).Get(); isBehind {
			g.BehindSince = when(min(since, g.BehindSince.Or(since)))
		}
		if r.From == r.To && r.IsExpected() {
			survives.Doubt = "its offsets cannot be read, or it has none"
		}
	}
	needed := slices.DeleteFunc(slices.Clone(readers), func(r capacity.Reader) bool { return r.Reason.Need() == unread.NeedNotRead })
	if len(needed) > 0 || survives.Doubt != "" {
		readers = needed
	} else if !g.IdleSince.IsKnown() {
		return all
	}
	for _, r := range readers {
		if r.WhyItMayRead() != "" {
			g.MayRead = append(g.MayRead, answers.NewMayRead(r))
		}
		if r.Survives.AtMost < survives.AtMost {
			g.LimitedOn = r.Topic
		}
		if int64(r.LargestLag) > g.LargestLagMs {
			g.LargestLagMs, g.LargestLagAt = int64(r.LargestLag), when(r.LargestLagAt)
		}
		survives = survives.Least(r.Survives)
		g.Unread, g.RecordAgeMs = g.Unread+int64(r.Unread), max(g.RecordAgeMs, int64(r.RecordAge))
	}
	g.survives, g.isPartial, g.SurvivesMs = survives.AtMost, !survives.Time().IsKnown(), answers.LimitedTime(survives.Time())
	g.LimitedBy, g.QuietOn, g.Unknown = survives.LimitedBy, survives.QuietOn, survives.Doubt
	if len(readers) > 0 {
		g.setLag(readers, threshold.NoisePolls*m.Interval)
	}
	return append(all, g)
}

// setLag takes the lag of the worst topic. One up to noise is that of a group which keeps up.
func (g *Group) setLag(readers []capacity.Reader, noise model.Millis) {
	longest := func(r capacity.Reader) model.Millis { return r.Lag.Age.Or(-1) + r.Lag.Margin }
	worst := slices.MaxFunc(readers, func(a, b capacity.Reader) int { return cmp.Compare(longest(a), longest(b)) })
	lag := worst.Lag
	lag.Partial = slices.ContainsFunc(readers, func(r capacity.Reader) bool { return r.Lag.Partial })
	age, isKnown := lag.BehindBy().Get()
	if g.LagIsUpperBound = lag.IsUpperBound() && !lag.Partial; g.LagIsUpperBound {
		age, isKnown = longest(worst), true
	} else if !lag.Partial {
		g.LagMarginMs = int64(lag.Margin)
	}
	g.LagMs.Maybe, g.LagIsLowerBound = model.MaybeOf(int64(age), isKnown), isKnown && lag.Partial
	g.keepsUp = isKnown && age <= noise && !lag.Partial
	if isKnown && !g.keepsUp {
		g.LagOn, g.FallsBehind = worst.Topic, lag.Trend == verdict.FallingBehind
	}
}
