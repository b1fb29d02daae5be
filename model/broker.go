package model

import "cmp"

// Kafka's defaults, used if a broker does not return its config.
const (
	defaultCheckInterval  Millis = 300_000 // log.retention.check.interval.ms
	defaultCleanerBackoff Millis = 15_000  // log.cleaner.backoff.ms
	defaultRemoteTask     Millis = 30_000  // remote.log.manager.task.interval.ms
)

// CheckInterval returns the time between retention checks of the local segments of a topic with the
// given policy. The log cleaner runs those of compacted topics.
func (b Broker) CheckInterval(p Policy) Millis {
	set, _ := b.Settings.Get()
	if p.Compacts() {
		return cmp.Or(max(0, set.CleanerBackoff), defaultCleanerBackoff)
	}
	return cmp.Or(max(0, set.CheckInterval), defaultCheckInterval)
}

// RemoteCheckInterval returns the time between retention checks of remote segments.
func (b Broker) RemoteCheckInterval() Millis {
	set, _ := b.Settings.Get()
	return cmp.Or(max(0, set.RemoteTaskMs), defaultRemoteTask)
}

// Release returns the Kafka release that the broker runs, or the zero Release, which counts as the newest.
func (b Broker) Release() Release {
	version, _ := b.Version.Get()
	release, err := ParseRelease(version)
	if err != nil {
		return Release{}
	}
	return release
}
