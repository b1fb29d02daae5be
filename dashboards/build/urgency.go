package main

import (
	"fmt"
	"strings"
)

// These queries give each group and topic a score, which is higher the sooner it needs a person.

// never is later than any deadline and larger than any lag, in seconds.
const never = "1e10"

// score orders by a rank of 0 or more, and then by deadline. It is above any lag.
func score(rank, deadline string) string {
	return fmt.Sprintf("(((%[1]s) + 2) * %[3]s - (%[2]s < %[3]s) or ((%[1]s) + 1) * %[3]s)", rank, deadline, never)
}

// notInUse selects the groups that are not expected to read a topic.
func notInUse() string {
	retired := clusters.where(`cause=~"abandoned|left"`).of("verdict_info")
	paging := clusters.of("verdict_severity") + " == 3"
	return fmt.Sprintf("(%s unless on (%s) %s or %s)", retired, byGroupAndTopic, paging, notRequired())
}

// tableOrder is that of the status page, where a deadline within the page threshold ranks as a warning.
func (s scope) tableOrder() string {
	severity, deadline := s.worst("verdict_severity"), s.deadline()
	// In a chart, time() would be that of each step, so the order would change along the range.
	pagesBefore := fmt.Sprintf("scalar(max(%s) + max(%s))",
		clusters.of("last_poll_timestamp_seconds"), clusters.where(`severity="critical"`).of("verdict_threshold_seconds"))
	rank := fmt.Sprintf("%s or 2 * (%s < bool %s)", severity, finite(deadline), pagesBefore)
	inUse := fmt.Sprintf("(%s or %s or 0 * %s) unless on (%s) %s",
		score(rank, deadline), s.worst("group_lag_seconds"), s.rows(), byGroupAndTopic, notInUse())
	return fmt.Sprintf("%s or 0 * %s - 1", inUse, s.rows())
}

// maxSeries limits the lines in one chart.
const maxSeries = 10

// firstRows selects the first rows of the overview's table. It leaves out the groups that are not expected to read, which
// come last, because their lag would flatten the other lines.
func firstRows() string {
	return atEnd(fmt.Sprintf("topk(%d, (%s) >= 0)", maxSeries, owned(pairs.tableOrder())))
}

// atEnd evaluates each selector of an expression at the end of the dashboard's range. None of them may have a range.
func atEnd(expr string) string { return strings.ReplaceAll(expr, "}", "} @ end()") }

// overRange applies a function such as avg_over_time to the dashboard's whole range.
func overRange(function, selector string) string {
	return fmt.Sprintf("%s(%s[$__range] @ end())", function, selector)
}
