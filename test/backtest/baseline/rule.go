package baseline

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// Rule is one baseline.
type Rule struct {
	Name  string
	Means string // A description of the rule for the report.
	// Estimates is false for rules that only page.
	Estimates bool
	// Frozen is set if the estimate assumes that the group stops now.
	Frozen bool
	// Promises is set if the estimate is also scored as a floor, a lower bound on the deletion time.
	Promises bool

	start func(Terms) Judge
}

// Terms are the topic settings that a rule is configured with.
type Terms struct {
	Retention model.Millis              // The episode's retention R. Windows and the horizon are fractions of it.
	TimeLimit model.Maybe[model.Millis] // The topic's retention.ms; unknown if that is unlimited.
}

// TermsOf returns the settings at the start of an episode. Rules do not follow later changes.
func TermsOf(t track.Track) Terms {
	terms := Terms{Retention: t.Retention}
	if limit, ok := t.Settings.TimeLimit(); ok {
		terms.TimeLimit = model.Known(limit)
	}
	return terms
}

// Horizon returns how long before a loss a rule should page.
func (t Terms) Horizon() model.Millis { return t.Retention / 6 }

// Answer is a rule's output at one poll. Loss is unknown without an estimate, and Forever if no
// loss is expected.
type Answer struct {
	Loss model.Maybe[model.Instant]
	Page bool
}

// Judge evaluates a rule on successive polls of one pair.
type Judge func(track.Seen) Answer

// Start returns a Judge for one episode. At a poll without a committed offset, the Judge gives an empty Answer.
func (r Rule) Start(t Terms) Judge {
	evaluate := r.start(t)
	return func(s track.Seen) Answer {
		if s.Committed < 0 {
			return Answer{}
		}
		return evaluate(s)
	}
}

// Rules returns all baselines.
func Rules() []Rule {
	return []Rule{
		{
			Name: "headroom / rate", Estimates: true, start: estimate(headroom),
			Means: "committed offset minus log start, divided by how fast that shrank over R/96",
		},
		{
			Name: "predict_linear[R/24]", Estimates: true, start: estimate(predictLinear(24)),
			Means: "Prometheus' least squares line through committed offset minus log start, over R/24",
		},
		{
			Name: "predict_linear[R/4]", Estimates: true, start: estimate(predictLinear(4)),
			Means: "the same over R/4",
		},
		{
			Name: "60-point table", Estimates: true, Frozen: true, start: estimate(lagTable),
			Means: "R minus the time lag from a table of the last 60 polls of the log end, extended by a line",
		},
		{
			Name: "two-anchor line", Estimates: true, Frozen: true, start: estimate(twoAnchors),
			Means: "R minus the time lag from one line between the two ends of the log",
		},
		{
			Name: "age > 0.8 R and growing", start: ageGrows,
			Means: "page when the next unread record is older than 0.8 R and older than it was R/96 ago",
		},
		{
			Name: "lag ratio > 80 %", start: lagRatio,
			Means: "page when more than 80 % of the log's offsets are unread",
		},
		{
			Name: "R - age", Estimates: true, Frozen: true, Promises: true, start: estimate(ageLimit),
			Means: "R minus the age of the next unread record",
		},
		{
			Name: "(R - age) / slope", Estimates: true, start: estimate(ageTrend),
			Means: "the same, divided by how fast that age grew over R/24 (least squares)",
		},
		{
			Name: "Burrow status", start: burrow,
			Means: "page when Burrow's rules call the last ten commits stopped or always behind",
		},
	}
}

// estimator returns the loss time at a poll.
type estimator func(track.Seen) model.Maybe[model.Instant]

// estimate turns an estimator into a rule that pages while the estimated loss is less than [Terms.Horizon] away.
func estimate(begin func(Terms) estimator) func(Terms) Judge {
	return func(t Terms) Judge {
		loss := begin(t)
		return func(s track.Seen) Answer {
			at := loss(s)
			instant, ok := at.Get()
			return Answer{Loss: at, Page: ok && instant.Sub(s.At) < t.Horizon()}
		}
	}
}

func unknown() model.Maybe[model.Instant] { return model.Maybe[model.Instant]{} }

// after returns at plus left milliseconds, clamped to [at, Forever].
func after(at model.Instant, left float64) model.Maybe[model.Instant] {
	const far = 1e15 // This is 30,000 years. A slope near 0 gives longer times, which could overflow.
	if left >= far {
		return model.Known(model.Forever)
	}
	return model.Known(at.Add(model.Millis(max(left, 0))))
}
