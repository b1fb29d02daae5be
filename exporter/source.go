package exporter

import (
	"context"

	"kafka-retention-exporter/model"
)

// Source reads a Kafka cluster. Package collector implements it.
type Source interface {
	// Poll reads the cluster once and always returns a snapshot. Snapshot.Problems lists what could
	// not be read before ctx ended, and Reached is false if no broker responded.
	Poll(ctx context.Context, now func() model.Instant) *model.Snapshot
	// Attend sets the read schedule: which reads later polls may defer, and until when.
	Attend(a model.ReadSchedule)
	// RecordTimes looks up offsets by timestamp on the partition leaders. Failed lookups are omitted
	// from the results and explained in the problems.
	RecordTimes(ctx context.Context, now func() model.Instant, q []model.TimestampLookup) ([]model.LookupResult, []model.Problem)
	// AwaitRecordTimes is RecordTimes, but also waits for the background lookups on tiered topics.
	AwaitRecordTimes(ctx context.Context, now func() model.Instant, q []model.TimestampLookup) ([]model.LookupResult, []model.Problem)
	// SampleOffsets reads the offsets of some pairs between two polls, which shows a loss that a consumer hides by
	// resetting itself. Pairs that could not be read are left out.
	SampleOffsets(ctx context.Context, now func() model.Instant, pairs []model.PairKey) []model.OffsetSample
	// RestoreGroups names the saved groups, which later polls look for even if no broker lists them.
	RestoreGroups(names []string)
	// Requests returns the number of requests sent to brokers since startup, by API name.
	Requests() map[string]int64
}

// topicFinder is a Source that can ask the brokers whether a topic does not exist, and what it would inherit. Without that,
// whatif cannot tell.
type topicFinder interface {
	LacksTopic(ctx context.Context, now func() model.Instant, topic string) bool
	Inherited(ctx context.Context, now func() model.Instant, topic string) []model.Inherited
}
