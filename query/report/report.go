// Package report sums up a period for a team: its alerts and incidents, its lags, the groups that seem dead, and the topics whose
// retention does not fit. The command, the status page and the API all show a [Report]. It keeps no history of its own.
package report

import (
	"errors"
	"time"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/historytext"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict/wording"
)

// DefaultPeriod is the period of a report for which none is given.
const DefaultPeriod = "7d"

// ErrNothingSelected is the error for filters that match nothing, so that a misspelt owner does not get a clean report.
var ErrNothingSelected = errors.New("no group or topic matches the filters; owners come from the overrides file")

// Report is what a team needs to know about its groups and topics.
type Report struct {
	// Cluster is the value of --cluster.name, or else the cluster's ID.
	Cluster string `json:"cluster"`
	// From is when the period begins.
	From answers.When `json:"from"`
	// At is the time of the last poll, which ends the period.
	At answers.When `json:"at"`
	// Alerts has the groups that warn or page now, the most urgent first.
	Alerts []Alert `json:"alerts"`
	// Incidents has the incidents of the period, and the losses without one. Those with missed records come first, and then the latest.
	Incidents []Incident `json:"incidents"`
	// Groups has a row for each group. Those that are behind come first, and then those that survive the shortest outage.
	Groups []Group `json:"groups"`
	// Topics has the topics whose retention does not fit, or that seem unused.
	Topics []Topic `json:"topics"`
	// Notes says in sentences how long the exporter has watched, and what the report may lack.
	Notes []string `json:"notes"`

	selector selector.Selector
	address  string // address is that of the status page, or empty.
}

// ParsePeriod reads the length of a report's period.
func ParsePeriod(text string) (time.Duration, error) {
	period, err := input.PositiveDuration(text)
	if err == nil && model.MillisOf(period) > history.MaxAge {
		err = errors.New("must be at most " + human.Duration(history.MaxAge) + ", because the exporter keeps no older history")
	}
	return period, err
}

// maker has what the sections of a report are made from.
type maker struct {
	*view.View
	choice   *selector.Choice
	from, at model.Instant
	plan     capacity.OutagePlan
	// watched is for how long the exporter has known the cluster.
	watched model.Millis
}

// New returns the report on the last period. It returns [engine.ErrNoPoll] or ErrNothingSelected if there is none.
func New(v *view.View, only selector.Selector, period time.Duration) (*Report, error) {
	if v.Report == nil {
		return nil, engine.ErrNoPoll
	}
	m := maker{View: v, choice: only.In(v.Last()), at: v.Report.At, from: v.Report.At.Add(-model.MillisOf(period))}
	m.plan = query.FitTopics(v.Last(), m.at, query.Filter{Selector: only}, model.MillisOf(query.DefaultOutage))
	m.watched = m.at.Sub(v.History.Since.Or(m.at))
	for i := range m.plan.Topics {
		m.watched = max(m.watched, m.plan.Topics[i].Watched)
	}
	r := &Report{
		Cluster: v.ClusterName(), From: when(m.from), At: when(m.at), selector: only, address: v.Address,
		Alerts: m.alerts(), Incidents: m.incidents(), Topics: m.topics(), Notes: m.notes(),
	}
	r.Groups = m.groups()
	if isEmpty := len(m.plan.Topics)+len(r.Alerts)+len(r.Incidents) == 0; isEmpty && !only.IsZero() {
		return nil, ErrNothingSelected
	}
	return r, nil
}

func when(at model.Instant) answers.When { return answers.When{Maybe: model.Known(at)} }

func (m *maker) notes() []string {
	notes := []string{"The exporter has watched the cluster for " + human.Duration(m.watched) + "."}
	add := func(applies bool, note string) {
		if applies {
			notes = append(notes, note)
		}
	}
	add(m.watched < m.at.Sub(m.from), "So it knows only a part of this period.")
	add(!m.Up(), "No poll has succeeded since "+historytext.Time(m.LastWatched.Or(m.at))+", so all this may be out of date.")
	add(wording.PartNotice(m.Part) != "", wording.PartNotice(m.Part))
	add(wording.PartNotice(m.Part) == "" && m.plan.MayLackReaders, "It cannot see every group, so some may be missing.")
	add(m.History.HasDropped, "Incidents may be missing, because it keeps the history of only "+human.Int(history.MaxGroups)+" groups.")
	add(m.LossesIncomplete(m.choice.Topics), "Losses may be missing, because it had too many loss records to keep.")
	return notes
}
