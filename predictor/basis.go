package predictor

import "kafka-retention-exporter/model"

// Basis is the set of ways in which a forecast uses less than the full model. A forecast with any of
// them has loss estimates and a used ratio, but no floor. The zero value is the full model.
type Basis uint8

const (
	// TimeOnly means that retention.bytes is set but the log's size is unknown, so that only
	// retention.ms is applied. The used ratio is a lower bound and the loss may come earlier.
	TimeOnly Basis = 1 << iota
	// Arrival means that records have no timestamps and are dated by when the log end passed them.
	Arrival
)

// Has reports whether the set contains one.
func (b Basis) Has(one Basis) bool { return b&one != 0 }

// Names returns the label values of the set's members, sorted.
func (b Basis) Names() (names []string) {
	if b.Has(Arrival) {
		names = append(names, "arrival")
	}
	if b.Has(TimeOnly) {
		names = append(names, "time_only")
	}
	return names
}

// forecastSettings returns the settings that forecasts apply, and the resulting basis.
func (p *partition) forecastSettings(set model.Settings) (model.Settings, Basis) {
	if !limitedByTime(set) {
		return set, 0
	}
	var basis Basis
	if p.sizeUnknown(set) {
		set.RetentionBytes, basis = -1, TimeOnly
	}
	if p.arrivals != nil && p.local == nil { // segment files have modification times
		basis |= Arrival
	}
	return set, basis
}

func limitedByTime(set model.Settings) bool {
	set.RetentionBytes = -1
	return limited(set)
}

// sizeUnknown reports whether retention.bytes applies to a log of unknown size. DescribeLogDirs counts
// only the local segments of a tiered log.
func (p *partition) sizeUnknown(set model.Settings) bool {
	_, sized := set.SizeLimit()
	_, _, seen := p.volume.Last()
	return sized && (!seen || set.Tiered)
}
