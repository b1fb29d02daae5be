package query

import (
	"errors"
	"time"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
)

// ErrOutageWithAssumptions rejects the parameters of plan that PlanOutage does not take.
var ErrOutageWithAssumptions = errors.New("outage: cannot be combined with set or rate; try a config with whatif")

// PlanOutage returns the retention that each topic needs for an outage of its readers. It covers the selected topics.
// within is the horizon for the volumes.
func PlanOutage(r *engine.Result, now model.Instant, filter Filter, outage, within time.Duration) answers.OutagePlan {
	q := capacity.OutageQuestion{Outage: max(1, model.MillisOf(outage))}
	return answers.NewOutagePlan(planOutage(r, now, filter, q), q.Outage, now.Add(model.MillisOf(within)))
}

// ReadersInOutage returns the plan for DefaultOutage, with the outage that each reader survives. r must have a report.
func ReadersInOutage(r *engine.Result, filter Filter) capacity.OutagePlan {
	return planOutage(r, r.Report.At, filter, capacity.OutageQuestion{Outage: model.MillisOf(DefaultOutage), ByReader: true})
}

// planOutage completes a question with what the exporter knows, and answers it.
func planOutage(r *engine.Result, now model.Instant, filter Filter, q capacity.OutageQuestion) capacity.OutagePlan {
	topics, isEmpty := filter.topics(r)
	if isEmpty {
		return capacity.OutagePlan{Unsure: []string{noTopicMatches}}
	}
	q.Factor, q.Topics, q.Poll = DefaultFactor, topics, r.Poll()
	q.Usage = func(topic string) readers.Topic { return r.Habits.Readers(topic, r.Snapshot, r.Report) }
	q.Unsettled, q.Restores = unsettledTopics(r), restores(r)
	return capacity.PlanOutage(q, r.Snapshot, withoutExemptGroups(r, r.Report), now)
}

// unsettledTopics says, by topic, which trouble of a group rules out a saving.
func unsettledTopics(r *engine.Result) map[string]string {
	why := map[string]string{}
	if r.Report == nil {
		return why
	}
	for i := range r.Verdicts {
		if v := &r.Verdicts[i]; len(v.Alerts) > 0 {
			why[v.Topic] = "a group has an alert"
		}
	}
	for i := range r.Report.Losses {
		if loss := &r.Report.Losses[i]; loss.ClosedAt == 0 {
			why[loss.Topic] = "a group's loss can still grow or be read"
		}
	}
	return why
}

// restores returns the original limits of the topics that protect has extended.
func restores(r *engine.Result) map[string][]advice.Change {
	if r.Protection == nil {
		return nil
	}
	all := map[string][]advice.Change{}
	for topic, originals := range r.Protection.Originals() {
		all[topic] = nil
		for key, setting := range originals {
			all[topic] = append(all[topic], advice.LimitChange(string(key), setting.Value))
		}
	}
	return all
}
