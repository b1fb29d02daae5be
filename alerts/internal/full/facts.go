package full

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
)

// Facts are the numbers that descriptions show besides the alert's value. A ruler expands a
// description for every pending or firing alert at every evaluation, so recording rules compute
// the facts in bulk, and a description fetches them in one query. No alert condition reads them.
const (
	topicFacts   = "topic:kafka_retention_description:fact"
	pairFacts    = "pair:kafka_retention_description:fact"
	topicLowered = "topic:kafka_retention_lowered_limit:max"
)

// The seconds and bytes from which a limit counts as none. Earlier exporters serve such values, and not +Inf.
var (
	unlimitedAge  = fmt.Sprintf("%g", float64(model.UnlimitedAge/1000))
	unlimitedSize = fmt.Sprintf("%g", float64(model.UnlimitedSize))
)

func factRecord(series, name, comment, expr string) ruleEntry {
	r := record(series, comment, expr)
	r.Labels = map[string]string{"fact": name}
	return r
}

func topicFact(name string) string { return topicFacts + `{fact="` + name + `"}` }

func factRecords() []ruleEntry {
	const nextRecord = "kafka_retention_group_next_record_timestamp_seconds"
	age, size := promql.Merged("min", ageLimitMetric)+" < "+unlimitedAge, promql.Merged("min", sizeLimitMetric)+" < "+unlimitedSize
	sizeLimited := "\n    and " + anyReplica(sizeLimitMetric+" < "+unlimitedSize, "consumergroup", "partition") // spares aggregating the others
	records := []ruleEntry{
		factRecord(topicFacts, "age", "retention.ms in seconds, if it is a limit.", age),
		factRecord(topicFacts, "size", "retention.bytes, if it is a limit.", size),
		factRecord(topicFacts, "differ", "The brokers have different defaults.",
			promql.Merged("max", `kafka_retention_topic_finding{finding="brokers_disagree"}`, "finding")),
		// See model.TimestampFaultOf.
		factRecord(topicFacts, "epoch", "Unread records are dated to 1970.",
			promql.Merged("min", nextRecord+" < 1e7", "consumergroup", "partition")+"\n  and on () vector(time()) > 1e8"),
		factRecord(topicFacts, "overdue", "The highest used ratio, if above 1.", promql.Merged("max", usedMetric+" > 1", "consumergroup", "partition")),
		factRecord(pairFacts, "sizeLead", "For a lagging pair under both limits: the used ratio minus its part by age. Positive if the size limit is nearer.",
			promql.Merged("max", usedMetric+" > 0.25"+sizeLimited)+"\n  - clamp_min(time() - "+promql.Merged("min", nextRecord+sizeLimited)+", 0)"+
				"\n  / ignoring (consumergroup, partition) group_left () "+block(age+"\nand "+size)),
	}
	records = append(records, limitRecords("age", ageLimitMetric, "1000 * ", threshold.MinSuggestedMs/1000)...)
	return append(records, limitRecords("size", sizeLimitMetric, "", threshold.MinSuggestedBytes)...)
}

// limitRecords derive the earlier and the suggested value of a limit. toConfig converts to the unit
// of the topic config. ifZero is the suggestion for a limit of 0, in the unit of the metric.
// The suggestion is per topic, so that one alert's command does not undo another's.
func limitRecords(name, metric, toConfig string, ifZero int) []ruleEntry {
	limit := topicFact(name)
	return []ruleEntry{
		factRecord(topicLowered, name, "The earlier value of a limit that was just lowered. Spares the next rule a long range over all topics.",
			promql.Merged("max", "max_over_time("+metric+"[1h])")+"\n  > "+promql.Merged("min", metric)),
		factRecord(topicFacts, name+"Was", "The earlier value of a limit that was lowered within a day.",
			"max_over_time("+topicLowered+"[23h]) > "+limit+unless("ignoring (fact) "+topicFact("differ"))),
		factRecord(topicFacts, name+"New", "The suggested config value: it covers the unread records plus the current limit, and restores a lowered one.",
			toConfig+"max without (fact) "+firstOf([]string{
				fmt.Sprintf("(%s == 0) + %d", limit, ifZero), "2 * " + limit, limit + " * ignoring (fact) (1 + " + topicFact("overdue") + ")", topicFact(name + "Was"),
			})),
	}
}

// Label matchers for the query of fetchFacts. partition="" matches series without that label.
const (
	ofTopic     = "{topic=%[1]q}"
	ofGroup     = "{topic=%[1]q,consumergroup=%[2]q}"
	ofPartition = "{topic=%[1]q,partition=%[3]q}"
	ofPair      = "{topic=%[1]q,consumergroup=%[2]q,partition=%[3]q}"
)

// queryPair completes "{{ range printf QUERY". It sets $ours unless the sample is of another cluster,
// and so contradicts a label of the alert. Labels on one side only do not matter, so a ruler may add any.
// In vmalert a missing label is nil, not "", and a template error keeps the alert from firing.
const queryPair = ` $labels.topic $labels.consumergroup (or $labels.partition "") | query }}
  {{- $ours := true }}
  {{- range $k, $v := .Labels }}{{ if eq (index $labels $k) $v "" }}{{ else if not (eq $k "__name__" "owner" "severity") }}{{ $ours = false }}{{ end }}{{ end }}`

// fetchFacts returns a template that prints nothing and defines a variable for each name: the
// sample of exprs with that fact label, or false. A sample without the label goes to the first name.
// Of several replicas' samples, the largest wins.
func fetchFacts(names []string, exprs ...string) string {
	var declare, assign []string
	for i, name := range names {
		label := name
		if i == 0 {
			label = ""
		}
		declare = append(declare, "{{ $"+name+" := false }}")
		assign = append(assign, `if eq $fact "`+label+`" }}{{ $`+name+" = . }}")
	}
	return strings.Join(declare, "") + "\n" +
		"{{- range printf `sort(" + strings.Join(exprs, "\n    or ") + ")`" + queryPair +
		"\n  {{- $fact := or .Labels.fact \"\" }}\n  {{- if not $ours }}\n  {{- else " + strings.Join(assign, "\n  {{- else ") + "{{ end }}\n{{- end -}}\n"
}
