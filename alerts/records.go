package alerts

import "time"

// Names of recorded series. A pair is a group on a partition, or on a topic where the exporter
// runs with granularity topic. Replicas of the exporter are merged in all of them.
const (
	topicRetention = "topic:kafka_retention_topic_retention_seconds:min"
	pairLost       = "pair:kafka_retention_group_lost:max"
	pairLostCount  = "pair:kafka_retention_group_lost_records:max"
	pairLeft       = "pair:kafka_retention_group_time_to_loss_seconds:min"
	pairLeftLatest = "pair:kafka_retention_group_time_to_latest_loss_seconds:min"
	pairLeftIdle   = "pair:kafka_retention_group_stopped_time_to_loss_seconds:min"
	pairBatch      = "pair:kafka_retention_group_batch:max"
	pairLeftTopic  = "pair:kafka_retention_group_unsubscribed:max"
	pairRetired    = "pair:kafka_retention_group_retired:max"
	pairUnconsumed = "pair:kafka_retention_group_unconsumed_time_to_loss_seconds:min"
	pairMissing    = "pair:kafka_retention_forecast_missing:max"
	partLifetime   = "partition:kafka_retention_partition_effective_retention_seconds:max"
	pairUsed       = "pair:kafka_retention_group_retention_used_ratio:max"
)

// replica are the labels by which copies of the exporter differ, and a pod from the one it replaces; also as Kubernetes' own
// labels of pods are called where they are mapped onto targets.
const replica = "instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, " +
	"statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart"

// memory is how long a value is good after its series is gone. Scrapes fail, and a group is not
// out of danger because nobody looks.
const memory = 15 * time.Minute

// pairRecords are in the section of the alerts that use them: a section is evaluated in order,
// so its alerts see what was recorded at the same instant.
func pairRecords() []record {
	return []record{
		{topicRetention, func(o Options) string {
			return remembered(o, "min", "kafka_retention_topic_retention_seconds")
		}},
		{partLifetime, func(o Options) string {
			return remembered(o, "max", "kafka_retention_partition_effective_retention_seconds")
		}},
		// Bridges a restart of the group for an exporter that has not seen it leave the topic.
		{pairLeftTopic, func(o Options) string {
			return remembered(o, "max", "kafka_retention_group_unsubscribed") + "\n" +
				`  unless max without (` + replica + `, state) (kafka_retention_group_state{state!~"empty|lost"})`
		}},
		{pairRetired, func(o Options) string { return retired(o) + "\nor\n" + pairLeftTopic }},
		// A replica that is cut off from Kafka says of what was lost that it is, for ever.
		{pairLost, func(Options) string {
			state := func(which string) string {
				return "max without (" + replica + ", state) (kafka_retention_group_state{state" + which + `"lost"})`
			}
			return state("=") + "\n  unless " + state("!=")
		}},
		{pairLostCount, func(Options) string {
			return "max without (" + replica + ") (kafka_retention_group_lost_records_total)\n  unless " + pairLeftTopic
		}},
		{pairLeft, func(o Options) string { return leftUntil(o, "kafka_retention_group_loss_timestamp_seconds") }},
		{pairLeftLatest, func(o Options) string { return leftUntil(o, "kafka_retention_group_loss_latest_timestamp_seconds") }},
		// The runway counts for groups that stand still in front of unread records.
		{pairLeftIdle, func(o Options) string {
			return leftUntil(o, "kafka_retention_group_stopped_loss_timestamp_seconds") + "\n" +
				`  and max without (` + replica + `, state) (kafka_retention_group_state{state=~"stalled|empty"})` + "\n" +
				"  and max without (" + replica + ") (kafka_retention_group_lag_records) > 0"
		}},
		// One that will lose something is not on time. A state of another name takes the place of this one; only where there is none is it remembered.
		{pairBatch, func(o Options) string {
			state := func(series string) string { return "max without (" + replica + ", state) (" + series + ")" }
			const batch = `kafka_retention_group_state{state="batch"}`
			return state(batch) + "\n  unless min without (" + replica + ") (kafka_retention_group_loss_timestamp_seconds) < Inf\nor\n" + state("last_over_time("+batch+"["+promDuration(o.window(memory))+"])") +
				"\n  unless " + state("kafka_retention_group_state")
		}},
		// What was lost has used all of it, also where nothing is left to read and to warn of.
		{pairUsed, func(o Options) string {
			return "(\n" + indent(remembered(o, "max", "kafka_retention_group_retention_used_ratio")) + "\n)\nunless " + pairRetired +
				"\nunless max without (" + replica + ") (last_over_time(kafka_retention_group_lag_records[" + promDuration(o.window(memory)) + "])) == 0"
		}},
	}
}

// leftUntil is the time to an instant of a pair, 0 when overdue. A lost pair has none: what
// is lost is not predicted as well, nor is what the group has left. A scrape that fails now and then does not make it
// go away, since an alert would begin anew to wait.
func leftUntil(o Options, instant string) string {
	missed := "last_over_time(" + instant + "[" + promDuration(o.window(2*time.Minute)) + "])"
	fresh := "(" + instant + " or " + missed + `) unless ignoring (state) kafka_retention_group_state{state="lost"}`
	return "clamp_min(min without (" + replica + ") (" + fresh + ") - time(), 0)\n  unless " + pairLost + "\n  unless " + pairRetired
}

// remembered merges replicas, and takes the last value where all of them have none.
func remembered(o Options, merge, metric string) string {
	over := merge + " without (" + replica + ") ("
	return over + metric + ")\nor\n" + over + "last_over_time(" + metric + "[" + promDuration(o.window(memory)) + "]))"
}
