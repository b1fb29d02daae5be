package findings

import (
	"fmt"
	"regexp"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// brokerConfig is a topic's config as one broker resolves it.
type brokerConfig struct {
	broker model.BrokerID
	model.Settings
}

// maxReadSkew is the largest difference in read time at which two brokers' configs are compared. An
// unreachable broker's config may predate a change.
const maxReadSkew = model.Millis(10_000)

// replicaConfigs returns the recently read configs of the brokers that host the topic, by broker
// ID.
func replicaConfigs(t *advice.Topic) []brokerConfig {
	holds := map[model.BrokerID]bool{}
	for _, p := range t.Watched {
		for _, id := range p.Replicas {
			holds[id] = true
		}
	}
	var newest model.Instant
	for _, r := range t.Settings {
		if at, ok := r.At(); ok {
			newest = max(newest, at)
		}
	}
	var out []brokerConfig
	for id, r := range t.Settings {
		if s, ok := r.FreshSince(newest.Add(-maxReadSkew)); ok && holds[id] {
			out = append(out, brokerConfig{id, s.Normalized()})
		}
	}
	slices.SortFunc(out, func(a, b brokerConfig) int { return int(a.broker) - int(b.broker) })
	return out
}

// findMismatch returns two brokers that apply different retention. With byTopic it considers only
// values that one of the two takes from the topic's own config, and without it only broker
// defaults.
func findMismatch(t *advice.Topic, byTopic bool) (a, b brokerConfig, ok bool) {
	if sameRetentionEverywhere(t) {
		return a, b, false
	}
	all := replicaConfigs(t)
	for i := 1; i < len(all); i++ {
		a, b := all[0], all[i]
		times := a.RetentionMs != b.RetentionMs && byTopic == (a.RetentionMsSource == model.SourceTopic || b.RetentionMsSource == model.SourceTopic)
		sizes := a.RetentionBytes != b.RetentionBytes && byTopic == (a.RetentionBytesSource == model.SourceTopic || b.RetentionBytesSource == model.SourceTopic)
		if (times || sizes) && (a.Limited() || b.Limited()) {
			return a, b, true
		}
	}
	return brokerConfig{}, brokerConfig{}, false
}

// sameRetentionEverywhere is the usual case, and is cheap to check.
func sameRetentionEverywhere(t *advice.Topic) bool {
	first, _ := t.Config()
	for _, r := range t.Settings {
		if s, ok := r.Get(); ok && (s.RetentionMs != first.RetentionMs || s.RetentionBytes != first.RetentionBytes) {
			return false
		}
	}
	return true
}

func (r brokerConfig) String() string {
	return fmt.Sprintf("broker %d applies retention.ms=%d and retention.bytes=%d", r.broker, r.RetentionMs, r.RetentionBytes)
}

// brokersDisagree finds differing broker defaults. Each replica applies those of its own broker.
func brokersDisagree(t *advice.Topic, w clusterView) (Finding, bool) {
	a, b, ok := findMismatch(t, false)
	if !ok {
		return Finding{}, false
	}
	keys := []topicconfig.Key{topicconfig.RetentionMs}
	if a.RetentionBytes != b.RetentionBytes {
		keys = append(keys, topicconfig.RetentionBytes)
	}
	return Finding{
		Kind:        BrokersDisagree,
		Evidence:    fmt.Sprintf("%v, %v", a, b),
		Consequence: "The replica with the shorter retention deletes first. If it becomes leader, groups lose records that the other replicas still hold.",
	}.curedBy(setSuggested(t, w, keys...)), true
}

// notApplied finds a broker that applies an old topic config because it lags behind the metadata
// log, or one that has stopped deleting.
func notApplied(t *advice.Topic, _ clusterView) (Finding, bool) {
	a, b, ok := findMismatch(t, true)
	if !ok {
		return deletionOverdue(t)
	}
	behind := b.broker
	if a.RetentionMsSource != model.SourceTopic && b.RetentionMsSource == model.SourceTopic {
		behind = a.broker
	}
	return Finding{
		Kind:        NotApplied,
		Evidence:    fmt.Sprintf("retention is set on the topic, but %v, %v", a, b),
		Consequence: "The lagging broker applies the old config, even after it becomes leader.",
		Cure: Fixes(topicconfig.Command{
			Shell: shell.Address(fmt.Sprintf("kafka-configs.sh --bootstrap-server HOST_OF_BROKER_%d", behind)).
				Add(" --describe --all --entity-type topics --entity-name " + human.ShellWord(t.Name)),
			Comment: "if the old value persists, restart that broker: it is not following the controller",
		}),
	}, true
}

// deletionOverdue finds a leader that no longer deletes. An error can permanently end LogManager's
// retention task, or the cleaner thread for compact,delete topics, while the broker keeps serving.
func deletionOverdue(t *advice.Topic) (Finding, bool) {
	for _, p := range t.Watched {
		since, ok := p.Overdue.Get()
		if !ok {
			continue
		}
		start, _ := p.LogStart.Get()
		return Finding{
			Kind:        NotApplied,
			Evidence:    fmt.Sprintf("partition %d: the segment at offset %d should have been deleted by %v, but still exists", p.Key.Partition, start, since),
			Consequence: fmt.Sprintf("Broker %d has stopped deleting from this partition. The disk fills up, and all overdue segments are deleted at once when it resumes.", p.Leader),
			Cure:        Fixes(topicconfig.Remark(fmt.Sprintf("check the log of broker %d for retention or log cleaner errors, then restart it", p.Leader))),
		}, true
	}
	return Finding{}, false
}

// replicaAhead finds a follower whose log start is above the leader's. Followers delete
// independently.
func replicaAhead(t *advice.Topic, w clusterView) (Finding, bool) {
	for _, p := range t.Watched {
		start, ok := p.LogStart.Get()
		if !ok {
			continue
		}
		for _, id := range p.Replicas {
			ahead, ok := followerStart(p, id, w)
			if !ok || ahead <= start || id == p.Leader {
				continue
			}
			return Finding{
				Kind:        ReplicaAhead,
				Evidence:    fmt.Sprintf("partition %d: the log of broker %d begins at offset %d, that of the leader %d at %d", p.Key.Partition, id, ahead, p.Leader, start),
				Consequence: fmt.Sprintf("If broker %d becomes leader, %d offsets that are readable now are lost.", id, ahead-start),
			}.curedBy(alignRetentionCommand(t, w)), true
		}
	}
	return Finding{}, false
}

// alignRetentionCommand returns the command that gives all replicas the same retention.ms, or a comment if they have it.
func alignRetentionCommand(t *advice.Topic, w clusterView) topicconfig.Command {
	limits, ok := suggestedLimits(t, w)
	if !ok {
		return topicconfig.Remark("the topic's config cannot be read: grant DescribeConfigs on it first")
	}
	differs := func(c brokerConfig) bool { return c.RetentionMs != limits.Age }
	isSetOnTopic := func(c brokerConfig) bool { return !differs(c) && c.RetentionMsSource == model.SourceTopic }
	if configs := replicaConfigs(t); !slices.ContainsFunc(configs, differs) || slices.ContainsFunc(configs, isSetOnTopic) {
		return topicconfig.Remark("retention.ms needs no change: keep this leader until the groups have read those offsets, or until it has deleted them too")
	}
	return setLimits(t, limits, topicconfig.RetentionMs).Commented("gives all replicas the same retention; the gap closes as the leader's segments expire")
}

// uncovered finds a topic on which no watched group has a committed offset, assignment or
// subscription.
func uncovered(t *advice.Topic, w clusterView) (Finding, bool) {
	if t.Internal || !w.unread.Or(nil)[t.Name] {
		return Finding{}, false
	}
	return Finding{
		Kind:        Uncovered,
		Evidence:    fmt.Sprintf("none of %d watched groups has a committed offset on it", len(w.Groups)),
		Consequence: "Consumers that do not commit offsets, or have not started yet, get no warning before records are deleted.",
		Cure: Fixes(
			topicconfig.Command{Shell: shell.Tool("kafka-consumer-groups.sh").Add(" --group GROUP --topic " + human.ShellWord(t.Name) + " --reset-offsets --to-earliest --dry-run")},
			topicconfig.Flag("--topic.exclude="+human.ShellQuote("^"+regexp.QuoteMeta(t.Name)+"$"), "exporter flag, if the topic is not meant to be consumed"),
		),
	}, true
}

// unreadTopics returns the topics that no group reads. It is unknown if any group could not be
// read or belongs to another shard.
func unreadTopics(s *model.Snapshot) (none model.Maybe[map[string]bool]) {
	if !s.Shard.Whole() {
		return none
	}
	for _, p := range s.Problems {
		if s.Groups[p.Group].Kind == model.KindExternal {
			continue // assume that its topics are unchanged
		}
		if p.Stage == model.StageGroups || p.Stage == model.StageOffsets {
			return none
		}
	}
	unread := make(map[string]bool, len(s.Topics))
	for name := range s.Topics {
		unread[name] = true
	}
	for _, g := range s.Groups {
		if _, read := g.OffsetsRead.Get(); g.Refused != "" || g.Kind == model.KindExternal && !read {
			return none
		}
		if len(unread) > 0 {
			advice.ForEachTopicOf(&g, func(topic string) { delete(unread, topic) })
		}
	}
	return model.Known(unread)
}

// brokerUnverified finds a leader with its own retention code.
func brokerUnverified(t *advice.Topic, w clusterView) (Finding, bool) {
	for _, p := range t.Watched {
		evidence := w.Brokers[p.Leader].Unverified
		if evidence == "" {
			continue
		}
		return Finding{
			Kind:        BrokerUnverified,
			Evidence:    fmt.Sprintf("partition %d: broker %d is not Apache Kafka (%s)", p.Key.Partition, p.Leader, evidence),
			Consequence: "The broker may not follow Apache Kafka's retention rules, so forecasts are nominal, and no time is known to be safe.",
			Cure:        Fixes(topicconfig.Flag("--assume.apache-retention", "exporter flag, if you know that the rules are the same")),
		}, true
	}
	return Finding{}, false
}
