// Package full defines the full rule set, which judges the series of each pair in PromQL instead of relaying the
// exporter's verdicts. It is released, and is kept for compatibility. It gains a rule only if a loss would otherwise go
// unreported, and relays what the released metrics cannot show (relay.go).
//
// Threshold alerts implement hysteresis by looking themselves up in ALERTS. Such an alert reads either the exporter's
// metrics, or recorded series and ALERTS, never both: Thanos Ruler and vmalert can add labels to what they write, and a
// join of both kinds would match nothing. Only a join with "on", which names its labels, may mix them.
//
// records.go defines the inputs of alerts, facts.go the numbers in descriptions, and override_rules.go the lookup
// tables for overrides.
package full

import (
	"strconv"
	"strings"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

// Options are valid settings, as in alerts.Options.
type Options struct {
	alertconfig.Thresholds
	promql.Scale
	Overrides []alertconfig.Override
	Portable  bool
	// Runbook returns the URL of an alert's runbook.
	Runbook func(alert string) string
}

// with returns o with the thresholds that v sets, and no overrides.
func (o Options) with(v alertconfig.Override) Options {
	o.Thresholds, o.Overrides = o.With(v), nil
	return o
}

// matchers returns the override's label matchers. Prometheus anchors them at both ends. An
// override with a topic never matches a group-wide alert.
func matchers(v alertconfig.Override) string {
	var m []string
	if v.Group != "" {
		m = append(m, "consumergroup=~"+strconv.Quote(v.Group))
	}
	if v.Topic != "" {
		m = append(m, "topic=~"+strconv.Quote(v.Topic), `topic!=""`)
	}
	return "{" + strings.Join(m, ", ") + "}"
}

// orLower returns a regular expression for s and all lower severities.
func orLower(s alertconfig.Severity) string {
	return strings.Join([]string{string(alertconfig.Info), string(alertconfig.Warning), string(alertconfig.Critical)}[:s.Rank()], "|")
}
