package collector

import (
	"cmp"

	"kafka-retention-exporter/model"
)

// configKey identifies a topic's config on one broker or, if topic is empty, the broker's own.
type configKey struct {
	broker model.BrokerID
	topic  string
}

// configWork is one DescribeConfigs request.
type configWork struct {
	topics []string
	broker bool // the broker's own settings too
}

func compareConfigKeys(a, b configKey) int {
	return cmp.Or(cmp.Compare(a.broker, b.broker), cmp.Compare(a.topic, b.topic))
}

// configWork builds a request per broker, for all configs or only those not marked as read.
func (p *poll) configWork(all bool) map[model.BrokerID]configWork {
	work := map[model.BrokerID]configWork{}
	wanted := func(a configKey) bool { return all || !p.c.state.configsRead[a] }
	for id := range p.brokers {
		if wanted(configKey{broker: id}) {
			work[id] = configWork{broker: true}
		}
	}
	for topic := range p.topics {
		for _, id := range p.replicasOf(topic) {
			if p.brokers[id] != nil && wanted(configKey{id, topic}) {
				w := work[id]
				w.topics = append(w.topics, topic)
				work[id] = w
			}
		}
	}
	return work
}

// configKeys lists the resources of a request.
func configKeys(b *brokerClient, w configWork) []configKey {
	keys := make([]configKey, 0, len(w.topics)+1)
	if w.broker {
		keys = append(keys, configKey{broker: b.id})
	}
	for _, topic := range w.topics {
		keys = append(keys, configKey{b.id, topic})
	}
	return keys
}
