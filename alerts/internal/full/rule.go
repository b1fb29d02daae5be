package full

import (
	"cmp"
	"time"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
)

// rule defines an alert independently of thresholds. Durations are unscaled.
type rule struct {
	alert    string
	severity alertconfig.Severity
	// escalates marks the critical rule of an alert that also has a warning rule.
	escalates bool

	input string                   // the recorded series that gives the alert its labels and value, if any
	expr  func(exprContext) string // the alert condition
	// nearInput, if set, records the part of input that is within any horizon.
	nearInput string
	// verdictInput, if set, is a second input: the time left until a deadline that only the exporter knows.
	verdictInput string
	// relay, if set, raises the alert whatever expr says, which may then be nil.
	relay string
	// groupIsOptional marks a relay that has series without a group. Overrides do not apply to those.
	groupIsOptional bool
	// countsPartitions marks an alert that drops the partition label of its input.
	countsPartitions bool
	// inputLooksBack marks an input that outlasts failed scrapes by itself.
	inputLooksBack bool

	wait             time.Duration // for
	keepFiring       time.Duration // keep_firing_for
	waitSpansScrapes bool          // keep wait at minWindow or more at any scale

	summary     string
	description string // runs no template query
	detailed    string // optional; runs one query, and replaces description unless Options.Portable is set
}

// exprContext holds the inputs for building one alert's expression. It has overrides only if they
// apply to the alert.
type exprContext struct {
	Options
	rule
}

// expression returns the whole expression of the alerting rule.
func (t exprContext) expression() string {
	var own string
	if t.expr != nil {
		own = t.expr(t)
	}
	if t.Portable && t.input != "" && !t.inputLooksBack {
		own = anyOf(own, t.whileInputIsAbsent())
	}
	if t.relay == "" {
		return t.withOverriddenLabels(own)
	}
	if !t.groupIsOptional || len(t.Overrides) == 0 {
		return messageToName(t.withOverriddenLabels(t.withRelay(own)))
	}
	grouped, others := t, t
	grouped.relay += `{consumergroup!=""}`
	others.relay += `{consumergroup=""}`
	return messageToName(anyOf(
		grouped.withOverriddenLabels(grouped.withRelay("")), labelSetter("severity")(block(others.withRelay("")), string(t.severity))))
}

// andActive restricts an expression to instances that were pending or firing at the previous
// evaluation. matchers is empty or starts with a comma.
func (t exprContext) andActive(matchers string) string {
	return andIgnoringAlertLabels + t.series(matchers)
}

// andFiredWithin restricts an expression to instances that fired in the last d.
func (t exprContext) andFiredWithin(d time.Duration) string {
	return andIgnoringAlertLabels + t.last(t.series(firing), d)
}

const (
	alertLabels            = "alertname, alertstate, alertgroup, severity, owner" // vmalert adds alertgroup
	andIgnoringAlertLabels = "\n  and ignoring (" + alertLabels + ") "
)

// firing excludes pending alerts.
const firing = `, alertstate="firing"`

// series selects the rule's own alerts.
func (t exprContext) series(matchers string) string {
	severity := `severity="` + string(t.severity) + `"`
	if t.severityVaries() {
		severity = `severity=~"` + orLower(t.severity) + `"`
	}
	return `ALERTS{alertname="` + t.alert + `", ` + severity + matchers + `}`
}

// Hysteresis: an alert resolves only after clearing its threshold by these factors.
const (
	horizonMargin = " * 1.3"
	usedMargin    = " * 0.9"
)

// horizon returns the right side of a comparison with the time at which the rule's severity
// applies, and the fraction of the retention that caps it.
func (t exprContext) horizon() (limit, fraction string) {
	if t.severity == alertconfig.Critical {
		return t.limit(pageThreshold()), " / " + promql.Number(threshold.PageDivisor)
	}
	return t.limit(warnThreshold()), " / " + promql.Number(threshold.WarnDivisor)
}

// withinHorizon matches while the input, in seconds, is below both the horizon and its fraction of
// the retention by time or size. If the retention is unknown or infinite, only the horizon applies.
// A firing alert gets horizonMargin.
func (t exprContext) withinHorizon() string {
	limit, fraction := t.horizon()
	input := cmp.Or(t.nearInput, t.input)
	inside := func(margin string) string {
		return input + " < " + limit + margin + unless(
			input+" >= ignoring (consumergroup, partition, status) group_left () "+topicRetention+margin+fraction,
			input+" >= ignoring (consumergroup, status) group_left () "+partitionRetention+margin+fraction)
	}
	return anyOf(inside(""), inside(horizonMargin)+t.andActive(firing))
}

// below is like withinHorizon, for series without a topic.
func (t exprContext) below(limit string) string {
	inside := t.input + " < " + limit
	return anyOf(inside, inside+horizonMargin+t.andActive(firing))
}

// whileInputIsAbsent keeps an alert firing through failed scrapes without keep_firing_for.
func (t exprContext) whileInputIsAbsent() string {
	absent := t.last(t.input, t.keepFiring) + unless(t.input)
	if t.countsPartitions {
		absent = countPartitions(absent)
	}
	return absent + t.andActive(firing)
}

func countPartitions(expr string) string { return "count without (partition) " + block(expr) }
