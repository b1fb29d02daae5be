package main

import "fmt"

// These queries extend a chart into the future. "@ end()" pins each input to the end of the range
// for all steps, and last_over_time finds the newest sample before it.

// latest selects the newest sample in the range.
func latest(metric string) string {
	return fmt.Sprintf("last_over_time(%s[$__range] @ end())", metric)
}

// present is the time of the newest poll in the range.
func present() string { return maxBy(byCluster, latest(clusters.of("last_poll_timestamp_seconds"))) }

// sincePresent is the seconds from present to a chart step.
func sincePresent() string { return fmt.Sprintf("(time() - %s)", present()) }

// futureOnly drops the steps before present.
func futureOnly(expr string) string {
	return fmt.Sprintf("(%s)\nand on (kafka_cluster) (%s <= time())", expr, present())
}

// crossing is the predicted loss time, if finite and current. Requiring a sample near the newest
// poll excludes withdrawn forecasts and replaced exporters. The subquery sees that sample at most
// one step late.
func crossing() string {
	loss := onePair.of("group_loss_timestamp_seconds")
	lastSample := fmt.Sprintf("max_over_time(timestamp(%s)[$__range:$__interval] @ end())", loss)
	fresh := fmt.Sprintf("%s > on (kafka_cluster) group_left () (%s - 120 - $__interval_ms / 1000)", lastSample, present())
	return fmt.Sprintf("(%s < Inf)", minBy(byCluster, fmt.Sprintf("%s and (%s)", latest(loss), fresh)))
}

// projectedTimeLeft falls from the present time left to zero at the crossing.
func projectedTimeLeft() string { return futureOnly(crossing() + " - time() >= 0") }

// offsetRate is an offset's recent growth per second. The last step with a value is up to five
// minutes (Prometheus' lookback) after the newest sample, so the window covers about five minutes
// of data.
func offsetRate(offset string) string {
	return fmt.Sprintf("clamp_min(%s, 0)",
		maxBy(byCluster, fmt.Sprintf("last_over_time((deriv(%s[10m]) and %s)[$__range:$__interval] @ end())", offset, offset)))
}

// extrapolate projects an offset the given seconds past present.
func extrapolate(offset, seconds string) string {
	return fmt.Sprintf("%s + %s * %s", maxBy(byCluster, latest(offset)), offsetRate(offset), seconds)
}

// projectedCommit extends the committed offset, up to the crossing if there is one.
func projectedCommit() string {
	return lines(futureOnly(extrapolate(onePair.of("group_committed_offset"), sincePresent())),
		fmt.Sprintf("unless on (kafka_cluster) (%s < time())", crossing()))
}

// projectedEnd extends the high watermark.
func projectedEnd() string {
	return futureOnly(extrapolate(onePartition.of("partition_end_offset"), sincePresent()))
}

// projectedLogStart is a straight line from the log start to the crossing. Only its ends are a
// forecast: the log start moves by whole segments.
func projectedLogStart() string {
	start := maxBy(byCluster, latest(onePartition.of("partition_log_start_offset")))
	remaining := fmt.Sprintf("(%s - %s)", crossing(), present())
	lost := extrapolate(onePair.of("group_committed_offset"), remaining)
	return lines(futureOnly(fmt.Sprintf("%s + (%s - %s) * %s / (%s > 0)", start, lost, start, sincePresent(), remaining)),
		fmt.Sprintf("and on (kafka_cluster) (%s >= time())", crossing()))
}
