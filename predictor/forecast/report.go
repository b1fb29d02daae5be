package forecast

import (
	"iter"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/logs/audit"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
)

// Report holds the forecasts that follow from one poll. The forecasts, ordered by group, topic and partition, and the
// outlooks of all polled partitions are stored as encoded bytes, and are read through the methods.
type Report struct {
	At model.Instant
	// Replicas holds an outlook for each replica whose segment files the exporter reads.
	Replicas map[model.PartitionKey]logs.ReplicaOutlook
	// Groups holds an outlook for each group whose offsets can expire, by group name.
	Groups map[string]GroupOutlook
	// IdleSince has, for each group with forecasts and without members, the time since which no poll has seen a member or a new commit.
	// That is 0 if none ever has.
	IdleSince      map[string]model.Instant
	WithoutOffsets TopicsWithoutOffsets
	// ExpiredAndLeft has the groups that have left a topic with unread records, and whose offsets there have since expired. They
	// have no forecast on it.
	ExpiredAndLeft map[model.ReaderKey]bool
	// Successors has, for a group with an alert, the new ID that has just taken over from it without being seen to read its backlog.
	// Such a group does not count as replaced.
	Successors map[string]string
	// Remembered has the groups and topics that have no forecasts any longer, because their offsets have gone.
	Remembered remembered.List
	// UnknownGroups holds the groups whose partitions cannot be determined.
	UnknownGroups map[string]Reason
	// Audit is the accuracy of earlier forecasts.
	Audit audit.Results
	// ReadSchedule tells the collector which reads from Kafka the next polls may put off, and until when.
	ReadSchedule model.ReadSchedule
	// Sample lists the groups and partitions where unread records may soon be deleted, or where the group may rewind to
	// records that it has skipped. Until the next poll, the caller should read their offsets every model.SampleInterval
	// and pass them to ObserveSamples.
	Sample []model.PairKey
	// Losses are the recorded losses, the most recently updated first. Successive reports share the
	// list while it does not change.
	Losses []losses.Record
	// DroppedLosses is empty unless Losses is incomplete, because there were too many.
	DroppedLosses []losses.Dropped

	packed packedReport
}

// TopicsWithoutOffsets has the topics that groups may read although they have no offset there.
type TopicsWithoutOffsets struct {
	// Former has, by group, the sorted topics on which offsets of it have gone, and which it is not known to have left.
	Former map[string][]string
	// Waiting has, by group, the sorted topics on which it has never had an offset, although records were waiting while its
	// members had the topic.
	Waiting map[string][]string
}

// With returns a copy of the report that has the given forecasts and outlooks in place of its own.
func (r Report) With(pairs []Pair, outlooks map[model.PartitionKey]logs.Outlook) *Report {
	r.packed = pack(r.At, pairs, outlooks)
	return &r
}

// WithPairs returns a copy of the report that has the given forecasts in place of its own, and shares its outlooks. It leaves
// out the forecasts on partitions that the report lacks.
func (r Report) WithPairs(pairs []Pair) *Report {
	r.packed.dropForecasts()
	r.packed.packPairs(pairs)
	return &r
}

// Len returns the number of forecasts in the report, which has one per group and partition.
func (r *Report) Len() int { return len(r.packed.pairs) }

// Key returns the key of the i-th pair. It is much cheaper than Pair.
func (r *Report) Key(i int) model.PairKey { return r.packed.key(i) }

// Pair returns the forecast of the i-th pair.
func (r *Report) Pair(i int) (f Pair) {
	r.packed.load(i, &f)
	return f
}

// AppendPairs appends the forecasts of the pairs in [from, to). It saves the copies that Pair makes.
func (r *Report) AppendPairs(pairs []Pair, from, to int) []Pair {
	first := len(pairs)
	pairs = slices.Grow(pairs, to-from)[:first+to-from]
	for i := from; i < to; i++ {
		r.packed.load(i, &pairs[first+i-from])
	}
	return pairs
}

// All yields the forecasts in order. Callers must not modify a yielded forecast, or keep it beyond its iteration.
func (r *Report) All() iter.Seq2[int, *Pair] {
	return func(yield func(int, *Pair) bool) {
		var f Pair
		for i := range r.Len() {
			r.packed.load(i, &f)
			if !yield(i, &f) {
				return
			}
		}
	}
}

// Map returns a copy of the report in which each forecast is replaced by the result of other. That must be a forecast for the
// same pair.
func (r *Report) Map(other func(*Pair) *Pair) *Report {
	out := *r
	out.packed.dropForecasts()
	out.packed.groups, out.packed.pairs = r.packed.groups, slices.Clone(r.packed.pairs)
	rows := newForecastRows(r.packed.at, len(r.packed.partitions.Keys()), 0)
	for i, f := range r.All() {
		pair := &out.packed.pairs[i]
		pair.row = rows.add(pair.partition, other(f))
	}
	out.packed.forecasts = rows.finish()
	return &out
}

// Only returns a copy of the report with the forecasts of the groups and topics that selects accepts.
func (r *Report) Only(selects func(model.ReaderKey) bool) *Report {
	out := *r
	out.packed.pairs, out.packed.calm = nil, nil
	for reader := range r.Readers() {
		if selects(reader.Key) {
			out.packed.pairs = append(out.packed.pairs, r.packed.pairs[reader.From:reader.To]...)
		}
	}
	return &out
}

// Reader is one group on one topic. Its forecasts, one for each partition, are those at the positions [From, To) of a report.
type Reader struct {
	Key      model.ReaderKey
	From, To int
}

// Readers yields the groups and topics that have forecasts, in order.
func (r *Report) Readers() iter.Seq[Reader] {
	return func(yield func(Reader) bool) {
		for from := 0; from < r.Len(); {
			reader := r.readerFrom(from)
			if !yield(reader) {
				return
			}
			from = reader.To
		}
	}
}

// Reader returns a group on a topic. From and To are equal if it has no forecast.
func (r *Report) Reader(key model.ReaderKey) Reader {
	first, found := sort.Find(r.Len(), func(i int) int { return key.Compare(r.Key(i).Reader()) })
	if !found {
		return Reader{Key: key}
	}
	return r.readerFrom(first)
}

// readerFrom returns the reader whose first forecast is at a position.
func (r *Report) readerFrom(first int) Reader {
	reader := Reader{Key: r.Key(first).Reader(), From: first, To: first + 1}
	for reader.To < r.Len() && r.Key(reader.To).Reader() == reader.Key {
		reader.To++
	}
	return reader
}

// WriteRate returns that field of a partition's outlook, at a fraction of the cost of Outlook.
func (r *Report) WriteRate(key model.PartitionKey) (rate model.Maybe[float64]) {
	if rank, ok := r.packed.partitions.Rank(key); ok {
		rate = r.packed.outlookHead(rank).writeRate
	}
	return rate
}

// WriteRateOn returns the sum of the write rates on a reader's partitions. It is unknown if one of them is.
func (r *Report) WriteRateOn(reader Reader) model.Maybe[float64] {
	var sum float64
	for _, pair := range r.packed.pairs[reader.From:reader.To] {
		rate := r.packed.outlookHead(pair.partition).writeRate
		if !rate.IsKnown() {
			return rate
		}
		sum += rate.Or(0)
	}
	return model.Known(sum)
}

// Outlook returns the outlook of a partition. ok is false if the partition was not polled.
func (r *Report) Outlook(key model.PartitionKey) (o logs.Outlook, ok bool) {
	rank, ok := r.packed.outlookRank(key)
	if ok {
		o = r.packed.outlook(rank)
	}
	return o, ok
}

// Bases yields that field of each outlook in which it is set, at a fraction of the cost of Outlook.
func (r *Report) Bases() iter.Seq2[model.PartitionKey, logs.Basis] {
	return func(yield func(model.PartitionKey, logs.Basis) bool) {
		for rank, key := range r.packed.partitions.Keys() {
			if basis := r.packed.outlookHead(int32(rank)).basis; basis != 0 && !yield(key, basis) {
				return
			}
		}
	}
}

// TopicReport holds the forecasts for one topic under retention limits that it need not have.
type TopicReport struct {
	At         model.Instant
	Pairs      []Pair // Pairs is ordered by group and partition.
	Partitions map[model.PartitionKey]logs.Outlook
}

// Without returns the report without some forecasts, which is t itself if it has none of those.
func (t *TopicReport) Without(isLeftOut func(*Pair) bool) *TopicReport {
	matches := func(f Pair) bool { return isLeftOut(&f) }
	if !slices.ContainsFunc(t.Pairs, matches) {
		return t
	}
	return &TopicReport{At: t.At, Pairs: slices.DeleteFunc(slices.Clone(t.Pairs), matches), Partitions: t.Partitions}
}

// Groups yields the forecasts of one group at a time, with the index in Pairs of the first.
func (t *TopicReport) Groups() iter.Seq2[int, []Pair] {
	return func(yield func(int, []Pair) bool) {
		for from, to := 0, 0; from < len(t.Pairs); from = to {
			for to < len(t.Pairs) && t.Pairs[to].Key.Group == t.Pairs[from].Key.Group {
				to++
			}
			if !yield(from, t.Pairs[from:to]) {
				return
			}
		}
	}
}

// Report returns the forecasts in the form that verdicts are made from.
func (t *TopicReport) Report() *Report {
	return Report{At: t.At}.With(t.Pairs, t.Partitions)
}

// GroupOutlook is the forecast for a group as a whole.
type GroupOutlook struct {
	// OffsetsExpire is the earliest time at which a committed offset of the group may expire. It is model.Forever while
	// no offset can expire. It is unknown if the exporter did not see the event from which offsets.retention.minutes
	// counts, such as the last member leaving.
	OffsetsExpire model.Maybe[model.Instant]
	// OffsetsRetention is the shortest offsets.retention.minutes of the brokers.
	OffsetsRetention model.Millis
}

// MayLackOffsetsOf reports whether a group may have committed offsets that the report lacks: either they could not be
// determined, or the group is missing from the snapshot after a request for the groups has failed.
func (r *Report) MayLackOffsetsOf(group string, s *model.Snapshot) bool {
	if reason, unknown := r.UnknownGroups[group]; unknown {
		// A group that commits nothing has no offsets to miss.
		return reason != NoCommit
	}
	if _, listed := s.Groups[group]; listed {
		return false
	}
	return slices.ContainsFunc(s.Problems, func(p model.Problem) bool {
		return p.Stage == model.StageGroups && (p.Group == "" || p.Group == group)
	})
}
