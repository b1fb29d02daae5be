package full

import (
	"strings"
	"time"

	"kafka-retention-exporter/alerts/internal/promql"
)

// anyReplica is the right side of "and" or "unless". It matches like merged, without the cost of aggregating.
func anyReplica(expr string, labels ...string) string {
	return "ignoring (" + strings.Join(append([]string{promql.Replica}, labels...), ", ") + ") (" + expr + ")"
}

// last selects the latest sample within d, even of a series that has disappeared.
func (o Options) last(series string, d time.Duration) string {
	return "last_over_time(" + series + "[" + promql.Duration(o.Window(d)) + "])"
}

// secondsUntil returns the time until the earliest timestamp of any replica, or 0 if it has passed.
func secondsUntil(timestamp string) string {
	return "clamp_min(" + promql.Merged("min", timestamp) + " - time(), 0)"
}

func unless(exprs ...string) string { return "\n  unless " + strings.Join(exprs, "\n  unless ") }

func anyOf(exprs ...string) string { return strings.Join(exprs, "\nor\n") }

// block puts expr in parentheses, on indented lines.
func block(expr string) string { return "(\n  " + strings.ReplaceAll(expr, "\n", "\n  ") + "\n)" }
