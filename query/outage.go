package query

import (
	"errors"
	"maps"
	"slices"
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
	length := max(1, model.MillisOf(outage))
	return answers.NewOutagePlan(FitTopics(r, now, filter, length), length, now.Add(model.MillisOf(within)))
}

// FitTopics is PlanOutage before its conversion.
func FitTopics(r *engine.Result, now model.Instant, filter Filter, outage model.Millis) capacity.OutagePlan {
	topics, isEmpty := filter.topics(r)
	if isEmpty {
		return capacity.OutagePlan{Unsure: []string{noTopicMatches}}
	}
	return capacity.PlanOutage(capacity.OutageQuestion{
		Outage: outage, Factor: DefaultFactor, Topics: topics, Poll: r.Poll(), Unsettled: unsettledTopics(r), Restores: restores(r),
		Usage: func(topic string) readers.Topic { return r.Habits.Readers(topic, r.Snapshot, r.Report) },
	}, r.Snapshot, withoutExemptGroups(r, r.Report), now)
}

// ReadersByGroup returns each group on all its topics, under their limits without an extension. r must have a report.
func ReadersByGroup(r *engine.Result) map[string][]capacity.Reader {
	poll, originals, byGroup := r.Poll(), restores(r), map[string][]capacity.Reader{}
	for _, topic := range slices.Sorted(maps.Keys(r.Snapshot.Topics)) {
		all := capacity.ReadersOf(poll, advice.TopicOf(r.Snapshot, r.Report, topic), r.Habits.Readers(topic, r.Snapshot, r.Report))
		for _, reader := range all.Under(originals[topic]) {
			byGroup[reader.Group] = append(byGroup[reader.Group], reader)
		}
	}
	return byGroup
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
