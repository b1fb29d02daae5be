package protect

import (
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// reader sums up one poll's forecasts for one group on one topic, where a rule of the policy matches both.
type reader struct {
	group, topic string
	rule         *policy.Rule
	requirement  unread.Requirement
	positions    []position
	// deletesFirst has the limits that would delete the group's next unread record on some partition.
	deletesFirst []topicconfig.Key

	expectedToRead bool // On at least one partition, the group has not abandoned or left the topic.
	inUse          bool // On at least one partition, the group's offset was in use lately.
	atRisk         bool // The group lags so far that it may need a higher retention.
	hasMembers     bool // The group has members, on this topic or another.
	subscribed     bool // A member subscribes to this topic, or the members' subscriptions are unknown.
	fresh          bool // All offsets that the positions rest on were read in this poll, not an earlier one.
	lacksSize      bool // retention.bytes applies to a log whose size is unknown.
	unsaved        bool // The state topic has no room for the group's offsets.
}

// position is where a group stands on one partition, according to the predictor.
type position struct {
	partition int32
	kind      forecast.PositionKind
	offset    model.Offset
	logStart  model.Offset
	// firstUnread is the first offset that the group has yet to read, after any transaction markers at its position. It
	// is known only if the policy or the overrides file requires the group to read the topic.
	firstUnread model.Maybe[model.Offset]
	// expires is the earliest time at which a committed offset may expire. For an offset that has expired, it is when
	// the offset was last seen.
	expires model.Maybe[model.Instant]
	// mayExpire estimates that time, if polls cannot date it.
	mayExpire       model.Maybe[model.Instant]
	keepsCommitting bool // The group keeps committing unchanged offsets, so expires is an estimate.
	hasUnread       bool // The log has records after the position.
	stopped         bool // The group does not advance on this partition.
}

// readersOf sums up the poll's forecasts into one reader for each group and topic that a rule matches, sorted by group
// and topic. It leaves out a group without any position on the topic, unless the group is exempt from reading it.
func readersOf(p *lowering.Poll, rules *policy.Policy) (readers []reader) {
	var pairs []forecast.Pair
	for reported := range p.Report.Readers() {
		r := newReader(p, rules, reported.Key.Group, reported.Key.Topic)
		if r.rule != nil && !r.requirement.Exempt() {
			pairs = p.Report.AppendPairs(pairs[:0], reported.From, reported.To)
			for i := range pairs {
				r.addForecast(p, &pairs[i])
			}
		}
		if len(r.positions) > 0 || r.requirement.Exempt() {
			readers = append(readers, r)
		}
	}
	return readers
}

// newReader begins the summary of one group on one topic, to which addForecast then adds each partition. Its rule is
// nil unless the policy matches the group and the topic.
func newReader(p *lowering.Poll, rules *policy.Policy, group, topic string) reader {
	r := reader{group: group, topic: topic, fresh: true}
	if rules.MatchesTopic(topic) {
		r.rule = rules.RuleFor(group, topic)
	}
	if r.rule == nil {
		return r
	}
	g := p.Snapshot.Groups[group]
	r.requirement = p.Readers.Of(p.Snapshot, group, topic)
	r.hasMembers = g.HasMembers()
	subscriptionsUnknown := g.Subscribed == nil
	r.subscribed = r.hasMembers && (subscriptionsUnknown || g.Subscribed[topic])
	return r
}

// addForecast adds the group's position on one partition, and updates the flags that sum up all its partitions.
func (r *reader) addForecast(p *lowering.Poll, f *forecast.Pair) {
	position, hasPosition := positionOf(f)
	if !hasPosition {
		if f.Quality.Reason == model.Known(forecast.ExpiredPosition) {
			r.fresh = false // The offset has expired, and this poll cannot tell where it was.
		}
		return
	}
	// A dry run does not tell the predictor whom the policy requires, so such a group can still have a retired status.
	required := r.requirement.Required()
	countsAsStopped := required && unread.SeemsRetired(f)
	position.stopped = position.stopped || countsAsStopped
	r.lacksSize = r.lacksSize || f.Log.Basis.Has(logs.TimeOnly|logs.Offsets)
	r.positions = append(r.positions, position)
	r.expectedToRead = r.expectedToRead || required || !unread.SeemsRetired(f)
	inUse := required || !f.Position.LooksUnused
	r.inUse = r.inUse || inUse
	mustRead := unread.Reads(f) || countsAsStopped
	r.atRisk = r.atRisk || mustRead && isFarBehind(f, inUse)
	r.fresh = r.fresh && p.Fresh(f)
	if key := deletingLimit(f); mustRead && !slices.Contains(r.deletesFirst, key) {
		r.deletesFirst = append(r.deletesFirst, key)
	}
}

// deletingLimit returns the limit that would delete a group's next unread record. Without a forecast of that, as below the
// log start, it returns the limit that keeps records for the shorter time.
func deletingLimit(f *forecast.Pair) topicconfig.Key {
	bySize := f.Log.Lifetime.Or(model.UnlimitedAge) < f.Log.RetentionMs.Or(model.UnlimitedAge)
	if rule, known := f.IfStopped.Rule.Get(); known {
		bySize = rule == logs.BySize
	}
	if bySize {
		return topicconfig.RetentionBytes
	}
	return topicconfig.RetentionMs
}

// positionOf returns the position in a forecast. ok is false if it has no committed, expired or assumed offset.
func positionOf(f *forecast.Pair) (p position, ok bool) {
	p = position{
		partition:       f.Key.Partition,
		kind:            f.Position.Kind,
		offset:          f.Position.BeforeOvershoot.Or(f.Position.Offset),
		logStart:        f.Log.Start.Or(0),
		firstUnread:     f.Position.FirstUnread,
		expires:         f.Expiry.At,
		mayExpire:       f.Expiry.Estimate,
		keepsCommitting: f.Position.Renewed,
		hasUnread:       f.Backlog.Offsets.Or(0) > 0,
		stopped:         f.Status == forecast.StatusStopped,
	}
	return p, f.Position.Kind != forecast.NoPosition
}

// isFarBehind reports whether a group lags by at least half of the retention. f is the forecast under the original
// retention. If the committed offset has expired, that share is unknown, so any unread record is enough, provided that
// the offset is in use.
func isFarBehind(f *forecast.Pair, inUse bool) bool {
	hasExpiredBacklog := f.ExpiredUnread().Or(0) > 0 && inUse
	return lowering.UsedHalfOfRetention(f).Or(false) || hasExpiredBacklog
}

// offsetsUnreadable reports whether a group may have committed offsets that a poll could not read.
func offsetsUnreadable(p *lowering.Poll, group string) bool {
	if reason, unknown := p.Report.UnknownGroups[group]; unknown && reason != forecast.NoCommit {
		return true
	}
	// UnknownGroups lists only groups whose partitions are unknown. A group whose offsets this poll did not read can
	// still have known partitions, from earlier polls or from its members' assignments, so the read is checked too.
	g, listed := p.Snapshot.Groups[group]
	if _, read := g.OffsetsRead.FreshSince(p.Snapshot.Started); listed && !read {
		return true
	}
	// An error while reading groups that names no group, such as a failed ListGroups request, may affect any group.
	return slices.ContainsFunc(p.Snapshot.Problems, model.Problem.IsOfGroupListing)
}
