package collector

import "kafka-retention-exporter/model"

// Kafka does not notify clients of config changes, so they are polled. Between the full reads of
// ConfigsEvery only leaders are queried, since their settings decide what consumers lose.

// recheckConfigs marks topic configs to be read again from their leaders: in every poll if a group
// lags, otherwise as the read schedule says. Reads that returned an error are not repeated.
//
// A group lags if it has not reached the previous poll's high watermark. On a busy topic, every
// group is behind the current one.
func (p *poll) recheckConfigs() {
	st := &p.c.state
	recheck := func(part *partition) {
		if a := (configKey{part.Leader, part.Key.Topic}); st.configsRead[a] && st.configErrors[a] == nil {
			st.configsRead[a] = false
		}
	}
	st.pollsSinceConfigs++
	if every := st.schedule.SettingsPolls; every > 0 && st.pollsSinceConfigs%every == 0 {
		for _, part := range p.parts.All() {
			recheck(part)
		}
		return
	}
	for _, g := range p.groups {
		for key, read := range g.Offsets {
			if part := p.parts.Get(key); part != nil {
				commit, _ := read.Get()
				if end, known := p.before.Partitions[key].End.Get(); !known || commit.Offset < end {
					recheck(part)
				}
			}
		}
	}
}

// outdatedConfigs lists the replicas not yet queried for a topic whose settings changed in this
// poll. Their old values would look like brokers that disagree.
func (p *poll) outdatedConfigs() map[model.BrokerID]configWork {
	work := map[model.BrokerID]configWork{}
	for name, t := range p.topics {
		if !settingsChanged(p.before.Topics[name], t) {
			continue
		}
		for id, read := range t.Settings {
			if _, fresh := read.FreshSince(p.started); !fresh && p.c.state.configsRead[configKey{id, name}] {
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
