package main

import "fmt"

// These queries sum up many groups. They follow the exporter's verdicts.

// lossAlerts selects the alerts about lag and losses. Only a group that must read the topic has them.
func lossAlerts(s scope) string {
	return s.where(`alert=~"RecordsLost|LossPredicted|HalfUsed"`).of("verdict_alert")
}

// lostInStep is the exact growth of the loss counters over one step. increase would extrapolate it, and would not
// follow a counter to a new pod. After a gap of up to six hours, a counter is compared with its last sample.
func lostInStep() string {
	counter := pairs.of("group_lost_records_total")
	before := maxBy(byPair, counter+" offset $__interval")
	beforeGap := maxBy(byPair, "last_over_time("+counter+"[6h] offset $__interval)")
	growth := sumBy(byGroupAndTopic, fmt.Sprintf("clamp_min(%s - (%s or %s), 0)", maxBy(byPair, counter+" > 0"), before, beforeGap))
	return fmt.Sprintf("%s and on (%s) %s and on (%s) %s", growth,
		byGroupAndTopic, overRange("present_over_time", ownPairs.of("verdict_severity")),
		byGroup, overRange("present_over_time", lossAlerts(ownPairs.orSeveral())))
}

// unwatched selects the clusters that had an exporter in the last day, and now have none that reaches Kafka.
func unwatched(s scope) string {
	return fmt.Sprintf("present_over_time(%s[1d]) unless on (job, kafka_cluster) %[1]s == 1", s.of("up"))
}

// notJudged selects the groups that may have unread records and lack a forecast, even if no alert says so yet.
func notJudged() string { return pairs.of("forecast_missing") }

func notRequired() string { return clusters.where(`required="false"`).of("group_info") }

// unlessAny drops good news while the query gaps has a result.
func unlessAny(news, gaps string) string { return fmt.Sprintf("((%s) unless on () (%s))", news, gaps) }

// orZero is 0 where a count finds nothing, but only while an exporter reports and the query gaps has no result.
func orZero(count string, s scope, gaps string) string {
	return fmt.Sprintf("(%s) > 0 or %s", count, unlessAny(fmt.Sprintf("0 * max(%s)", s.of("up")), gaps))
}
