package main

import "fmt"

// These queries summarize many groups in one number. They follow the exporter's verdicts, because no series of a pair
// says whether its group must read, or that a risk other than retention comes first.

const day = 24 * 3600

// alerts selects the alerts about lag and losses. Only a group that must read the topic has them.
func alerts() string {
	return pairs.where(`alert=~"RecordsLost|LossPredicted|HalfUsed"`).of("verdict_alert")
}

func lossAlerts() string { return pairs.where(`alert="RecordsLost"`).of("verdict_alert") }

// alerting keeps the series of the groups and topics that have an alert.
func alerting(series string) string {
	return fmt.Sprintf("(%s) and on (%s) %s", series, byGroupAndTopic, alerts())
}

func belowLogStart() string { return pairs.where(`state="lost"`).of("group_state") }

func overHalf() string { return pairs.of("group_retention_used_ratio") + " > 0.5" }

// mustRead is inUse without the groups that are far behind and yet have no alert, such as those with "required: false".
// Below half of the retention, the metrics do not tell such a group from any other.
func mustRead(series string) string {
	return fmt.Sprintf("%s unless on (%s) ((%s or %s) unless on (%[2]s) %[5]s)", inUse(series), byGroupAndTopic, overHalf(), belowLogStart(), alerts())
}

// withDeadlines adds the deadlines of the verdicts to the loss times of pairs. Each gets a partition of its own, because
// "or" would drop one that has the same labels as a loss time.
func withDeadlines(lossTimes string) string {
	deadlines := alerting(pairs.of("verdict_deadline_timestamp_seconds"))
	return fmt.Sprintf(`(%s) or label_replace(%s, "partition", "all", "", "")`, lossTimes, deadlines)
}

// untilNextLoss is the time left for each group and topic. The loss time of a pair below the log start is in the past, so
// only its verdict says when it loses more.
func untilNextLoss() string {
	ahead := fmt.Sprintf("%s unless on (%s) %s", mustRead(pairs.of("group_loss_timestamp_seconds")), byPair, belowLogStart())
	return timeUntil(minBy(byGroupAndTopic, withDeadlines(ahead)))
}

// countGroups counts each group once for each topic.
func countGroups(series string) string {
	return fmt.Sprintf("count(%s)", maxBy(byGroupAndTopic, series))
}

// lostInStep is the exact growth of each pair's counter over one step. increase would extrapolate it, and would not
// follow the counter to a new pod. After a gap of up to six hours, the counter is compared with its last sample.
func lostInStep() string {
	counter := pairs.of("group_lost_records_total")
	// Each selector is filtered at once, so that Prometheus holds the samples of all pairs for only one of them.
	merged := func(series string) string { return maxBy(byPair, alertedInRange(series)) }
	before := merged(counter + " offset $__interval")
	beforeGap := merged(fmt.Sprintf("last_over_time(%s[6h] offset $__interval)", counter))
	return fmt.Sprintf("clamp_min(%s - (%s or %s), 0)", merged(counter), before, beforeGap)
}

// alertedInRange keeps the series of the groups and topics that had an alert at some time in the range.
func alertedInRange(series string) string {
	return fmt.Sprintf("(%s) and on (%s) present_over_time(%s[$__range] @ end())", series, byGroupAndTopic, alerts())
}

// unwatched selects the clusters that had an exporter in the last day, and now have none that reaches Kafka.
func unwatched(s scope) string {
	return fmt.Sprintf("present_over_time(%s[1d]) unless on (job, kafka_cluster) %[1]s == 1", s.of("up"))
}

// unknowns selects whatever could hide a loss of the selected groups.
func unknowns() string {
	return fmt.Sprintf("(%s) or %s", unwatched(clusters), pairs.of("forecast_missing"))
}

// unlessAny drops good news while the query gaps has a result.
func unlessAny(news, gaps string) string { return fmt.Sprintf("((%s) unless on () (%s))", news, gaps) }

// orZero is 0 where a count finds nothing, but only while an exporter reports and the query gaps has no result.
func orZero(count string, s scope, gaps string) string {
	return fmt.Sprintf("(%s) > 0 or %s", count, unlessAny(fmt.Sprintf("0 * max(%s)", s.of("up")), gaps))
}
