package audit

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/enum"
)

// Results compare sampled forecasts with the deletions that followed. A forecast is scored, which means that its error
// is recorded, unless an unforeseeable event such as a config change came in between. A deletion before the floor,
// the promised lower bound on its time, is counted even after such an event.
type Results struct {
	Deadlines    int64 // Deadlines counts the forecasts that were compared with the actual deletion.
	IntervalHits int64 // IntervalHits counts the forecasts whose 90 % prediction interval contained the actual deletion time.
	Errors       Errors
	// Violations counts, by cause, the deletions that came before the floor, the promised lower bound on their time.
	// Every cause has an entry.
	Violations map[Cause]int64
}

// Errors is a cumulative histogram of absolute forecast errors.
type Errors struct {
	Bounds []model.Millis // Bounds holds the upper bounds of the buckets, in ascending order.
	Counts []int64        // Counts[i] is the number of errors at or below Bounds[i].
	All    int64
	Sum    model.Millis
}

// Cause is why records were deleted before the floor, the promised lower bound on their deletion time. Each cause
// but Unexplained breaks an assumption of that bound; docs/design/decisions.md lists the assumptions.
type Cause int

// These are the causes of an early deletion.
const (
	UncleanElection  Cause = iota + 1 // A replica that was out of sync became the leader, or the log was truncated.
	Failover                          // Another replica, whose segment boundaries differ, became the leader.
	ConfigChanged                     // retention.ms or retention.bytes changed, or began or ceased to apply.
	DamagedIndex                      // The deletion followed a broker restart, which suggests a damaged time index.
	Compaction                        // The topic is compacted.
	BackDated                         // An empty log received records with old timestamps.
	PeakRateExceeded                  // The log reached retention.bytes faster than was thought possible.
	RecordsDeleted                    // A client called DeleteRecords.
	Unexplained                       // None of the other causes fits.
)

var causeLabels = [...]string{
	UncleanElection: "unclean_election", Failover: "failover", ConfigChanged: "config_changed",
	DamagedIndex: "index", Compaction: "compaction", BackDated: "back_dated",
	PeakRateExceeded: "produce_ceiling", RecordsDeleted: "records_deleted", Unexplained: "unexplained",
}

// String returns the cause's name as it appears in metric labels.
func (c Cause) String() string { return enum.Label(causeLabels[:], c) }

// Causes lists every cause.
func Causes() []Cause { return enum.Values[Cause](causeLabels[:]) }
