package disks

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

const (
	hour = model.Millis(3_600_000)
	day  = 24 * hour
	week = 7 * day
	// HoursNeeded is how many hours of traffic a rate goes by: the last day, and the week before it.
	HoursNeeded = int((week + day) / hour)
)

// Traffic is what polls have seen arrive on a topic. The zero value has seen nothing.
type Traffic struct {
	Watched model.Millis
	Hours   Hours
	// Shares has each partition's bytes relative to those of the busiest, by partition number.
	Shares []float64
}

// TrafficOf returns the traffic of a topic.
type TrafficOf func(topic string) Traffic

// Rates returns the rates of a topic. A nil function has seen no traffic.
func (of TrafficOf) Rates(s *model.Snapshot, report *forecast.Report, topic string) Rates {
	var t Traffic
	if of != nil {
		t = of(topic)
	}
	return t.rates(s, report, topic)
}

// Hours sums up what the busiest partition has got in each hour. Its rates are in bytes per second.
type Hours struct {
	mean, day, last float64
	// withRise is the rate of the last day, plus what the last hour had above the same hour of each earlier day.
	withRise float64
	busiest  []float64 // This has the most bytes that arrived in 0, 1, 2 and more consecutive hours.
}

// FirstHour stands in for the Hours of a topic that has been watched for less than one.
func FirstHour(rate float64) Hours { return Hours{mean: rate, day: rate, withRise: rate} }

// SumUp returns the Hours for the bytes of some consecutive hours. There must be at least one.
func SumUp(hourly []model.Bytes) Hours {
	hourly = hourly[max(0, len(hourly)-HoursNeeded):]
	count := len(hourly)
	totals := make([]float64, count+1)
	for i, bytes := range hourly {
		totals[i+1] = totals[i] + float64(bytes)
	}
	rateOfLast := func(hours int) float64 { return (totals[count] - totals[count-hours]) / float64(hours) / 3600 }
	h := Hours{day: rateOfLast(min(24, count)), last: rateOfLast(1), busiest: make([]float64, count+1)}
	for hours := range h.busiest {
		for end := hours; end <= count; end++ {
			h.busiest[hours] = max(h.busiest[hours], totals[end]-totals[end-hours])
		}
	}
	if count <= 24 {
		h.mean, h.withRise = h.day, max(h.day, h.last)
		return h
	}
	var sameHour model.Bytes
	for i := count - 1 - 24; i >= 0; i -= 24 {
		sameHour = max(sameHour, hourly[i])
	}
	h.mean = rateOfLast(24 * min(7, count/24))
	h.withRise = h.day + max(0, h.last-float64(sameHour)/3600)
	return h
}

// watchedRate returns the rate of a partition by the polls alone.
func (t Traffic) watchedRate(partition int) Rate {
	if partition >= len(t.Shares) {
		return Rate{}
	}
	h, share := t.Hours, t.Shares[partition]
	r := Rate{Planned: model.Known(share * h.withRise), Mean: share * h.mean, Day: share * h.day, Busiest: Stretches{h.busiest, share}}
	if h.withRise > h.day {
		r.Hour = share * h.last
	}
	return r
}

// Stretches says how much a partition has got in its busiest stretch of each length. The zero value knows none.
type Stretches struct {
	ofBusiestPartition []float64
	share              float64
}

// longest returns the length of the longest stretch that is known.
func (s Stretches) longest() model.Millis {
	return model.Millis(max(0, len(s.ofBusiestPartition)-1)) * hour
}

// bytesIn returns the bytes of the busiest stretch that is no longer than a period. It interpolates between whole hours.
func (s Stretches) bytesIn(period model.Millis) float64 {
	longest := model.Millis(len(s.ofBusiestPartition) - 1)
	if longest < 0 {
		return 0
	}
	shorter, longer := s.ofBusiestPartition[min(period/hour, longest)], s.ofBusiestPartition[min(period/hour+1, longest)]
	return s.share * (shorter + (longer-shorter)*float64(period%hour)/float64(hour))
}
