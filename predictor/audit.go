package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/audit"
)

// Audit compares sampled forecasts with the deletions that followed. A forecast is scored, which means that its error
// is recorded, unless an unforeseeable event such as a config change came in between. A deletion before Forecast.Floor,
// the promised lower bound on its time, is counted even after such an event.
type Audit struct {
	Deadlines int64 // Deadlines counts the forecasts that were compared with the actual deletion.
	BandHits  int64 // BandHits counts the forecasts whose 90 % prediction interval contained the actual deletion time.
	Errors    Errors
	// Violations counts, by cause, the deletions that came before Forecast.Floor, the promised lower bound on their time.
	// Every cause has an entry.
	Violations map[Cause]int64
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
	// Late counts the forecasts whose lower bound on the deletion time (Forecast.Floor) was after the actual deletion.
	Late   int
	Median model.Maybe[model.Millis] // Median is the median absolute error of the forecasts.
}

// Cause is why records were deleted before Forecast.Floor, the promised lower bound on their deletion time. Each cause
// but Unexplained breaks an assumption of that bound; docs/design/forecast.md lists the assumptions.
type Cause int

// These are the reasons why a deletion can come before its forecast lower bound. docs/design/forecast.md explains each.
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

// String returns the cause's name as it appears in metric labels.
func (c Cause) String() string { return label(causeLabels[:], int(c)) }

// Causes lists every cause.
func Causes() []Cause { return enumerate[Cause](len(causeLabels)) }

// errorBounds are the upper bounds of the buckets of the forecast error histogram. They suit retentions from minutes to
// weeks.
var errorBounds = [...]model.Millis{
	100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000,
	120_000, 300_000, 600_000, 1_800_000, 3_600_000, 10_800_000, 43_200_000,
}

// score accumulates how well past forecasts matched the actual deletions. It implements audit.Recorder. Its counters
// only grow, and each new result discards the cached summary.
type score struct {
	scored, hits int64
	violations   [len(causeLabels)]int64
	counts       [len(errorBounds)]int64
	sum          model.Millis
	// misses and late are ring buffers of the last maxRecent forecasts. misses holds each absolute error, and late says
	// whether the deletion came before the forecast's lower bound.
	misses []model.Millis
	late   []bool
	cached *Audit
}

// Violated counts, under cause c, a deletion that came before the forecast's lower bound on its time.
func (s *score) Violated(c audit.Cause) {
	s.violations[c]++
	s.cached = nil
}

// Scored adds the result of comparing one forecast with the actual deletion. miss is the absolute error. inInterval is
// set if the deletion fell within the prediction interval, and floorLate if it came before the forecast's lower bound.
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

// summary returns the accuracy of the forecasts so far. The result is cached until another forecast is scored.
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
