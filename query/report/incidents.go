package report

import (
	"cmp"
	"maps"
	"slices"

	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Alert is the most urgent verdict of a group that warns or pages.
type Alert struct {
	Group    string           `json:"consumergroup"` // Group is the group's ID.
	Topic    string           `json:"topic"`         // Topic is the topic of that verdict.
	Topics   int              `json:"topics"`        // Topics counts the topics on which it warns or pages.
	Severity verdict.Severity `json:"severity"`      // Severity is that of the verdict.
	Deadline answers.When     `json:"deadline"`      // Deadline is when the group next loses records.

	verdict *verdict.Verdict
	loss    verdict.Loss
}

// Incident is the time in which a group warned or paged, or else a loss without an alert.
type Incident struct {
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// Topics has up to three of its topics.
	Topics []string `json:"topic_names"`
	// Began is the time of its first alert, or of the loss.
	Began answers.When `json:"began"`
	// Ended is when its last alert ended. It is null while the incident lasts, and for a loss without an alert.
	Ended answers.When `json:"ended"`
	// IsInexact is true if entries of its history were dropped, so that it may stand for several incidents.
	IsInexact bool `json:"inexact,omitempty"`
	// Severity is the highest that it had. It is absent for a loss without an alert.
	Severity verdict.Severity `json:"severity,omitempty"`
	// Cause is the first cause that its alerts gave.
	Cause verdict.Cause `json:"cause,omitempty"`
	// Deleted counts the offsets that were deleted unread.
	Deleted int64 `json:"deleted"`
	// Skipped estimates the offsets that the group has skipped and not read again.
	Skipped int64 `json:"skipped"`
	// InDoubt counts the further offsets that it may have missed.
	InDoubt int64 `json:"in_doubt"`

	topics history.Topics
	losses []*losses.Record
	totals history.Totals
	// hadOpenLoss is set if some loss could grow or be read during the incident, even one that counts for an earlier incident.
	hadOpenLoss bool
}

func (m *maker) alerts() []Alert {
	all := []Alert{}
	for i := range m.Verdicts {
		v := &m.Verdicts[i]
		if v.Severity.Rank() < alertconfig.Warning.Rank() || !m.choice.HasReader(v.Group, v.Topic) {
			continue
		}
		if len(all) == 0 || all[len(all)-1].verdict.Group != v.Group {
			all = append(all, Alert{verdict: v})
		}
		a := &all[len(all)-1]
		a.Topics++
		if verdict.Compare(v, a.verdict) < 0 {
			a.verdict = v
		}
	}
	for i := range all {
		a, v := &all[i], all[i].verdict
		a.Group, a.Topic, a.Severity, a.Deadline = view.LabelValue(v.Group), v.Topic, v.Severity, answers.When{Maybe: v.Deadline}
		a.loss = verdict.LossOf(v, m.Pair)
	}
	slices.SortStableFunc(all, func(a, b Alert) int { return verdict.Compare(a.verdict, b.verdict) })
	return all
}

func (m *maker) incidents() []Incident {
	byGroup := map[string][]Incident{}
	for _, h := range m.History.Histories {
		for _, in := range m.History.Incidents(h) {
			if in.Ended >= m.from && m.selects(h.Group, in) {
				byGroup[h.Group] = append(byGroup[h.Group], incidentOf(in))
			}
		}
	}
	for _, loss := range slices.Backward(m.Losses("", "")) {
		if loss.MayBeMarkers || !m.choice.HasReader(loss.Group, loss.Topic) {
			continue
		}
		noteOpenLoss(byGroup[loss.Group], loss)
		byGroup[loss.Group] = m.withLoss(byGroup[loss.Group], loss)
	}
	all := []Incident{}
	for _, group := range slices.Sorted(maps.Keys(byGroup)) {
		for _, in := range byGroup[group] {
			in.Group, in.Topics, in.totals = view.LabelValue(group), append([]string{}, in.topics.Names...), history.TotalsOf(in.losses)
			in.Deleted, in.Skipped, in.InDoubt = in.totals.Deleted, in.totals.Skipped, in.totals.InDoubt
			if in.Severity != "" || in.totals.Topics > 0 {
				all = append(all, in)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Incident) int {
		return cmp.Or(cmp.Compare(min(b.totals.Topics, 1), min(a.totals.Topics, 1)), cmp.Compare(b.Began.Or(0), a.Began.Or(0)))
	})
	return all
}

// selects goes by the present owners, as for the losses. For the topics that an incident does not name, it goes by its own owner.
func (m *maker) selects(group string, in history.Incident) bool {
	if slices.ContainsFunc(in.Topics.Names, func(topic string) bool { return m.choice.HasReader(group, topic) }) {
		return true
	}
	hasUnnamed := in.Topics.Count == 0 || in.Topics.Count > len(in.Topics.Names)
	return hasUnnamed && m.choice.Owners.Matches(view.LabelValue(in.Owner)) && m.choice.HasGroup(group)
}

func incidentOf(in history.Incident) Incident {
	out := Incident{
		Began: when(in.Began), Ended: answers.When{Maybe: model.MaybeOf(in.Ended, in.Ended != model.Forever)},
		IsInexact: in.IsInexact, Severity: alertconfig.Warning, Cause: in.Cause, topics: in.Topics,
	}
	if in.Paged {
		out.Severity = alertconfig.Critical
	}
	return out
}

// alertDelay is how long after a loss its alert may begin.
const alertDelay = model.Millis(20 * 60_000)

// noteOpenLoss marks the incidents during which a loss was open.
func noteOpenLoss(all []Incident, loss *losses.Record) {
	hasMissed := history.TotalsOf([]*losses.Record{loss}).Topics > 0
	for i := range all {
		wasOpen := loss.At <= all[i].Ended.Or(model.Forever) && all[i].Began.Or(0) <= cmp.Or(loss.ClosedAt, model.Forever)
		all[i].hadOpenLoss = all[i].hadOpenLoss || hasMissed && wasOpen
	}
}

// withLoss adds a loss to the incident in which it was detected, or else to the one entry for a group's losses without an alert.
// An incident has all its losses, also those from before the period.
func (m *maker) withLoss(all []Incident, loss *losses.Record) []Incident {
	isInPeriod := loss.Updated >= m.from
	detected := min(loss.At, m.at) // The clock may have been ahead.
	i := slices.IndexFunc(all, func(in Incident) bool {
		if in.Severity == "" {
			return isInPeriod
		}
		return in.Began.Or(0) <= loss.Updated.Add(alertDelay) && detected <= in.Ended.Or(model.Forever)
	})
	if i < 0 && !isInPeriod {
		return all
	}
	if i < 0 {
		i, all = len(all), append(all, Incident{Began: when(detected)})
	}
	in := &all[i]
	in.losses = append(in.losses, loss)
	if in.Severity == "" && len(in.topics.Names) == 0 {
		in.topics = history.Topics{Count: 1, Names: []string{loss.Topic}}
	}
	return all
}
