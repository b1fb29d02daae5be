package query

import (
	"slices"
	"time"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict"
)

// Defaults for a query that does not set them.
const (
	// DefaultHorizon is how soon a loss must be for check to count it as a risk.
	DefaultHorizon = 24 * time.Hour
	// NoHorizon is a horizon that was not given. Check then uses DefaultHorizon, and also counts every critical verdict.
	NoHorizon time.Duration = -1
	// DefaultFactor is the multiple of the largest lag that whatif considers safe.
	DefaultFactor = 2.0
	// DefaultOutage is the outage that the status page and the report ask about. It is a long weekend.
	DefaultOutage = 3 * 24 * time.Hour
)

const noTopicMatches = "no topic matches the filters"

// Check returns what is at risk within a horizon, among the groups and topics that the filter selects.
// addsLogin is as in [answers.NewCheckStream]. On an extended topic, the report must have the forecasts of [verdict.Judged].
func Check(r *engine.Result, now model.Instant, within time.Duration, filter Filter, addsLogin bool) answers.CheckStream {
	filter = filter.In(r)
	findings := filter.Findings(r.Findings)
	horizon := within
	if within == NoHorizon {
		horizon = DefaultHorizon
	}
	c := answers.NewCheckStream(filter.snapshot(r.Snapshot), withoutExempt(r, filter.report(r.Report)), findings, model.MillisOf(horizon), addsLogin)
	if within == NoHorizon {
		c = c.CountingCritical()
	}
	c = c.WithRaises(filter.Raises(r.Raises)).WithExtensions(r.Protection.Extensions())
	verdicts := r.Verdicts
	if !filter.IsZero() {
		verdicts = keep(verdicts, func(v *verdict.Verdict) bool { return filter.Selects(v.Group, v.Topic) })
		groups := slices.CompactFunc(slices.Clone(verdicts), func(a, b verdict.Verdict) bool { return a.Group == b.Group })
		c = c.Selecting(len(groups), filter.Topics)
	}
	if r.Report == nil {
		return c.WithVerdicts(verdicts, func(int) forecast.Pair { return forecast.Pair{} }, now)
	}
	return c.WithGroupsWithoutOffsets(withoutOffsets(r, filter, model.MillisOf(horizon))).WithVerdicts(verdicts, r.Report.Pair, r.Report.At)
}

// withoutOffsets counts the remembered groups that have unread records on a selected topic. It also returns the pairs of those
// whose first deletion there is within some time.
func withoutOffsets(r *engine.Result, filter Filter, within model.Millis) (groups int, risks []advice.Risk) {
	for _, g := range r.Report.Remembered.Groups {
		hasUnread, hasLostNone := false, map[string]bool{}
		for t := range r.Readers().RememberedTopics(r.Snapshot, g) {
			if filter.Selects(g.Name, t.Name) && t.Unread(r.Snapshot) > 0 {
				hasUnread = true
				if !t.IsBelowLogStart(r.Snapshot) {
					hasLostNone[t.Name] = true
				}
			}
		}
		if hasUnread {
			groups++
		}
		if len(hasLostNone) == 0 {
			continue
		}
		for _, f := range r.ForecastRemembered(g, r.Report.At) {
			outlook, _ := r.Report.Outlook(f.Key.PartitionKey)
			deadline := f.FurtherLoss(outlook, r.Report.At).At.Or(model.Forever)
			if hasLostNone[f.Key.Topic] && f.ExpiredUnread().Or(0) > 0 && deadline <= r.Report.At.Add(within) {
				risks = append(risks, advice.Risk{Pair: f, Deadline: deadline, RateKnown: true})
			}
		}
	}
	return groups, risks
}

// Plan returns the disk space that logs need, and whether a volume fills up within a horizon.
// It covers the selected topics. rate is in bytes per second; 0 means the measured rate.
func Plan(r *engine.Result, now model.Instant, filter Filter, rate float64, changes []advice.Change, within time.Duration) answers.Plan {
	var override model.Maybe[float64]
	if rate != 0 {
		override = model.Known(rate)
	}
	need := capacity.Need{Unsure: []string{noTopicMatches}}
	if topics, isEmpty := filter.topics(r); !isEmpty {
		need = capacity.Plan(r.Snapshot, r.Report, r.Habits.Traffic, topics, override, changes, now)
	}
	need.Within = model.MillisOf(within)
	return answers.NewPlan(need, len(filter.Topics) > 0)
}
