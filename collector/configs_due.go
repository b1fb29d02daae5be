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

// dueWork builds a request per broker, for all configs or only those not marked as read.
func (cr *configReader) dueWork(p *poll, all bool) map[model.BrokerID]configWork {
	work := map[model.BrokerID]configWork{}
	wanted := func(a configKey) bool { return all || !cr.responded[a] }
	for id := range p.brokers {
		if wanted(configKey{broker: id}) {
			work[id] = configWork{broker: true}
		}
	}
	for topic := range cr.topology.topics {
		for _, id := range cr.brokersToAsk(topic) {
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

// Kafka does not notify clients of config changes, so they are polled. Between the full reads of
// ConfigsEvery only leaders are queried, since their settings decide what consumers lose.

// recheckConfigs marks topic configs to be read again from their leaders: in every poll if a group
// lags, otherwise as the read schedule says. Reads that returned an error are not repeated.
//
// A group lags if it has not reached the previous poll's high watermark. On a busy topic, every
// group is behind the current one.
func (cr *configReader) recheckConfigs(p *poll, schedule *model.ReadSchedule) {
	recheck := func(part *partition) {
		if a := (configKey{part.Leader, part.Key.Topic}); cr.responded[a] && cr.errors[a] == nil {
			cr.responded[a] = false
		}
	}
	cr.polls++
	if every := schedule.SettingsPolls; every > 0 && cr.polls%every == 0 {
		for _, part := range cr.topology.parts.All() {
			recheck(part)
		}
		return
	}
	for _, g := range cr.groups.groups {
		for key, read := range g.Offsets.All {
			if part := cr.topology.parts.Get(key); part != nil {
				commit, _ := read.Get()
				if end, known := p.before.Partitions.Get(key).End.Get(); !known || commit.Offset < end {
					recheck(part)
				}
			}
		}
	}
}

// outdatedConfigs lists the replicas not yet queried for a topic whose settings changed in this
// poll. Their old values would look like brokers that disagree.
func (cr *configReader) outdatedConfigs(p *poll) map[model.BrokerID]configWork {
	work := map[model.BrokerID]configWork{}
	for name, t := range cr.topology.topics {
		if !settingsChanged(p.before.Topics[name], t) {
			continue
		}
		for id, read := range t.Settings {
			if _, fresh := read.FreshSince(p.started); !fresh && cr.responded[configKey{id, name}] {
				work[id] = configWork{topics: append(work[id].topics, name)}
			}
		}
	}
	return work
}

func settingsChanged(before model.Topic, after *model.Topic) bool {
	for id, read := range after.Settings {
		now, _ := read.Get()
		if old, known := before.Settings[id].Get(); known && old != now {
			return true
		}
	}
	return false
}
