package main

import "fmt"

// These queries give each group and topic a score, which is higher the sooner it needs a person.

// never is later than any deadline and larger than any lag, in seconds.
const never = "1e10"

// score orders by a rank of 0 or more, and then by deadline. It is above any lag.
func score(rank, deadline string) string {
	return fmt.Sprintf("(((%[1]s) + 2) * %[3]s - (%[2]s < %[3]s) or ((%[1]s) + 1) * %[3]s)", rank, deadline, never)
}

// notInUse selects the groups that are not expected to read a topic. at is a modifier for its selectors.
func notInUse(at string) string {
	retired := clusters.where(`cause=~"abandoned|left"`).of("verdict_info") + at
	paging := clusters.of("verdict_severity") + at + " == 3"
	return fmt.Sprintf("(%s unless on (%s) %s or %s)", retired, byGroupAndTopic, paging, notRequired()+at)
}

// tableOrder is that of the status page, where a deadline within the page threshold ranks as a warning.
func (s scope) tableOrder() string {
	severity, deadline := s.worst("verdict_severity"), s.deadline()
	threshold := fmt.Sprintf("scalar(max(%s))", clusters.where(`severity="critical"`).of("verdict_threshold_seconds"))
	rank := fmt.Sprintf("%s or 2 * (%s < bool time() + %s)", severity, finite(deadline), threshold)
	inUse := fmt.Sprintf("(%s or %s or 0 * %s) unless on (%s) %s",
		score(rank, deadline), s.worst("group_lag_seconds"), s.rows(), byGroupAndTopic, notInUse(""))
	return fmt.Sprintf("%s or 0 * %s - 1", inUse, s.rows())
}

// maxSeries limits the groups in one chart, so that its legend fits.
const maxSeries = 4

// charted selects the groups that have an alert at the end of the range, and then those whose lag was largest in it.
func charted() string {
	const atEnd = " @ end()"
	alerting := score(maxBy(byGroupAndTopic, pairs.of("verdict_severity")+atEnd), minBy(byGroupAndTopic, pairs.of("verdict_deadline_timestamp_seconds")+atEnd))
	peak := maxBy(byGroupAndTopic, "max_over_time("+pairs.of("group_lag_seconds")+"[$__range]"+atEnd+")")
	others := "0 * " + maxBy(byGroupAndTopic, pairs.of("group_lag_records")+atEnd)
	return fmt.Sprintf("topk(%d, (%s or %s or %s) and on (%s) %s unless on (%[5]s) %[7]s)",
		maxSeries, alerting, peak, others, byGroupAndTopic, ofOwners(inRange), notInUse(atEnd))
}

func inRange(selector string) string { return "present_over_time(" + selector + "[$__range] @ end())" }
