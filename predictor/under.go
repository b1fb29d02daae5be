package predictor

import (
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/lookup"
)

// ReportUnder forecasts one topic as if it had the given retention.ms and retention.bytes, where -1 means no limit. The
// call changes no later forecast. Until the next Observe, all results for a topic list the same groups and partitions
// in the same order. alsoRequired names groups that count as required beside those of the rules, and may be nil.
func (p *Predictor) ReportUnder(
	topic string, retentionMs model.Millis, retentionBytes model.Bytes, alsoRequired func(group, topic string) bool, now model.Instant,
) *forecast.TopicReport {
	r := &forecast.TopicReport{At: now, Partitions: map[model.PartitionKey]forecast.Outlook{}}
	if p.snapshot == nil {
		return r
	}
	if !p.index.described {
		p.describeTopics(p.entries(map[string]forecast.Reason{}))
	}
	for _, part := range p.partitions.Topic(topic) {
		p.reportPartitionUnder(r, part, retentionMs, retentionBytes, alsoRequired)
	}
	slices.SortStableFunc(r.Pairs, func(a, b forecast.Pair) int { return strings.Compare(a.Key.Group, b.Key.Group) })
	return r
}

// reportPartitionUnder adds the forecasts and the outlook of one partition to r, as if it had the given
// retention.ms and retention.bytes. It swaps the log's settings for the duration of the call.
func (p *Predictor) reportPartitionUnder(
	r *forecast.TopicReport, part *partition, retentionMs model.Millis, retentionBytes model.Bytes, alsoRequired func(group, topic string) bool,
) {
	log := part.state.Log()
	actual := log.Settings()
	if log.HasSettings() {
		other := *actual
		other.RetentionMs, other.RetentionBytes = retentionMs, retentionBytes
		log.Configure(new(other.Normalized()))
		defer log.Configure(actual)
	}
	fc := p.forecasters[0].reset(part, r.At)
	// Timestamps were looked up only as precisely as the actual limits need, so accept that precision.
	fc.minTolerance = lookup.CoarseTolerance(actual)
	for i := p.index.firstEntry[part.rank]; i >= 0; i = p.index.entries[i].next {
		e := &p.index.entries[i]
		var f forecast.Pair
		fc.forecast(&f, e)
		if e.pair != nil {
			// This sets f.Incomplete. What follows from hypothetical settings is not stored for later reports.
			holdConclusions(&f, e.pair, p.snapshot.Started, r.At)
		}
		p.index.addTopicFields(e, &f)
		fc.settleStatus(&f, e.required || alsoRequired != nil && alsoRequired(f.Key.Group, f.Key.Topic))
		r.Pairs = append(r.Pairs, f)
	}
	r.Partitions[part.key] = fc.outlook()
}
