package advice

import (
	"iter"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// Topic is a topic with the state of its partitions.
type Topic struct {
	model.Topic
	Name    string
	Watched []*Partition // sorted by partition number
}

// Partition is a partition with the config that its leader applies.
type Partition struct {
	model.Partition
	logs.Outlook
	Config        model.Settings
	ConfigKnown   bool
	CheckInterval model.Millis
}

// TopicsOf iterates over this shard's topics by name. A topic is valid only until the next
// iteration: its partitions are reused, to avoid copying the whole snapshot.
func TopicsOf(s *model.Snapshot, report *forecast.Report) iter.Seq[*Topic] {
	return func(yield func(*Topic) bool) {
		var pool []*Partition
		for _, name := range slices.Sorted(maps.Keys(s.Topics)) {
			if !s.Shard.Owns(name) {
				continue
			}
			polled := s.Partitions.Topic(name)
			for len(pool) < len(polled) {
				pool = append(pool, new(Partition))
			}
			t := Topic{Topic: s.Topics[name], Name: name, Watched: pool[:len(polled)]}
			for i, p := range t.Watched {
				p.Partition = polled[i]
				t.completePartition(p, s, report)
			}
			if !yield(&t) {
				return
			}
		}
	}
}

// TopicOf returns one topic, which may belong to another shard.
func TopicOf(s *model.Snapshot, report *forecast.Report, name string) *Topic {
	t := &Topic{Topic: s.Topics[name], Name: name}
	for _, polled := range s.Partitions.Topic(name) {
		p := &Partition{Partition: polled}
		t.completePartition(p, s, report)
		t.Watched = append(t.Watched, p)
	}
	return t
}

// completePartition adds the outlook and the leader's config.
func (t *Topic) completePartition(p *Partition, s *model.Snapshot, report *forecast.Report) {
	p.Outlook, _ = report.Outlook(p.Key)
	p.Config, p.ConfigKnown = model.Settings{}, false
	if p.LeaderKnown && !t.Unreadable {
		p.Config, p.ConfigKnown = t.Settings[p.Leader].Get()
	}
	leader := s.Brokers[p.Leader]
	p.Config = p.Config.On(leader)
	p.CheckInterval = leader.CheckInterval(p.Config.Policy)
}

// Config returns the config of the first partition for which it is known.
func (t *Topic) Config() (model.Settings, bool) {
	for _, p := range t.Watched {
		if p.ConfigKnown {
			return p.Config, true
		}
	}
	return model.Settings{}, false
}

// ForEachTopicOf calls visit, at least once, for each topic that a group reads.
func ForEachTopicOf(g *model.Group, visit func(topic string)) {
	for topic := range g.Offsets.Topics {
		visit(topic)
	}
	for topic := range g.Subscribed {
		visit(topic)
	}
	for topic := range g.Assigned {
		visit(topic)
	}
}
