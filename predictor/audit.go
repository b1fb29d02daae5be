package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/audit"
)

// Audit compares sampled forecasts with the deletions that followed. After an unforeseeable event, such as a config
// change, a forecast is not scored. A late floor, which is a deletion before Forecast.Floor, is counted even then.
type Audit struct {
	Deadlines  int64 // Deadlines counts the scored forecasts.
	BandHits   int64 // BandHits counts the scored forecasts whose deletion fell within the 90 % prediction interval.
	Errors     Errors
	Violations map[Cause]int64 // Violations counts the late floors by cause. Every cause has an entry.
	Recent     Recent
}

// Errors is a cumulative histogram of absolute forecast errors.
type Errors struct {
	Bounds []model.Millis // Bounds holds the upper bounds of the buckets, in ascending order.
	Counts []int64        // Counts[i] is the number of errors at or below Bounds[i].
	All    int64
	Sum    model.Millis
}

// Recent sums up the last forecasts that were scored, which means compared with the deletion that followed.
type Recent struct {
	Scored int
	Late   int                       // Late counts the forecasts whose floor was later than the deletion.
	Median model.Maybe[model.Millis] // Median is the median absolute error of the forecasts.
}

// Cause is why records were deleted before their Forecast.Floor, as in the metric audit_floor_violations_total. Each
// cause but Unexplained breaks one of the floor's assumptions, which docs/forecast.md lists.
type Cause int

// These are the causes of a deletion before its floor. docs/forecast.md explains each.
const (
	UncleanElection = Cause(audit.UncleanElection)
	Failover        = Cause(audit.Failover)
	ConfigChanged   = Cause(audit.ConfigChanged)
	DamagedIndex    = Cause(audit.DamagedIndex)
	Compaction      = Cause(audit.Compaction)
	BackDated       = Cause(audit.BackDated)
	ProduceCeiling  = Cause(audit.ProduceCeiling)
	RecordsDeleted  = Cause(audit.RecordsDeleted)
	Unexplained     = Cause(audit.Unexplained)
)

var causeLabels = [...]string{
	UncleanElection: "unclean_election", Failover: "failover", ConfigChanged: "config_changed",
	DamagedIndex: "index", Compaction: "compaction", BackDated: "back_dated",
	ProduceCeiling: "produce_ceiling", RecordsDeleted: "records_deleted", Unexplained: "unexplained",
}

// String returns the metric's label value.
func (c Cause) String() string { return label(causeLabels[:], int(c)) }

// Causes lists every cause.
func Causes() []Cause { return enumerate[Cause](len(causeLabels)) }

// errorBounds are the upper bounds of the buckets of the forecast error histogram. They suit retentions from minutes to
// weeks.
var errorBounds = [...]model.Millis{
	100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000,
	120_000, 300_000, 600_000, 1_800_000, 3_600_000, 10_800_000, 43_200_000,
}

// score accumulates the results of the audit. It implements audit.Recorder. Its counters only grow, and each new result
// discards the cached summary.
type score struct {
	scored, hits int64
	violations   [len(causeLabels)]int64
	counts       [len(errorBounds)]int64
	sum          model.Millis
	// misses and late are ring buffers of the last maxRecent forecasts: the absolute error, and whether the deletion came
	// before the floor.
	misses []model.Millis
	late   []bool
	cached *Audit
}

// Violated counts a deletion that came before its floor.
func (s *score) Violated(c audit.Cause) {
	s.violations[c]++
	s.cached = nil
}

// Scored adds the result of one forecast. miss is its absolute error.
func (s *score) Scored(miss model.Millis, inInterval, floorLate bool) {
	if s.scored < maxRecent {
		s.misses = append(s.misses, 0)
		s.late = append(s.late, false)
	}
	slot := s.scored % maxRecent
	s.misses[slot] = miss
	s.late[slot] = floorLate
	s.scored++
	s.sum += miss
	s.cached = nil
	if inInterval {
		s.hits++
	}
	firstBucket, _ := slices.BinarySearch(errorBounds[:], miss)
	for i := firstBucket; i < len(s.counts); i++ {
		s.counts[i]++
	}
}

// summary returns the results so far as an Audit. It is cached until the next result arrives.
func (s *score) summary() Audit {
	if s.cached != nil {
		return *s.cached
	}
	a := Audit{
		Deadlines:  s.scored,
		BandHits:   s.hits,
		Violations: make(map[Cause]int64, len(s.violations)),
		Recent:     Recent{Scored: len(s.misses)},
		Errors: Errors{
			Bounds: slices.Clone(errorBounds[:]), Counts: slices.Clone(s.counts[:]), All: s.scored, Sum: s.sum,
		},
	}
	for _, c := range Causes() {
		a.Violations[c] = s.violations[c]
	}
	for _, late := range s.late {
		if late {
			a.Recent.Late++
		}
	}
	if sorted := slices.Clone(s.misses); len(sorted) > 0 {
		slices.Sort(sorted)
		a.Recent.Median = model.Known(sorted[len(sorted)/2])
	}
	s.cached = &a
	return a
}
