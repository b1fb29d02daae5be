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
	// lateBy is by how many evaluations the rule's series may outlast that of a page which ends at the same time.
	lateBy int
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
	r.Series, r.Unless = mergedAlerts(r.Name, `, severity!="critical"`), r.Pages().Series
	return r.NeverPages()
}

// NeverPages returns the rule for an alert that is at most a warning. Its series lasts one evaluation longer than its verdict.
func (r relay) NeverPages() relay {
	r.lateBy++
	return r
}

// EndsWithItsReason returns the rule for an alert whose reasons contradict each other.
func (r relay) EndsWithItsReason() relay {
	r.Replacing = mergedAlerts(r.Name, `, message!=""`)
	return r
}

// InOtherGroup returns the rule for a group that does not record its series, and may see it one evaluation later.
func (r relay) InOtherGroup() relay {
	r.lateBy++
	return r
}

// hold returns how long the rule's alerts outlast their series. That is a fifth less for each evaluation by which the series
// is late, or a warning would outlast the page that inhibits it.
func (r relay) hold(scale timeScale) time.Duration {
	hold := scale.window(threshold.Hold)
	return hold - time.Duration(r.lateBy)*hold/5
}

func mergedAlerts(name, matchers string) string {
	return fmt.Sprintf("kafka_retention:alert:min{alert=%q%s}", name, matchers)
}
