package logstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// SettingsCache lets partitions with equal settings share one copy.
type SettingsCache map[model.Settings]*model.Settings

// Trim empties the cache once it has far more entries than there are topics, because most of them must then be unused.
func (c SettingsCache) Trim(topics int) {
	if len(c) > 2*topics+spareSettings {
		clear(c)
	}
}

// resolve returns a topic's settings as a pointer that partitions with equal settings share. It prefers the settings
// that the broker with the id leader has reported. lastLeader is the partition's last known leader, which decides
// whether Apache Kafka's retention rules apply. resolve returns nil if no settings are known, or if access to them is
// denied and they may have changed unseen. If the settings equal *previous, it returns previous, to save a map lookup.
func (c SettingsCache) resolve(topic model.Topic, leader model.BrokerID, lastLeader model.Broker, previous *model.Settings) *model.Settings {
	set, found := topic.Settings[leader].Get()
	// If the leader has not reported the topic's settings yet, use those of the broker with the shortest retention.ms.
	if !found {
		set, found = shortestRetention(topic)
	}
	if !found || topic.Unreadable {
		return nil
	}
	set = set.On(lastLeader).Normalized()
	if set == *previous {
		return previous
	}
	shared := c[set]
	if shared == nil {
		shared = new(set)
		c[set] = shared
	}
	return shared
}

// shortestRetention returns, of the settings that brokers have reported for a topic, the ones with the shortest
// retention.ms.
func shortestRetention(topic model.Topic) (shortest model.Settings, found bool) {
	for _, read := range topic.Settings {
		set, ok := read.Get()
		if !ok {
			continue
		}
		shorter := retention.Timed(&set) && (!retention.Timed(&shortest) || set.RetentionMs < shortest.RetentionMs)
		if !found || shorter {
			shortest, found = set, true
		}
	}
	return shortest, found
}
