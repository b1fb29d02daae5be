package disks

// This file has the one write rate that plans, raises and reports go by.

import (
	"cmp"
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

const (
	// minAgeForRate is how long a log must exist or be watched for its size to give a rate. The first batch on a new partition
	// is only seconds old, and would give many times the true rate.
	minAgeForRate = hour / 6
	// OneBatch is the time within which records count as written at once, and so say nothing about a rate.
	OneBatch = hour / 60
)

// Rate is how fast a partition is written, in bytes per second.
type Rate struct {
	// Planned is the higher of Mean and of Day plus the rise of the last hour. It is unknown with too little history.
	Planned model.Maybe[float64]
	// Mean, Day and Hour are 0 if they are unknown. Hour is set only if it raises Planned.
	Mean, Day, Hour float64
	Busiest         Stretches
	// isBatch is set if Planned is unknown, and the topic has no records but those of one batch or of its first minutes.
	isBatch bool
}

// Rates has the rate of each partition of a topic, by its number.
type Rates []Rate

// Of returns the rate of a partition, which is unknown if there is no such partition.
func (all Rates) Of(partition int32) (r Rate) {
	if int(partition) < len(all) {
		r = all[partition]
	}
	return r
}

// rates returns the rates of the topic with this traffic.
func (t Traffic) rates(s *model.Snapshot, report *forecast.Report, topic string) Rates {
	rates := make(Rates, max(0, s.Topics[topic].Partitions))
	hasHistory, mayGrow := t.Watched >= day, false
	for n := range rates {
		key := model.PartitionKey{Topic: topic, Partition: int32(n)}
		outlook, _ := report.Outlook(key)
		lastWritten := cmp.Or(outlook.Rose, outlook.Newest).Or(report.At)
		if report.At.Sub(lastWritten) > week {
			hasHistory, rates[n].Planned = true, model.Known(0.0)
			continue
		}

		oldest, _ := s.Partitions.Get(key).Oldest.Get()
		age := model.MaybeOf(report.At.Sub(oldest.Timestamp), oldest.Found).Or(0)
		newest := min(outlook.Newest.Or(report.At), lastWritten)
		isSpread := age >= minAgeForRate && newest.Sub(oldest.Timestamp) > OneBatch
		mayBeBatch := age < day && !outlook.Rose.IsKnown() // The newest timestamp is only an upper bound.
		hasHistory = hasHistory || isSpread && !mayBeBatch || outlook.GetsRecords

		var r Rate
		if t.Watched >= minAgeForRate || outlook.GetsRecords {
			r = t.watchedRate(n)
		}
		agreesWithPolls := outlook.GetsRecords && outlook.ByteRate.Or(0) <= 2*r.Day // A young log then began with no backlog.
		if isOlderThanPolls := age > t.Watched && t.Watched < week; isOlderThanPolls && (isSpread || agreesWithPolls) {
			r.Mean = t.overWholeDays(outlook.ByteRate.Or(0), age)
		}
		lacksSize := !outlook.ByteRate.IsKnown() || outlook.Rose.IsKnown() && outlook.RecordSize.Or(r.Mean) == 0
		r.Planned = model.MaybeOf(max(r.Mean, r.Planned.Or(0)), !lacksSize)
		rates[n] = r
		mayGrow = mayGrow || isSpread
	}
	if !hasHistory {
		return slices.Repeat(Rates{{isBatch: !mayGrow}}, len(rates))
	}
	return rates
}

// overWholeDays spreads the mean rate of a log over whole days, because a log of 25 hours can have two nightly bursts. That is
// safe only once the rate of a whole day is known.
func (t Traffic) overWholeDays(mean float64, age model.Millis) float64 {
	if t.Watched < day {
		return mean
	}
	days := float64(age) / float64(day)
	return mean * days / math.Ceil(days)
}
