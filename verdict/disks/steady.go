package disks

import (
	"kafka-retention-exporter/model"
)

// Steady is the size of one replica under a constant produce rate. It varies between Least, just
// after a retention check, and Most, just before one. OnDisk adds to Most the bytes produced during
// file.delete.delay.ms.
type Steady struct {
	Least, Mean, Most, OnDisk model.Bytes
	Rule                      model.Rule // the limit that applies first: RuleTime or RuleSize
}

// SteadyState returns a log's size at rate bytes per second, where check is the interval between
// retention checks. ok is false if the log has no limit.
//
// A check leaves rate * retention.ms, or retention.bytes, plus up to one segment. The log then
// grows for one interval. The mean includes half a segment and half an interval.
func SteadyState(s model.Settings, rate float64, check model.Millis) (Steady, bool) {
	s = s.OnDisk()
	segment := min(float64(s.SegmentBytes), rate*float64(s.RollAfter())/1000)
	between := rate * float64(check) / 1000
	delayed := rate * float64(s.FileDeleteDelay) / 1000
	bytes := model.Saturate[model.Bytes]
	var out Steady
	found := false
	consider := func(rule model.Rule, kept float64) {
		mean := kept + segment/2 + between/2
		if found && bytes(mean) >= out.Mean {
			return
		}
		found = true
		most := kept + segment + between
		out = Steady{
			Least: bytes(kept), Mean: bytes(mean), Most: bytes(most),
			OnDisk: bytes(most + delayed), Rule: rule,
		}
	}
	if age, ok := s.TimeLimit(); ok {
		consider(model.RuleTime, rate*float64(age)/1000)
	}
	if limit, ok := s.SizeLimit(); ok {
		consider(model.RuleSize, float64(limit))
	}
	return out, found
}
