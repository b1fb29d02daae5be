package alerts

import (
	"fmt"
	"time"

	"kafka-retention-exporter/model/threshold"
)

// relay is a rule for an alert that the exporter raises.
type relay struct {
	Name, Wait, Summary string
	// Series selects the alerts of the rule. Those that Unless selects replace them; it may be empty.
	Series, Unless string
	Severity       string // empty if it is that of the series
	// Replacing selects the verdicts that end an alert with another reason at once; it may be empty.
	Replacing string
	// WaitsUnlessUrgent is set if the expression holds the wait of a page, which it skips when little time is left.
	WaitsUnlessUrgent bool
	// inOtherGroup is set if the rule's group does not record its series, and may see it one evaluation later.
	inOtherGroup bool
}

func newRelay(name, wait, summary string) relay {
	return relay{Name: name, Wait: wait, Summary: summary, Series: mergedAlerts(name, "")}
}

// Pages returns the rule for the critical alerts only.
func (r relay) Pages() relay {
	r.Series, r.Severity = mergedAlerts(r.Name, `, severity="critical"`), "critical"
	r.WaitsUnlessUrgent = true
	return r
}

// Warnings returns the rule for the alerts that Pages leaves out.
func (r relay) Warnings() relay {
	r.Series = mergedAlerts(r.Name, `, severity!="critical"`)
	r.Unless = mergedAlerts(r.Name, `, severity="critical", message!=""`)
	return r
}

// EndsWithItsReason returns the rule for an alert whose reasons contradict each other.
func (r relay) EndsWithItsReason() relay {
	r.Replacing = mergedAlerts(r.Name, `, message!=""`)
	return r
}

// InOtherGroup returns the rule for a group that does not record its series.
func (r relay) InOtherGroup() relay {
	r.inOtherGroup = true
	return r
}

// hold returns how long the rule's alerts outlast their series. The series takes up to a fifth of threshold.Hold to say
// that its verdict has ended. Another group needs a fifth more, or a warning would outlast the page that inhibits it.
func (r relay) hold(scale timeScale) time.Duration {
	fifth := scale.window(threshold.Hold) / 5
	if r.inOtherGroup {
		return 3 * fifth
	}
	return 4 * fifth
}

// endedWindow returns how long the series of a page outlasts its verdict. It is a little over a fifth of threshold.Hold,
// because a range in Prometheus 3 leaves out the sample at its start.
func endedWindow(scale timeScale) time.Duration {
	fifth := scale.window(threshold.Hold) / 5
	return fifth + fifth/60
}

func mergedAlerts(name, matchers string) string {
	return fmt.Sprintf("kafka_retention:alert:min{alert=%q%s}", name, matchers)
}
