package metrics

import (
	"math"
	"slices"
	"strconv"

	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
)

var (
	topicRetention = gauge("topic_retention_seconds",
		"Effective retention.ms: the minimum over the topic's leaders. +Inf if unlimited, or if cleanup.policy is compact only or (unless tiered) empty.", "topic")
	topicRetentionBytes = gauge("topic_retention_bytes",
		"Effective retention.bytes per partition: the minimum over the topic's leaders. +Inf if unlimited or disabled by cleanup.policy.", "topic")
	topicSize = gauge("topic_size_bytes",
		"Size of the topic on the brokers' disks, with each replica as large as its leader. Absent unless this exporter knows the size of every partition.", "topic")
	topicInfo = gauge("topic_info",
		"Constant 1, labeled with the topic's cleanup policy, its timestamp type and whether it uses tiered storage.", "topic", "cleanup_policy", "timestamp_type", "tiered").omitAt(Summary)
	topicFinding = gauge("topic_finding",
		"Constant 1 for a config or condition that makes retention behave unexpectedly. /api/v1/check gives the evidence, consequence and fix.", "topic", "finding")
	topicBasis = gauge("topic_forecast_basis",
		"Constant 1 where forecasts use less than the full model and have no floor: offsets (the size is unknown, so retention.bytes stands for a number of offsets), unconfirmed (that number is a first estimate, which does not page), time_only (there is no such number, so a loss may come earlier), nominal (the broker has its own retention code: record timestamp plus retention.ms) or arrival (records have no timestamps).", "topic", "basis")
)

func topicFamilies() []*family {
	return []*family{topicRetention, topicRetentionBytes, topicSize, topicInfo, topicFinding, topicBasis}
}

// topicConfig merges the configs that the leaders of one topic apply.
type topicConfig struct {
	seconds, bytes float64 // the smallest limits; +Inf if no leader has one
	info           topicTraits
	infoFrom       model.BrokerID // the leader with the lowest ID, since leaders can differ
}

// topicTraits are the labels of topicInfo.
type topicTraits struct {
	policy        model.Policy
	timestampType model.TimestampType
	tiered        bool
}

func (a topicConfig) sizeLimited() bool { return !math.IsInf(a.bytes, 1) }

// addTopics adds the effective topic configs and the findings. Only leaders count, because brokers can
// disagree: topic overrides reach each through the metadata log, and static defaults are per
// broker.
func addTopics(out sampleSet, v *view.View) {
	configs := topicConfigs(v)
	if out.opts.Detail == Summary {
		addEffectiveRetention(out, v, configs)
	}
	for name, a := range sortedByKey(configs) {
		topic := out.labels("topic", view.LabelValue(name))
		out.add(topicRetention, a.seconds, topic)
		out.add(topicRetentionBytes, a.bytes, topic)
		addInt(out, topicSize, v.TopicSize(name), topic)
		if out.serves(topicInfo) {
			out.add(topicInfo, 1, out.with(topic, "cleanup_policy", a.info.policy.String(),
				"timestamp_type", a.info.timestampType.String(), "tiered", strconv.FormatBool(a.info.tiered)))
		}
	}
	addFindings(out, v.Findings)
	addBases(out, v)
}

// maxFindingTopics is the most topics that the summary names for one finding. Beyond it, the cause is
// likely cluster-wide, and one series without a topic stands for all.
const maxFindingTopics = 100

func addFindings(out sampleSet, found []findings.Finding) {
	total, seen := map[findings.Kind]int{}, map[findings.Kind]bool{}
	for _, f := range found {
		total[f.Kind]++
	}
	for _, f := range found {
		switch {
		case out.opts.Detail != Summary:
		case f.Kind == findings.BrokersDisagree: // keeps a topic's alerts from suggesting a limit that is too low
		case f.Kind == findings.BrokerDefault, f.Kind == findings.BrokerUnverified: // common, and raise no alert
			continue
		case total[f.Kind] > maxFindingTopics:
			if seen[f.Kind] {
				continue
			}
			f.Topic, seen[f.Kind] = "", true
		}
		out.add(topicFinding, 1, out.labels("topic", view.LabelValue(f.Topic), "finding", f.Kind.String()))
	}
}

func topicConfigs(v *view.View) map[string]topicConfig {
	if v.Snapshot == nil {
		return nil
	}
	byTopic := make(map[string]topicConfig, len(v.Snapshot.Topics))
	var leaders []model.BrokerID // of one topic, so far
	for topic, partitions := range v.Snapshot.Partitions.Topics {
		if !v.Snapshot.Shard.Owns(topic) {
			continue
		}
		leaders = leaders[:0]
		for i := range partitions {
			p := &partitions[i]
			if !p.LeaderKnown || slices.Contains(leaders, p.Leader) {
				continue
			}
			leaders = append(leaders, p.Leader)
			if s, ok := v.LeaderSettings(*p); ok {
				before, known := byTopic[topic]
				byTopic[topic] = before.merge(s, p.Leader, known)
			}
		}
	}
	return byTopic
}

// merge merges one more leader's config. known is false for the first.
func (a topicConfig) merge(s model.Settings, from model.BrokerID, known bool) topicConfig {
	if !known {
		a = topicConfig{seconds: math.Inf(1), bytes: math.Inf(1)}
	}
	if ms, ok := s.TimeLimit(); ok {
		a.seconds = min(a.seconds, float64(ms)/1000)
	}
	if limit, ok := s.SizeLimit(); ok {
		a.bytes = min(a.bytes, float64(limit))
	}
	if !known || from < a.infoFrom {
		a.info, a.infoFrom = topicTraits{s.Policy, s.TimestampType, s.Tiered}, from
	}
	return a
}

// addBases adds each topic's forecast basis: the union over its partitions.
func addBases(out sampleSet, v *view.View) {
	if v.Report == nil {
		return
	}
	byTopic := map[string]logs.Basis{}
	for key, basis := range v.Report.Bases() {
		if !v.Snapshot.Shard.Owns(key.Topic) {
			continue
		}
		if _, fresh := v.LeaderSettings(v.Snapshot.Partitions.Get(key)); fresh {
			byTopic[key.Topic] |= basis
		}
	}
	for topic, basis := range sortedByKey(byTopic) {
		for _, name := range basis.Names() {
			out.add(topicBasis, 1, out.labels("topic", view.LabelValue(topic), "basis", name))
		}
	}
}
