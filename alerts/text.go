package alerts

// The texts are templates of Prometheus: $labels and $value are those of the alert, and query
// asks the server at the time of evaluation. Pieces that ask come first and print nothing.

// clusterText names the cluster where a label does.
const clusterText = "{{ with $labels.kafka_cluster }} (cluster {{ . }}){{ end }}"

// whoText names the pair. The partition is missing under granularity topic.
const whoText = "Group {{ $labels.consumergroup }} on topic {{ $labels.topic }}" +
	"{{ with $labels.partition }}, partition {{ . }}{{ end }}" + clusterText

// topicQueries looks up the limits of the topic, in seconds and bytes; a limit that is off, unknown or beyond all records
// (thousands of years, an exabyte) has no result. Every label by which targets differ selects: whatever tells clusters apart
// tells their limits apart; names that only Prometheus 3 knows are quoted. differ tells that brokers have different defaults; pair is the selector of the alert's own series.
const topicQueries = `{{- $topic := printf "topic=%q" $labels.topic -}}
{{- range $name, $value := $labels }}{{ if not (match "^(__name__|topic|consumergroup|partition|finding)$" $name) }}{{ $topic = printf "%s,%s=%q" $topic (reReplaceAll "^.*\\W.*$" "\"$0\"" $name) $value }}{{ end }}{{ end -}}
{{- $age := printf "min(kafka_retention_topic_retention_seconds{%s}) < 1e11" $topic | query -}}
{{- $size := printf "min(kafka_retention_topic_retention_bytes{%s}) < 1e18" $topic | query -}}
{{- $differ := printf "max(kafka_retention_topic_finding{%s,finding=%q})" $topic "brokers_disagree" | query -}}
{{- $pair := printf "%s,consumergroup=%q,partition=%q" $topic $labels.consumergroup $labels.partition -}}
`

// pairQueries looks up where the group stands. Selecting partition="" selects series without it.
// lead is by how much the size rule is ahead of the time rule: the used ratio is the larger of
// the two, and the share by age can be told from stamps.
const pairQueries = `{{- $unread := printf "max(kafka_retention_group_lag_records{%s})" $pair | query -}}
{{- $lead := printf "max(kafka_retention_group_retention_used_ratio{%s}) - clamp_min(time() - min(kafka_retention_group_next_record_timestamp_seconds{%s}), 0) / min(kafka_retention_topic_retention_seconds{%s})" $pair $pair $topic | query -}}
`

// What the rules of the broker are called in a sentence, with their limits.
const (
	ageText  = "retention.ms ({{ $age | first | value | humanizeDuration }})"
	sizeText = "retention.bytes ({{ $size | first | value | humanize1024 }}B a partition)"
)

// ruleText says which rule of the broker deletes here, as far as the limits tell it.
const ruleText = "{{ if and $age $size }}" + ageText + " or " + sizeText + ", whichever comes first,{{ else if $age }}" + ageText +
	"{{ else if $size }}" + sizeText + "{{ else }}retention{{ end }}"

// pairRuleText is ruleText for a pair, of which it can be told which of two limits is nearer.
const pairRuleText = "{{ if and $age $size $lead }}{{ if gt ($lead | first | value) 0.001 }}" + sizeText + ", now nearer than " + ageText +
	",{{ else }}" + ageText + ", now nearer than " + sizeText + ",{{ end }}{{ else }}" + ruleText + "{{ end }}"

// unreadText also tells that a single offset may be the marker of a transaction.
const unreadText = "{{ if $unread }}{{ if eq ($unread | first | value) 1.0 }}at most {{ end }}{{ $unread | first | value | printf \"%.0f\" }}{{ else }}its{{ end }} unread records{{ if $unread }}{{ if eq ($unread | first | value) 1.0 }} (it may be the marker of a transaction){{ end }}{{ end }}"

// leftText is the value of an alert as a time, in whole seconds: nobody reads hundredths of them.
const leftText = `{{ $value | printf "%.0f" | humanizeDuration }}`

// lossWhen is the sentence on what is lost and when; the value of the alert is the time left.
const (
	lossWhen = "{{ if lt $value 1.0 }}At the next retention pass{{ else }}In " + leftText + "{{ end }} " + lossWhat
	lossLate = "{{ if lt $value 1.0 }}At the next retention pass{{ else }}Within " + leftText + "{{ end }} " + lossWhat
	lossWhat = pairRuleText + " begins to delete what it has not read; at stake are " + unreadText + "."
)

// who and predicted begin a description with their queries.
const (
	who       = topicQueries + pairQueries + whoText
	losing    = who + " is losing the race against retention. "
	predicted = losing + lossWhen
)

// lowered tells of limits that were higher within the last day: that is why a loss is near all at once. It ends a description,
// and finds what they were for the command. A day of samples is only read of limits that are set.
const lowered = `{{ $ageWas := 0.0 }}{{ $sizeWas := 0.0 }}{{ if not $differ }}` +
	`{{ if $age }}{{ $ageWas = printf "max(max_over_time(` + topicRetention + `{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}` +
	`{{ if $size }}{{ $sizeWas = printf "max(max_over_time(kafka_retention_topic_retention_bytes{%s}[1d])) or vector(0)" $topic | query | first | value }}{{ end }}` +
	`{{ if $age }}{{ if gt $ageWas ($age | first | value) }} retention.ms was lowered from {{ if lt $ageWas 1e11 }}{{ $ageWas | humanizeDuration }}{{ else }}no limit{{ end }} to {{ $age | first | value | humanizeDuration }} within the last day.{{ end }}{{ end }}` +
	`{{ if $size }}{{ if gt $sizeWas ($size | first | value) }} retention.bytes was lowered from {{ if lt $sizeWas 1e18 }}{{ $sizeWas | humanize1024 }}B{{ else }}no limit{{ end }} to {{ $size | first | value | humanize1024 }}B within the last day.{{ end }}{{ end }}` +
	`{{ end }}`

// buyTime is the command that doubles the limits that are set, or more where records are older, or more bytes unread,
// than the limit; a limit that was lowered is at least put back. It saves what is still there. Where brokers differ there is no
// one number: the shortest limit of them, doubled, may be less than what another one keeps.
const buyTime = lowered + "\n" + nearEpoch + "{{ else if $differ }}To buy time, raise the limits as the runbook says: the brokers' defaults differ, and what is more for one may be less for another." +
	"{{ else }}" + `To buy time: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config ` +
	`{{ if $age }}retention.ms={{ printf "1000 * clamp_min(min(kafka_retention_topic_retention_seconds{%s})` + covering + `, %f)" $topic $pair $ageWas | query | first | value ` + setting + ` }}{{ end }}` +
	"{{ if and $age $size }},{{ end }}" +
	`{{ if $size }}retention.bytes={{ printf "clamp_min(min(kafka_retention_topic_retention_bytes{%s})` + covering + `, %f)" $topic $pair $sizeWas | query | first | value ` + setting + ` }}{{ end }}` +
	"{{ if not (or $age $size) }}retention.ms=<twice what it is>{{ end }}{{ end }}"

// nearEpoch opens the branch of buyTime for timestamps that no finite retention.ms should cover. See model.TimestampFaultOf.
const nearEpoch = `{{ if and $age (printf "min(kafka_retention_group_next_record_timestamp_seconds{%s}) < 1e7 and vector(time()) > 1e8" $pair | query) }}` +
	"The producer's timestamps are 0 or in seconds instead of milliseconds, so the broker dates the records to 1970. " +
	`To keep them: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name {{ $labels.topic }} --add-config retention.ms=-1,message.timestamp.type=LogAppendTime`

// covering is by how many times a limit must grow to hold what is unread, and as much again.
const covering = " * (1 + (clamp_min(max(kafka_retention_group_retention_used_ratio{%s}), 1) or vector(1)))"

// setting writes a limit as the broker reads it: above 2^63-1 there is none, and -1 is no limit.
const setting = `| printf "%.0f" | reReplaceAll "^([+]Inf|[0-9]{19,})$" "-1"`

// lostText tells what is gone, what each reset policy would do, and how to go on. A group that has moved
// on is not to be taken back to the log start. By topic it is not known which partitions have.
const lostText = topicQueries + pairQueries +
	`{{- $start := printf "max(kafka_retention_partition_log_start_offset{%s,partition=%q})" $topic $labels.partition | query -}}
{{- $position := printf "min(kafka_retention_group_committed_offset{%s})" $pair | query -}}
{{- $lately := printf "max(kafka_retention_group_lost_records_total{%s} - min_over_time(kafka_retention_group_lost_records_total{%s}[1d])) > 0" $pair $pair | query -}}
{{- $lost := printf "max(pair:kafka_retention_group_lost:max{%s})" $pair | query -}}
{{- $below := false }}{{ if and $start $position }}{{ $below = lt ($position | first | value) ($start | first | value) }}{{ end -}}
` + whoText + " has lost records: {{ if $lately }}{{ if lt ($lately | first | value) $value }}in the last day {{ end }}{{ $lately | first | value | printf \"%.0f\" }}{{ else if gt $value 0.0 }}in all {{ printf \"%.0f\" $value }}{{ else }}some{{ end }} offsets were deleted before it read them, by " + pairRuleText + " or by request." +
	"{{ if $below }} It stands at offset {{ $position | first | value | printf \"%.0f\" }}, and the log starts at {{ $start | first | value | printf \"%.0f\" }}: " +
	"restarted with auto.offset.reset=earliest it reads on from there, with latest it skips " + unreadText + " as well." +
	"{{ else if and $start $position }} It has moved on since, to offset {{ $position | first | value | printf \"%.0f\" }}. If auto.offset.reset=latest took it there, it has also skipped records that are still in the log: the status page and /api/v1/losses have the range and the command that rewinds to it.{{ end }}" +
	buyTime + "{{ if $below }}\n" + `To go on from the log start, with the group stopped: kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group '{{ reReplaceAll "'" "'\\''" $labels.consumergroup }}' --topic {{ $labels.topic }}:{{ $labels.partition }} --reset-offsets --to-earliest --execute` +
	"{{ else if and $lost (not $labels.partition) }}\nTo go on from the log start, reset only the partitions that stand below it: a reset of the whole topic would take the others back as well. The runbook shows how to find them.{{ end }}"

// expiredText tells what a group does that starts without its offsets. Where it was is known from before, by partition only.
const expiredText = topicQueries +
	`{{- $gone := printf "kafka_retention_group_expired_unread_records{%s,consumergroup=%q}" $topic $labels.consumergroup -}}
{{- $read := printf "sum(clamp_min(max by (partition) (last_over_time(kafka_retention_group_committed_offset{%s,consumergroup=%q}[2d])) - on (partition) max by (partition) (kafka_retention_partition_log_start_offset{%s}), 0) and on (partition) %s)" $topic $labels.consumergroup $topic $gone | query -}}
Group {{ $labels.consumergroup }} has lost its place on topic {{ $labels.topic }}` + clusterText + ": the broker has no committed offsets of it any more, they expired or were deleted. " +
	"When it starts, auto.offset.reset=latest skips {{ printf \"%.0f\" $value }} unread records, and earliest reads {{ if $read }}{{ $read | first | value | printf \"%.0f\" }} records{{ else }}all that is there{{ end }} a second time. " +
	"Set its offsets before that: the runbook says how to find them."
