package lowering

import (
	"cmp"
	"iter"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// Predictor forecasts a topic as if it had other retention limits, as [predictor.Predictor.ReportUnder] does.
// ReportUnder returns nil if the implementation cannot make such a forecast.
type Predictor interface {
	ReportUnder(topic string, age model.Millis, size model.Bytes, alsoRequired func(group, topic string) bool, now model.Instant) *forecast.TopicReport
}

// Poll holds the snapshot and the forecasts of a poll that reached a broker.
type Poll struct {
	Snapshot *model.Snapshot
	Report   *forecast.Report
	// Predictor must not have observed a later poll than Snapshot.
	Predictor Predictor
	// Interval is the time between two polls.
	Interval model.Millis
	// Readers says which group must read which topic. It is never nil.
	Readers *unread.Requirements
	// Verdicts are those of this poll or the one before, and say who is a visitor. Without them, a visitor must read.
	Verdicts []verdict.Verdict
	// Reviser can repeat the poll's forecasts. It is nil if Report must not be replaced, as in a dry run of protect.
	Reviser Reviser

	byTopic    map[string][]forecast.Reader // byTopic is filled by the first call of readersOf.
	remembered map[string][]string          // remembered is filled by the first call of Remembered.
}

// Reviser repeats the forecasts of a poll with facts that were learned only after that poll, such as the committed
// offsets that protect has saved in its state topic. Revise returns the new report.
type Reviser interface {
	Revise(Requirements) *forecast.Report
}

// Requirements are facts that the predictor cannot read from a snapshot. They are passed on to
// [predictor.Predictor.Revise].
type Requirements struct {
	// Readers says which group must read which topic.
	Readers unread.Requirements
	// Offsets are the last known committed offsets, which may since have expired in Kafka.
	Offsets []predictor.LastOffset
	// Skips are the offset ranges that groups may have jumped over, unread, after their committed offsets expired.
	Skips []losses.Record
}

// Group returns what is known of a group on a topic, apart from its forecasts.
func (p *Poll) Group(name, topic string) unread.Group {
	return unread.Group{Requirement: p.Readers.Of(p.Snapshot, name, topic), IsVisitor: verdict.IsVisitor(p.Verdicts, name, topic)}
}

// Under forecasts a topic as if it had the given retention limits, and leaves out the exempt groups. It returns an empty report if
// the predictor cannot forecast under other limits.
func (p *Poll) Under(topic string, limits topicconfig.Limits) *forecast.TopicReport {
	isExempt := func(f *forecast.Pair) bool { return p.Readers.Of(p.Snapshot, f.Key.Group, topic).Exempt() }
	return p.AllUnder(topic, limits).Without(isExempt)
}

// AllUnder is Under with all groups.
func (p *Poll) AllUnder(topic string, limits topicconfig.Limits) *forecast.TopicReport {
	r := p.Predictor.ReportUnder(topic, limits.Age, limits.Size, p.Readers.IsRequired, p.Report.At)
	return cmp.Or(r, &forecast.TopicReport{At: p.Report.At})
}

func (p *Poll) readersOf(topic string) []forecast.Reader {
	if p.byTopic == nil {
		p.byTopic = map[string][]forecast.Reader{}
		for reader := range p.Report.Readers() {
			p.byTopic[reader.Key.Topic] = append(p.byTopic[reader.Key.Topic], reader)
		}
	}
	return p.byTopic[topic]
}

// Remembered returns the groups of [unread.Requirements.RememberedReaders] on a topic.
func (p *Poll) Remembered(topic string) []string {
	if p.remembered == nil {
		p.remembered = p.Readers.RememberedReaders(p.Snapshot, p.Report)
	}
	return p.remembered[topic]
}

// GroupsOn yields the poll's forecasts for a topic, one group at a time. They are valid only during their iteration.
func (p *Poll) GroupsOn(topic string) iter.Seq[[]forecast.Pair] {
	return func(yield func([]forecast.Pair) bool) {
		var pairs []forecast.Pair
		for _, reader := range p.readersOf(topic) {
			if pairs = p.Report.AppendPairs(pairs[:0], reader.From, reader.To); !yield(pairs) {
				return
			}
		}
	}
}

// AsItIs returns the poll's forecasts for a topic.
func (p *Poll) AsItIs(topic string) *forecast.TopicReport {
	count := 0
	for _, reader := range p.readersOf(topic) {
		count += reader.To - reader.From
	}
	r := &forecast.TopicReport{At: p.Report.At, Pairs: make([]forecast.Pair, 0, count), Partitions: map[model.PartitionKey]logs.Outlook{}}
	for _, reader := range p.readersOf(topic) {
		r.Pairs = p.Report.AppendPairs(r.Pairs, reader.From, reader.To)
	}
	for n := range p.Snapshot.Topics[topic].Partitions {
		key := model.PartitionKey{Topic: topic, Partition: n}
		if outlook, isPolled := p.Report.Outlook(key); isPolled {
			r.Partitions[key] = outlook
		}
	}
	return r
}

// Fresh reports whether all offsets that the forecast depends on were read in this poll, and not in an
// earlier one.
func (p *Poll) Fresh(f *forecast.Pair) bool {
	if f.Position.HasExpired() {
		// The committed offset has expired. This poll must have read the log end offset, and confirmed that the group
		// still has no committed offset: either it fetched the group's offsets, or the group is gone.
		_, endRead := p.Snapshot.Partitions.Get(f.Key.PartitionKey).End.FreshSince(p.Snapshot.Started)
		group, listed := p.Snapshot.Groups[f.Key.Group]
		_, offsetsFetched := group.OffsetsRead.FreshSince(p.Snapshot.Started)
		isGone := !listed && !slices.ContainsFunc(p.Snapshot.Problems, model.Problem.IsOfGroupListing)
		return endRead && (offsetsFetched || isGone)
	}
	at, known := f.Quality.InputsAt.Get()
	sourceIsStale := f.Quality.StaleAge.IsKnown() // StaleAge is known only for an outdated offset stored outside Kafka.
	return known && at >= p.Snapshot.Started && !sourceIsStale
}

// A group counts as close to a loss once its earliest possible loss is less than the lead time away. The default lead
// time is longer than the default threshold for paging, which leaves time to react if a raise of the retention fails.
const (
	longestLead  = model.Millis(6 * 3_600_000) // The default lead time is at most 6 hours.
	leadDivisor  = 4                           // The default lead time is at most a quarter of the retention.
	minLeadPolls = 5                           // Every lead time is at least this many poll intervals.
)

// Lead returns the lead time for a forecast: how long before its earliest possible loss the group counts as close
// to that loss. configured is the operator's value, or 0 for the default. The result is never below ShortestLead.
func (p *Poll) Lead(f *forecast.Pair, configured model.Millis) model.Millis {
	lead := configured
	if lead == 0 {
		retention := f.Log.Lifetime.Or(model.UnlimitedAge)
		lead = min(longestLead, retention/leadDivisor)
	}
	return max(lead, p.ShortestLead())
}

// ShortestLead returns the least time that is needed to raise a retention before a loss: a few poll intervals.
func (p *Poll) ShortestLead() model.Millis { return minLeadPolls * p.Interval }

// EarliestLoss returns the earliest time at which retention can next delete records that the group of forecast f has
// not read. f must belong to the report r. If the group is below the log start offset or its committed offset has
// expired, the result is only an estimate, not a lower bound.
func EarliestLoss(r *forecast.TopicReport, f *forecast.Pair) model.Maybe[model.Instant] {
	switch {
	case f.Position.HasExpired() && f.IfStopped.At.IsKnown():
		// The committed offset has expired, and this is when the first record after it is deleted.
		return f.IfStopped.At
	case f.Lag() == model.Known[model.Offset](0):
		return model.Known(model.Forever)
	case f.State == model.Known(forecast.Lost), f.Position.HasExpired():
		return r.Partitions[f.Key.PartitionKey].NextDeletion
	}
	return f.IfStopped.Floor // Floor is the earliest possible loss time if the group stops reading now.
}

// UsedHalfOfRetention reports whether the group's lag has reached half of the retention, by time or by size. The result
// is unknown if that share, f.Backlog.Used, is unknown. Callers treat a group with less lag as far from a loss.
func UsedHalfOfRetention(f *forecast.Pair) model.Maybe[bool] {
	used, known := f.Backlog.Used.Get()
	// WarnUsed is the constant 0.5. The operator's alert thresholds do not change it.
	return model.MaybeOf(used >= threshold.WarnUsed, known)
}
