package disks

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// Log is one replica of a partition.
type Log struct {
	Key           model.PartitionKey
	Broker        model.BrokerID
	Settings      model.Settings
	CheckInterval model.Millis // CheckInterval is the time between its broker's retention checks.
	Size          model.Bytes
	Age           model.Millis         // Age is that of its oldest record, or 0 if that is unknown.
	Rate          model.Maybe[float64] // Rate is in bytes per second.
	Busiest       Stretches
	// Delay is how old the timestamps of its records are on arrival, by which retention.ms deletes them sooner.
	Delay model.Millis
}

// LogOf returns a broker's replica of some size, with the leader's config, or with Kafka's defaults if that is unknown.
func LogOf(s *model.Snapshot, report *forecast.Report, key model.PartitionKey, broker model.BrokerID, size model.Bytes) Log {
	partition := s.Partitions.Get(key)
	partition.Key = key // The snapshot may lack the partition.
	outlook, _ := report.Outlook(key)
	return logOf(s, &partition, &outlook, report.At, broker, size)
}

// logOf is LogOf for a caller that has looked up the partition and its outlook for all replicas.
func logOf(s *model.Snapshot, partition *model.Partition, outlook *logs.Outlook, now model.Instant, broker model.BrokerID, size model.Bytes) Log {
	key := partition.Key
	settings, known := s.Topics[key.Topic].Settings[partition.Leader].Get()
	if !known {
		settings = model.DefaultSettings()
	}
	l := Log{Key: key, Broker: broker, Settings: settings, Size: size, Delay: outlook.Delay.Or(0)}
	l.CheckInterval = s.Brokers[broker].CheckInterval(settings.Policy)
	if oldest, _ := partition.Oldest.Get(); oldest.Found {
		l.Age, _ = model.RecordAge(oldest.Timestamp, now)
	}
	// A follower that is catching up is smaller than its leader, but grows to the same size.
	ofLeader, _ := partition.Size.Get()
	l.Rate = l.rateOf(outlook, cmp.Or(ofLeader.Bytes, size))
	return l
}

// plannedWith returns the log with the rate to plan with, or with that of a surge if that is higher. If the rate is unknown,
// it keeps the guess of rateOf, which then limits a raise.
func (l Log) plannedWith(r Rate, outlook *logs.Outlook) Log {
	if planned, isKnown := r.Planned.Get(); isKnown {
		surge, _ := outlook.Surge.Get()
		l.Rate, l.Busiest = model.Known(max(planned, surge.ByteRate.Or(0))), r.Busiest
	}
	return l
}

// rateOf returns how many bytes the log gets each second. Until a poll has seen records arrive, that is its full size over the
// age of its oldest record if that is old enough, or else over a retention.ms that is its only limit.
func (l Log) rateOf(outlook *logs.Outlook, size model.Bytes) model.Maybe[float64] {
	if surge, _ := outlook.Surge.Get(); surge.ByteRate.IsKnown() {
		return surge.ByteRate
	}
	if outlook.Rose.IsKnown() && outlook.ByteRate.IsKnown() {
		return outlook.ByteRate
	}
	if l.Age >= minAgeForRate {
		return model.Known(float64(size) / l.Age.Duration().Seconds())
	}
	retention := l.Settings.RetentionMs
	isOnlyLimit := retention > 0 && l.Settings.RetentionBytes < 0
	return cmp.Or(outlook.ByteRate, model.MaybeOf(float64(size)/retention.Duration().Seconds(), isOnlyLimit))
}
