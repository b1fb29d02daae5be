package disks

import "kafka-retention-exporter/model"

// Steady is the size of one replica under a constant produce rate. It varies between Least, just
// after a retention check, and Most, just before one. OnDisk adds to Most the bytes produced during
// file.delete.delay.ms.
type Steady struct {
	Least, Mean, Most, OnDisk model.Bytes
	Rule                      model.Rule // the limit that applies first: RuleTime or RuleSize
}

// Steady returns the size that the log, or its local part if it is tiered, reaches at its rate. ok is false if no limit bounds
// that size. retention.ms does so only if the rate is known.
//
// A retention check leaves rate * (retention.ms - delay), or retention.bytes, plus up to one segment. The log then
// grows for one interval. The mean includes half a segment and half an interval.
func (l Log) Steady() (steady Steady, ok bool) {
	s := l.Settings.OnDisk()
	writtenIn := func(time model.Millis) float64 { return l.Rate.Or(0) * float64(time) / 1000 }
	var kept, segment float64
	var rule model.Rule
	if age, limited := s.TimeLimit(); limited && l.Rate.IsKnown() {
		age = max(0, age-l.Delay)
		kept, rule, ok = l.mostWritten(age), model.RuleTime, true
		segment = l.mostWritten(model.Sum(age, s.RollAfter())) - kept
	}
	if size, limited := s.SizeLimit(); limited && (!ok || float64(size) < kept) {
		kept, rule, ok = float64(size), model.RuleSize, true
		segment = l.mostWritten(s.RollAfter())
	}
	if !ok {
		return Steady{}, false
	}
	excess := min(float64(s.SegmentBytes), max(0, segment)) + writtenIn(l.CheckInterval)
	bytes := model.Saturate[model.Bytes]
	return Steady{
		Least: bytes(kept), Mean: bytes(kept + excess/2), Most: bytes(kept + excess),
		OnDisk: bytes(kept + excess + writtenIn(s.FileDeleteDelay)), Rule: rule,
	}, true
}

// mostWritten returns the bytes that the log gets in a period: those at its rate, and at least those of its busiest stretch.
func (l Log) mostWritten(period model.Millis) float64 {
	atRate := func(time model.Millis) float64 { return l.Rate.Or(0) * float64(time) / 1000 }
	// A stretch that is shorter than the period is filled up at the rate. Whole days keep a nightly burst from counting twice.
	filledUp := func(stretch model.Millis) float64 { return l.Busiest.bytesIn(stretch) + atRate(period-stretch) }
	wholeDays := min(period, l.Busiest.longest()) / day * day
	return max(atRate(period), l.Busiest.bytesIn(period), filledUp(period%day), filledUp(wholeDays))
}

// Growth returns how much more disk space the log takes at its steady size than now. ok is false if no limit bounds that size.
func (l Log) Growth() (growth model.Bytes, ok bool) {
	steady, ok := l.Steady()
	return max(0, steady.OnDisk-l.Size), ok
}
