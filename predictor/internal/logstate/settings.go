package logstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// SettingsCache lets partitions with equal settings share one copy.
type SettingsCache map[model.Settings]*model.Settings

// Trim clears the cache once most entries must be unused.
func (c SettingsCache) Trim(topics int) {
	if len(c) > 2*topics+spareSettings {
		clear(c)
	}
}

// resolve returns the leader's settings or, until a new leader's are read, those with the shortest retention.ms.
// It returns nil if none are known or access is now denied, since they may have changed. usual is
// returned if it is equal, which saves hashing them.
func (c SettingsCache) resolve(topic model.Topic, leader model.BrokerID, lastLeader model.Broker, usual *model.Settings) *model.Settings {
	set, found := topic.Settings[leader].Get()
	if !found {
		for _, r := range topic.Settings {
			if other, ok := r.Get(); ok && (!found || retention.Timed(&other) && (!retention.Timed(&set) || other.RetentionMs < set.RetentionMs)) {
				set, found = other, true
			}
		}
	}
	if !found || topic.Unreadable {
		return nil
	}
	set = set.On(lastLeader).Normalized()
	if set == *usual {
		return usual
	}
	shared := c[set]
	if shared == nil {
		shared = new(set)
		c[set] = shared
	}
	return shared
}
