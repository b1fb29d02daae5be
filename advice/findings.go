package advice

import (
	"iter"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Review returns the findings of all topics, ordered by topic and kind, and the forecast for every known log dir, sorted
// by broker and path. lags must already include report.
//
// A topic has at most one finding of each kind, which names one partition or group as evidence. No fix undoes the command
// of an alert among the verdicts. Logs of unwatched topics are assumed not to grow.
func Review(verdicts []verdict.Verdict, s *model.Snapshot, report *forecast.Report, lags Lags, now model.Instant) ([]Finding, []Volume) {
	var out []Finding
	w, dirs := clusterView{s, report, lags, now, unreadTopics(s), verdict.SuggestedLimits(verdicts)}, logDirsOf(s)
	for t := range topicsOf(s, report) {
		dirs.add(s, t, overrides{})
		for _, find := range []func(*topic, clusterView) (Finding, bool){
			inertRetention, outlivesRetention, futureTimestamp, brokersDisagree, brokerDefault, retentionShort,
			bytesExceedVolume, activeExceedsCap, oldTimestamps, replicaAhead, notApplied, uncovered, brokerUnverified, filesDisagree,
		} {
			if f, ok := find(t, w); ok {
				f.Topic = t.name
				out = append(out, f)
			}
		}
	}
	return out, dirs.volumes(now)
}

// clusterView is the input of a finding besides the topic.
type clusterView struct {
	*model.Snapshot
	report *forecast.Report
	lags   Lags
	now    model.Instant
	unread model.Maybe[map[string]bool]
	raised map[string]topicconfig.Limits // by the commands of the alerts
}

// topic is a topic with the state of its partitions.
type topic struct {
	model.Topic
	name       string
	partitions []*partition // sorted by partition number
}

// partition is a partition with the config that its leader applies.
type partition struct {
	model.Partition
	logs.Outlook
	settings      model.Settings
	configKnown   bool
	checkInterval model.Millis
}

// topicsOf iterates over this shard's topics by name. A topic is valid only until the next
// iteration: its partitions are reused, to avoid copying the whole snapshot.
func topicsOf(s *model.Snapshot, report *forecast.Report) iter.Seq[*topic] {
	return func(yield func(*topic) bool) {
		var pool []*partition
		for _, name := range slices.Sorted(maps.Keys(s.Topics)) {
			if !s.Shard.Owns(name) {
				continue
			}
			polled := s.Partitions.Topic(name)
			for len(pool) < len(polled) {
				pool = append(pool, new(partition))
			}
			t := topic{Topic: s.Topics[name], name: name, partitions: pool[:len(polled)]}
			for i, p := range t.partitions {
				p.Partition = polled[i]
				t.completePartition(p, s, report)
			}
			if !yield(&t) {
				return
			}
		}
	}
}

// completePartition adds the outlook and the leader's config.
func (t *topic) completePartition(p *partition, s *model.Snapshot, report *forecast.Report) {
	p.Outlook, _ = report.Outlook(p.Key)
	p.settings, p.configKnown = model.Settings{}, false
	if p.LeaderKnown && !t.Unreadable {
		p.settings, p.configKnown = t.Settings[p.Leader].Get()
	}
	leader := s.Brokers[p.Leader]
	p.settings = p.settings.On(leader)
	p.checkInterval = leader.CheckInterval(p.settings.Policy)
}

// settings returns the config of the first partition for which it is known.
func (t *topic) settings() (model.Settings, bool) {
	for _, p := range t.partitions {
		if p.configKnown {
			return p.settings, true
		}
	}
	return model.Settings{}, false
}

// offsetRange returns the log start and the high watermark. ok is false unless both are known.
func (p *partition) offsetRange() (start, end model.Offset, ok bool) {
	start, s := p.LogStart.Get()
	end, e := p.End.Get()
	return start, end, s && e
}
