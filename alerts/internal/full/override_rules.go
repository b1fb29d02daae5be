package full

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

// Overrides become lookup tables: recorded series, one per group and topic, that alerts join. The
// tables also hold the defaults, so a new group cannot alert before its override is known.
const (
	seenTable     = "group_topic:kafka_retention_seen:group"
	knownTable    = "group_topic:kafka_retention_known:group"
	entryTable    = "group_topic:kafka_retention_override:info"
	ownerTable    = "group_topic:kafka_retention_owner:info"
	severityTable = "group_topic:kafka_retention_max_severity:info"
)

// pairLabels are the labels of alert inputs that the tables lack.
const pairLabels = "partition, status, reason, risk, message"

// overridable is a threshold that overrides can change.
type overridable struct {
	table string
	value func(Options) string
}

func warnThreshold() overridable {
	return overridable{"group_topic:kafka_retention_warn_seconds:max", func(o Options) string { return promql.Seconds(o.Scaled(o.Warn)) }}
}

func pageThreshold() overridable {
	return overridable{"group_topic:kafka_retention_page_seconds:max", func(o Options) string { return promql.Seconds(o.Scaled(o.Page)) }}
}

func usedThreshold() overridable {
	return overridable{"group_topic:kafka_retention_warn_used_ratio:max", func(o Options) string { return promql.Number(o.Used) }}
}

// limit returns the right side of a comparison with t: a constant, unless an override changes it.
func (o Options) limit(t overridable) string {
	if !o.changes(t) {
		return t.value(o)
	}
	return "ignoring (" + pairLabels + ") group_left () " + t.table
}

func (o Options) changes(t overridable) bool {
	return slices.ContainsFunc(o.Overrides, func(v alertconfig.Override) bool { return t.value(o.with(v)) != t.value(o) })
}

func (o Options) lowers(s alertconfig.Severity) bool {
	return slices.ContainsFunc(o.Overrides, func(v alertconfig.Override) bool { return s.AtMost(v.Severity) != s }) ||
		s != alertconfig.Info && len(o.notRequired()) > 0
}

// notRequired returns, for each entry with required: false, the groups and topics for which it decides.
func (o Options) notRequired() (exprs []string) {
	var required []string
	for _, v := range o.Overrides {
		switch {
		case v.Required == nil:
		case *v.Required:
			required = append(required, " unless "+knownTable+matchers(v))
		default:
			exprs = append(exprs, "("+knownTable+matchers(v)+strings.Join(required, "")+")")
		}
	}
	return exprs
}

func (o Options) hasOwners() bool {
	return slices.ContainsFunc(o.Overrides, func(v alertconfig.Override) bool { return v.Owner != "" })
}

// overrideRecords returns the tables that rules need.
func (o Options) overrideRecords(rules []rule) []ruleEntry {
	var inputs, matches []string
	for _, r := range rules {
		for _, input := range []string{r.input, r.verdictInput, r.relay} {
			if input != "" && !slices.Contains(inputs, input) {
				inputs = append(inputs, input)
			}
		}
	}
	for i, v := range o.Overrides {
		if v.HidesLaterEntries() {
			matches = append(matches, fmt.Sprintf("%d * %s%s", i+1, knownTable, matchers(v)))
		}
	}
	records := []ruleEntry{
		record(seenTable, "Every group and topic that can alert.", "group without ("+pairLabels+") "+firstOf(inputs)),
		record(knownTable, "The same, through failed scrapes.", o.last(seenTable, lookback)),
		record(entryTable, "The label entry is the number of the first matching override, or 0.",
			`count_values without () ("entry", `+firstOf(append(matches, "0 * "+knownTable))+")"),
	}
	for _, t := range []overridable{warnThreshold(), pageThreshold(), usedThreshold()} {
		if o.changes(t) {
			records = append(records, o.table(t.table, func(v alertconfig.Override) string { return t.value(o.with(v)) },
				func(entries, value string) string { return entries + " * " + value }))
		}
	}
	if o.hasOwners() {
		records = append(records, o.table(ownerTable, func(v alertconfig.Override) string { return v.Owner }, labelSetter("owner")))
	}
	if o.lowers(alertconfig.Critical) {
		withSeverity := labelSetter("severity")
		table := o.table(severityTable, func(v alertconfig.Override) string { return string(alertconfig.Critical.AtMost(v.Severity)) }, withSeverity)
		if exprs := o.notRequired(); len(exprs) > 0 {
			table.Expr = withSeverity(firstOf(exprs), string(alertconfig.Info)) + "\nor ignoring (severity) " + table.Expr
		}
		records = append(records, table)
	}
	return records
}

// table records one setting, with one row for each distinct value.
func (o Options) table(name string, setting func(alertconfig.Override) string, row func(entries, value string) string) ruleEntry {
	var values, rows []string
	entries := map[string][]string{}
	for i, v := range slices.Concat([]alertconfig.Override{{}}, o.Overrides) {
		value := setting(v)
		if entries[value] == nil {
			values = append(values, value)
		}
		entries[value] = append(entries[value], strconv.Itoa(i))
	}
	for _, value := range values {
		rows = append(rows, row(entryTable+`{entry=~"`+strings.Join(entries[value], "|")+`"}`, value))
	}
	return record(name, "", "max without (entry) "+firstOf(rows))
}

// labelSetter returns a function that sets label on an expression, unless the value is empty.
func labelSetter(label string) func(expr, value string) string {
	return func(expr, value string) string {
		if value == "" {
			return expr
		}
		return fmt.Sprintf(`label_replace(%s, %q, %q, "", "")`, expr, label, strings.ReplaceAll(value, "$", "$$"))
	}
}

// firstOf takes each series from the first expression that has it.
func firstOf(exprs []string) string { return block(strings.Join(exprs, "\nor ")) }

// severityVaries reports whether the alert takes its severity from severityTable. An escalating
// rule does not: lowered, it would duplicate the warning, whose horizon is longer.
func (t exprContext) severityVaries() bool { return !t.escalates && t.lowers(t.severity) }

// withOverriddenLabels adds the owner and severity from the tables to expr.
func (t exprContext) withOverriddenLabels(expr string) string {
	const ignoring = "ignoring (" + pairLabels + ", owner, severity) "
	// After a restart with other overrides, old rows linger for minutes. topk keeps the join valid.
	join := func(label, table string) string {
		return "\n* " + ignoring + "group_left (" + label + ") topk without (owner, severity) (1, " + table + ")"
	}
	joins := ""
	if t.hasOwners() {
		joins = join("owner", ownerTable)
	}
	switch {
	case !t.lowers(t.severity):
	case t.escalates:
		joins += "\nand " + ignoring + severityTable + `{severity="critical"}`
	case t.severity == alertconfig.Critical:
		joins += join("severity", severityTable)
	default:
		joins += join("severity", `label_replace(topk without (severity) (1, `+severityTable+`), "severity", "warning", "severity", "critical")`)
	}
	if joins == "" {
		return expr
	}
	return block(expr) + joins
}

// labels returns the labels of the alerting rule. An owner that is a template is expanded here,
// because recording rules expand none.
func (t exprContext) labels() map[string]string {
	labels := map[string]string{"severity": string(t.severity)}
	if t.severityVaries() {
		labels["severity"] = "{{ $labels.severity }}"
	}
	var cases []string
	for _, v := range t.Overrides {
		if strings.Contains(v.Owner, "{{") {
			cases = append(cases, fmt.Sprintf("if eq $labels.owner %q }}%s{{ else ", v.Owner, v.Owner))
		}
	}
	if len(cases) > 0 {
		slices.Sort(cases)
		labels["owner"] = "{{ " + strings.Join(slices.Compact(cases), "") + `}}{{ or $labels.owner "" }}{{ end }}`
	}
	return labels
}
