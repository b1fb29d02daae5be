package collector

import (
	"cmp"

	"kafka-retention-exporter/model"
)

// configAsk is a topic's settings as one broker resolves them, or with an empty topic the
// broker's own.
type configAsk struct {
	broker model.BrokerID
	topic  string
}

// configWork is one DescribeConfigs request.
type configWork struct {
	topics []string
	broker bool // the broker's own settings too
}

func compareAsks(a, b configAsk) int {
	return cmp.Or(cmp.Compare(a.broker, b.broker), cmp.Compare(a.topic, b.topic))
}

// configWork is what each broker is to be asked: everything, or what is not marked as answered.
func (p *poll) configWork(all bool) map[model.BrokerID]configWork {
	work := map[model.BrokerID]configWork{}
	wanted := func(a configAsk) bool { return all || !p.c.memory.configs[a] }
	for id := range p.peers {
		if wanted(configAsk{broker: id}) {
			work[id] = configWork{broker: true}
		}
	}
	for id, topics := range p.topicsByHolder() {
		for topic := range topics {
			if wanted(configAsk{id, topic}) {
				w := work[id]
				w.topics = append(w.topics, topic)
				work[id] = w
			}
		}
	}
	return work
}

// topicsByHolder is which topics each present broker holds replicas of.
func (p *poll) topicsByHolder() map[model.BrokerID]map[string]bool {
	holds := map[model.BrokerID]map[string]bool{}
	for key, part := range p.parts {
		for _, id := range part.Replicas {
			if _, present := p.peers[id]; !present {
				continue
			}
			if holds[id] == nil {
				holds[id] = map[string]bool{}
			}
			holds[id][key.Topic] = true
		}
	}
	return holds
}

// topicsByLeader is which topics each broker leads partitions of.
func (p *poll) topicsByLeader() map[model.BrokerID]map[string]bool {
	leads := map[model.BrokerID]map[string]bool{}
	for key, part := range p.parts {
		if !p.online(part) {
			continue
		}
		if leads[part.Leader] == nil {
			leads[part.Leader] = map[string]bool{}
		}
		leads[part.Leader][key.Topic] = true
	}
	return leads
}

// configAsks is what a request is about.
func configAsks(b *peer, w configWork) []configAsk {
	asks := make([]configAsk, 0, len(w.topics)+1)
	if w.broker {
		asks = append(asks, configAsk{broker: b.id})
	}
	for _, topic := range w.topics {
		asks = append(asks, configAsk{b.id, topic})
	}
	return asks
}
