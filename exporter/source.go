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
	Attend(a model.Attention)
	// RecordTimes looks up offsets by timestamp on the partition leaders. Failed lookups are omitted
	// from the results and explained in the problems.
	RecordTimes(ctx context.Context, now func() model.Instant, q []model.TimeQuestion) ([]model.TimeAnswer, []model.Problem)
	// Requests returns the number of requests sent to brokers since startup, by API name.
	Requests() map[string]int64
}

// OffsetSampler is a Source that can read offsets between polls. Without it, a loss that a consumer
// hides by resetting itself can only be inferred. After a long poll it is called without pairs, and
// may then return samples that it took before that poll read the committed offsets.
type OffsetSampler interface {
	SampleOffsets(ctx context.Context, now func() model.Instant, pairs []model.PairKey) []model.OffsetSample
}

// restoringSource is a Source that can look for saved groups which the brokers do not list.
type restoringSource interface {
	RestoreGroups(names []string)
}

// awaitingSource is a Source that can wait for its background lookups on tiered topics.
type awaitingSource interface {
	AwaitRecordTimes(context.Context, func() model.Instant, []model.TimeQuestion) ([]model.TimeAnswer, []model.Problem)
}
