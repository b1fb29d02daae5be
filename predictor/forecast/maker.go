package forecast

import (
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/readers"
)

// Maker computes the forecasts from the logs and the readers, and changes neither. It keeps only memory for the next report.
type Maker struct {
	logs *logs.Set
	// forecasters serve one partition each while Report runs. All other callers use the first.
	forecasters [partitionsAtOnce]forecaster
	sizes       packedSizes
}

// NewMaker returns a maker of forecasts on these logs.
func NewMaker(partitions *logs.Set) *Maker {
	m := &Maker{logs: partitions}
	for i := range m.forecasters {
		m.forecasters[i].View = partitions.NewView()
	}
	return m
}

// Observer is shown each part of a report while that is at hand, which saves it from unpacking the report.
type Observer interface {
	// Pair gets the forecast for Index.Entries[position], and what the next report needs to know of it. The forecast still has the
	// status that the group's behavior suggests, even if the group is required. It is valid only during the call.
	Pair(position int32, f *Pair, held pairstate.Held)
	// Partition is called after Pair was for all groups on the partition. The outlook still has the estimates that need more lookups.
	Partition(part *logs.Partition, o logs.Outlook)
}

// Report forecasts each entry of the index as of now. It leaves out the losses and what to read next. All groups on a partition
// share one calculation of the segments' deletion times.
func (m *Maker) Report(index *readers.Index, now model.Instant, observer Observer) *Report {
	r := &Report{At: now, UnknownGroups: map[string]Reason{}, Groups: groupOutlooks(index), IdleSince: idleSince(index)}
	r.WithoutOffsets = TopicsWithoutOffsets{Former: index.Groups.FormerTopics(), Waiting: index.Groups.WaitingTopics()}
	r.ExpiredAndLeft, r.Successors = index.ExpiredAndLeft, index.Successors
	for _, g := range index.WithoutEntries {
		if reason := whyNoPairs(g); reason != 0 {
			r.UnknownGroups[g.Name] = reason
		}
	}
	out := newPacker(r, m.logs.Order(), index.Entries, m.sizes)
	for parts := range slices.Chunk(m.logs.All(), partitionsAtOnce) {
		m.addPartitions(out, parts, index, now, observer)
	}
	m.sizes = out.finish()
	r.Replicas = m.logs.ReplicaOutlooks(r.Outlook, now)
	return r
}

// addPartitions adds the pairs and outlooks of adjacent partitions. It takes one pair from each in turn, because the pairs of a
// group are adjacent in memory, and are read from the report in that order.
func (m *Maker) addPartitions(out *packer, parts []*logs.Partition, index *readers.Index, now model.Instant, observer Observer) {
	next := make([]int32, len(parts), partitionsAtOnce)
	for i, part := range parts {
		m.forecasters[i].Reset(part, now)
		m.forecasters[i].reset(index)
		next[i] = index.FirstOn(part)
		if next[i] != readers.NoEntry {
			out.setFacts(part.Rank, &m.forecasters[i].Facts)
		}
	}
	f := &out.scratch
	for slices.Max(next) != readers.NoEntry {
		for i, position := range next {
			if position == readers.NoEntry {
				continue
			}
			fc, e := &m.forecasters[i], &index.Entries[position]
			observer.Pair(position, f, fc.forecastByBehavior(f, e))
			fc.settleStatus(f, e.Required)
			out.setPair(position, f)
			next[i] = e.Next
		}
	}
	for i, part := range parts {
		outlook := m.forecasters[i].Outlook()
		observer.Partition(part, outlook)
		out.setOutlook(part.Rank, part.WithoutDeferred(outlook))
	}
}

// forecastByBehavior overwrites f with all of a forecast but its final status. It returns what the next report needs to know of it.
func (fc *forecaster) forecastByBehavior(f *Pair, e *readers.Entry) (held pairstate.Held) {
	*f = Pair{}
	fc.forecast(f, e)
	if e.Pair != nil {
		held = holdConclusions(f, e.Pair, fc.index.Polled, fc.Now)
	}
	fc.addTopicFields(e, f)
	fc.addEvidence(e, f)
	return held
}

// Under forecasts one topic as if it had other retention limits. alsoRequired names groups that count as required beside those of
// the index, and may be nil.
func (m *Maker) Under(topic string, limits logs.Limits, index *readers.Index, alsoRequired func(group, topic string) bool, now model.Instant) *TopicReport {
	parts, entries := m.logs.Topic(topic), 0
	for _, part := range parts {
		for range index.On(part) {
			entries++
		}
	}
	r := &TopicReport{At: now, Pairs: slices.Grow([]Pair(nil), entries), Partitions: make(map[model.PartitionKey]logs.Outlook, len(parts))}
	fc := &m.forecasters[0]
	for _, part := range parts {
		fc.ResetUnder(part, limits, now)
		fc.reset(index)
		for e := range index.On(part) {
			r.Pairs = append(r.Pairs, Pair{})
			f := &r.Pairs[len(r.Pairs)-1]
			fc.forecastByBehavior(f, e)
			fc.settleStatus(f, e.Required || alsoRequired != nil && alsoRequired(e.Group.Name, topic))
		}
		r.Partitions[part.Key] = fc.Outlook()
	}
	slices.SortStableFunc(r.Pairs, func(a, b Pair) int { return strings.Compare(a.Key.Group, b.Key.Group) })
	return r
}

// Pairs forecasts the entries of a small index one by one.
func (m *Maker) Pairs(index *readers.Index, now model.Instant) []Pair {
	pairs, fc := make([]Pair, len(index.Entries)), &m.forecasters[0]
	for i := range pairs {
		e := &index.Entries[i]
		fc.Reset(e.Part, now)
		fc.reset(index)
		fc.forecastByBehavior(&pairs[i], e)
		fc.settleStatus(&pairs[i], e.Required)
	}
	return pairs
}

// groupOutlooks returns, by group name, when the group's offsets expire. It leaves out groups whose offsets cannot expire.
func groupOutlooks(x *readers.Index) map[string]GroupOutlook {
	entries, groups := x.Entries, x.Groups
	out := map[string]GroupOutlook{}
	var commits []expiry.Commit
	for i, e := range entries {
		if e.Pair != nil && e.Pair.LastCommit().Seen() && !e.Pair.IsRemoved() {
			commits = append(commits, e.Pair.ExpiryFacts(e.Part.Key.Topic))
		}
		lastOfGroup := i+1 == len(entries) || entries[i+1].Group != e.Group
		if lastOfGroup {
			if at, ok := groups.Expires(e.Group.Name, commits); ok {
				out[e.Group.Name] = GroupOutlook{OffsetsExpire: at, OffsetsRetention: groups.Retention()}
			}
			commits = commits[:0]
		}
	}
	return out
}

// whyNoPairs returns the reason to report for a group for which no partitions were found. It returns 0 if the group
// needs no forecast: it is empty, reads only unmonitored topics (g.Elsewhere), or does not consume at all, like the
// workers of Kafka Connect.
func whyNoPairs(g *model.Group) Reason {
	noOffsets := g.Offsets.Len() == 0
	if noOffsets && g.Unsupported {
		return UnsupportedGroup
	}
	_, everRead := g.OffsetsRead.Get()
	refused := noOffsets && g.Refused != ""
	if refused || !everRead {
		return Unreadable
	}
	consumes := g.Kind != model.KindClassic || g.ProtocolType == "" || g.ProtocolType == "consumer"
	shouldCommit := g.HasMembers() && consumes && !g.Elsewhere
	if noOffsets && shouldCommit {
		return NoCommit
	}
	return 0
}

// idleSince returns Report.IdleSince.
func idleSince(x *readers.Index) map[string]model.Instant {
	out := map[string]model.Instant{}
	for i := range x.Entries {
		if e := &x.Entries[i]; e.Group.State == model.EmptyState && e.Pair != nil {
			_, lastMembersAt := x.Groups.Lifetime(e.Group.Name)
			out[e.Group.Name] = max(out[e.Group.Name], e.Pair.LastCommit().MadeBefore(), lastMembersAt.Or(0))
		}
	}
	return out
}
