package full

import "kafka-retention-exporter/alerts/internal/promql"

// Alert descriptions are Prometheus templates built from these fragments. Variables such as $age
// are facts; see factRecords.

// groupName replaces control characters, which Kafka allows in the name of a group.
const groupName = `{{ reReplaceAll "[[:cntrl:]]" "?" $labels.consumergroup }}`

// Parts of suggested commands.
const (
	groupsTool  = `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP"`
	groupOption = ` --group '{{ reReplaceAll "'" "'\\''" $labels.consumergroup }}'`
	addConfig   = `kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config `
)

const clusterText = "{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }}"

// pairText names the pair. There is no partition with --metrics.granularity=topic.
const pairText = "Group " + groupName + " on topic {{ $labels.topic }}" +
	"{{ with $labels.partition }}, partition {{ . }}{{ end }}" + clusterText

// lossFacts fetches the facts for pairRuleText, unreadText and buyTime, and any further ones.
func lossFacts(names []string, exprs ...string) string {
	return fetchFacts(
		append([]string{"unread", "age", "ageNew", "size", "sizeNew", "sizeLead", "ageWas", "sizeWas", "differ", "epoch"}, names...),
		append([]string{topicFacts + ofTopic, pairFacts + ofPair, lagMetric + ofPair}, exprs...)...)
}

// forecastFacts is lossFacts plus the fact for deletionText.
func forecastFacts() string {
	return lossFacts([]string{"staleFor"}, labelSetter("fact")("time() - "+staleMetric+ofPair, "staleFor"))
}

// staleText qualifies a forecast from stale external offsets.
const staleText = `{{ with $staleFor }} Its offsets are {{ printf "%.0f" .Value | humanizeDuration }} old: the consumer has stopped, ` +
	"or the source of the offsets is itself broken. If the consumer has stopped, unread records may be gone already.{{ end }}"

// pairRuleText names the limits that are set, and says which of two is nearer, if known.
const pairRuleText = `{{ $byAge := "" }}{{ with $age }}{{ $byAge = printf "retention.ms (%s)" (humanizeDuration .Value) }}{{ end }}
{{- $bySize := "" }}{{ with $size }}{{ $bySize = printf "retention.bytes (%sB per partition)" (humanize1024 .Value) }}{{ end }}
{{- if not (and $age $size) }}{{ or $byAge $bySize "retention" }}
{{- else if not $sizeLead }}{{ $byAge }} or {{ $bySize }}, whichever comes first,
{{- else if gt $sizeLead.Value 0.001 }}{{ $bySize }}, currently tighter than {{ $byAge }},
{{- else }}{{ $byAge }}, currently tighter than {{ $bySize }},{{ end }}`

// unreadText describes the lag.
const unreadText = "{{ if not $unread }}its unread records" +
	"{{ else if eq $unread.Value 1.0 }}its only unread offset (possibly a transaction marker)" +
	`{{ else }}its {{ $unread.Value | printf "%.0f" }} unread records{{ end }}`

// timeLeftText formats the alert's value as a duration in whole seconds.
const timeLeftText = `{{ $value | printf "%.0f" | humanizeDuration }}`

// Sentences for alerts whose value is the time to loss.
const (
	lossInText     = "{{ if lt $value 1.0 }}At the next retention check{{ else }}In " + timeLeftText + "{{ end }}, "
	lossWithinText = "{{ if lt $value 1.0 }}At the next retention check{{ else }}Within " + timeLeftText + "{{ end }}, "
	predictedText  = pairText + " is predicted to lose records. "

	plainDeletionText = "retention starts to delete its unread records." + plainBuyTime
)

// relayedText follows pairText if the alert has a message from the verdict, which is then the dot.
const relayedText = ".{{ if lt $value 1e9 }} Time left: " + timeLeftText + ".{{ end }}\n{{ . }}"

// ifRelayed chooses between the text with such a message and that without.
func ifRelayed(with, without string) string {
	return "{{ with $labels.__name__ }}" + with + "{{ else }}" + without + "{{ end }}"
}

// Descriptions of the deadlines that come from the exporter's verdict.
const (
	expiryText = pairText + " has stopped with records unread, and its committed offsets expire {{ if lt $value 1.0 }}at any moment{{ else }}in " + timeLeftText +
		"{{ end }}. With auto.offset.reset=latest it then skips them.\nRaising the retention does not help. Start a consumer, or save the offsets; see the runbook."
	tombstonesText = pairText + " may miss tombstones: compaction can remove unread ones {{ if lt $value 1.0 }}at any moment{{ else }}in " + timeLeftText +
		"{{ end }}.\nRestart or speed up its consumers, or raise delete.retention.ms; see the runbook."
)

var deletionText = pairRuleText + " starts to delete " + unreadText + "." + staleText + buyTime

// Sentences of halfUsed, which follow pairText.
const (
	usedText    = ` has used {{ printf "%.3f" $value | humanizePercentage }} of the retention.`
	speedUpText = " Restart or speed up its consumers." + plainBuyTime

	// The earliest time of any replica wins. More than three years counts as no estimate.
	usedTimeLeftText = "{{ $left := false -}}\n{{ range printf `sort_desc(" + stoppedMetric + ofPair + " - time())`" + queryPair + `
  {{- if and $ours (lt .Value 1e8) }}{{ $left = . }}{{ end }}
{{- end }}` + usedText + `
{{- if not $left }} There is no estimate of the time left.
{{- else if lt $left.Value 1.0 }} The next retention check may delete unread records.
{{- else }} Without progress, it loses records in {{ printf "%.0f" $left.Value | humanizeDuration }}.{{ end }}`
)

// loweredText reports limits that were lowered in the last day, which explains a sudden alert.
var loweredText = `
{{- if and $age $ageWas }} retention.ms was lowered from {{ if lt $ageWas.Value ` + unlimitedAge + ` }}{{ $ageWas.Value | humanizeDuration }}{{ else }}no limit{{ end }} to {{ $age.Value | humanizeDuration }} within the last day.{{ end }}
{{- if and $size $sizeWas }} retention.bytes was lowered from {{ if lt $sizeWas.Value ` + unlimitedSize + ` }}{{ $sizeWas.Value | humanize1024 }}B{{ else }}no limit{{ end }} to {{ $size.Value | humanize1024 }}B within the last day.{{ end }}`

// buyTime prints a command that raises the limits, to -1 (unlimited) if a value could overflow an
// int64. If the brokers' defaults differ it prints none: twice the shortest could lower another
// broker's limit.
var buyTime = loweredText + `
{{ if and $age $epoch }}The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. To keep them: ` + addConfig + `retention.ms=-1,message.timestamp.type=LogAppendTime
{{- else if $differ }}To buy time, set the topic's retention above the highest broker default. The defaults differ; see the runbook.
{{- else }}To buy time: ` + addConfig + `{{ with $ageNew }}retention.ms=` + configValue + `{{ if $sizeNew }},{{ end }}{{ end }}
  {{- with $sizeNew }}retention.bytes=` + configValue + `{{ end }}
  {{- if not (or $ageNew $sizeNew) }}retention.ms=<twice the current value>{{ end }}
{{- end }}
With Strimzi or Terraform, see the runbook.`

var configValue = `{{ if lt .Value ` + unlimitedSize + ` }}{{ printf "%.0f" .Value }}{{ else }}-1{{ end }}`

// plainBuyTime suggests no value, because a guess could lower the retention.
const plainBuyTime = "\nTo buy time, raise the topic's retention. The exporter's status page and the runbook have the command, also for Strimzi."

const (
	lostTotalText = `{{ if gt $value 0.0 }}a total of {{ printf "%.0f" $value }}{{ else }}some{{ end }}`
	plainLostText = pairText + " has lost records: " + lostTotalText + " offsets were deleted before it read them, by retention or DeleteRecords." +
		plainBuyTime + "\nSee the runbook before you restart the group: with auto.offset.reset=latest it also skips its remaining records."
)

// lostText describes the loss and how to resume. It offers a reset to the log start only for a
// partition known to be below it; any other would reread records. Its own facts are not recorded,
// because the alert fires at once and they would lag behind.
func lostText() string {
	fact := labelSetter("fact")
	return lossFacts([]string{"start", "committed", "recent", "lost", "skipped"},
		fact("kafka_retention_partition_log_start_offset"+ofPartition, "start"),
		fact("kafka_retention_group_committed_offset"+ofPair, "committed"),
		fact(lostMetric+ofPair+" - min_over_time("+lostMetric+ofPair+"[1d]) > 0", "recent"),
		fact(pairLost+ofPair, "lost"),
		fact(`kafka_retention_verdict_alert{alert="RecordsLost",topic=%[1]q,consumergroup=%[2]q} - time() < 1e9`+
			" and ignoring (alert, severity, message, reason, risk, cause) "+severityMetric+`{risk="skipped_records",topic=%[1]q,consumergroup=%[2]q}`, "skipped"),
	) + `{{ $below := false }}{{ if and $start $committed }}{{ $below = lt $committed.Value $start.Value }}{{ end -}}
` + pairText + ` has lost records: {{ with $recent }}{{ if lt .Value $value }}in the last day, {{ end }}{{ printf "%.0f" .Value }}{{ else }}` + lostTotalText +
		`{{ end }} offsets were deleted before it read them, by ` + pairRuleText + ` or DeleteRecords.
{{- if $below }} Its committed offset is {{ printf "%.0f" $committed.Value }}, and the log starts at {{ printf "%.0f" $start.Value }}: with auto.offset.reset=earliest it resumes there; with latest it also skips ` + unreadText + `.
{{- else if and $start $committed }} It has since moved to offset {{ printf "%.0f" $committed.Value }}. If auto.offset.reset=latest moved it, it also skipped records that are still in the log. The status page and /api/v1/losses show their range and the rewind command.
{{- else if not (or $lost $labels.partition) }} If it has reset to latest, it also skipped records that are still in the log. The status page and /api/v1/losses show the partitions and the rewind command.{{ end }}` +
		buyTime + `{{ if $below }}
To resume from the log start, stop the group, preview the reset, then repeat it with --execute in place of --dry-run: ` + groupsTool + groupOption + ` --topic {{ $labels.topic }}:{{ $labels.partition }} --reset-offsets --shift-by 0 --dry-run
{{- else if and $lost (not $labels.partition) }}
To resume from the log start, reset only the partitions below it (see the runbook). Resetting the whole topic would rewind the others too.{{ end }}
{{- with $skipped }}
The skipped records can be read {{ if lt .Value 1.0 }}until the next retention check{{ else }}for {{ printf "%.0f" .Value | humanizeDuration }}{{ end }}. {{ .Labels.message }}{{ end }}`
}

// expiredText describes what each auto.offset.reset policy would do.
func expiredText(reread string) string {
	return "Group " + groupName + " has lost its committed offsets on topic {{ $labels.topic }}" + clusterText + ": they expired or were deleted. " +
		`When it starts, auto.offset.reset=latest skips {{ printf "%.0f" $value }} unread records, and earliest reads ` + reread + " a second time. " +
		"Restore its offsets before starting it; see the runbook."
}

// detailedExpiredText counts the reread records, which needs the earlier committed offsets per partition.
func detailedExpiredText() string {
	read := promql.Merged("max", "last_over_time(kafka_retention_group_committed_offset"+ofGroup+"[2d])") +
		"\n    - ignoring (consumergroup) group_left () " + promql.Merged("max", "kafka_retention_partition_log_start_offset"+ofTopic)
	return fetchFacts([]string{"read"}, "sum without (partition) (clamp_min("+read+", 0)\n    and "+promql.Merged("max", expiredMetric+ofGroup)+")") +
		expiredText(`{{ with $read }}{{ printf "%.0f" .Value }} records{{ else }}the whole log{{ end }}`)
}
