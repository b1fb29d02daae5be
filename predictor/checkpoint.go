package predictor

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// Memory is the predictor's checkpoint: what it has learned and cannot read from Kafka again. Package memory
// writes it to the state file.
type Memory struct {
	Cluster    string
	At         model.Instant // of the last poll
	Phases     []PhaseMemory
	Widths     []WidthMemory
	Groups     []GroupMemory
	Partitions []PartitionMemory
	Pairs      []PairMemory
	Losses     []LossRecord
	// Verdicts and Raises are the exporter's records in the same file. The predictor does not use them.
	Verdicts []json.RawMessage
	Raises   []json.RawMessage
}

type (
	// PhaseMemory is the timing of a broker's retention checks.
	PhaseMemory checkpoint.Timing
	// WidthMemory holds the forecast errors of one class of partitions.
	WidthMemory checkpoint.Errors
	// GroupMemory is what decides when a group's offsets expire.
	GroupMemory checkpoint.Group
	// PartitionMemory is what was learned about one log.
	PartitionMemory checkpoint.Partition
	// PaceMemory is a pair's consumption history.
	PaceMemory checkpoint.Consumer
	// Activity is the evidence on whether a group still uses a committed offset.
	Activity pairstate.Activity
	// Remainder describes trailing offsets of an idle log that are probably not records.
	Remainder pairstate.Remainder
)

// PairMemory is the checkpoint of one group on one partition.
type PairMemory struct {
	Group         string        `json:"g"`
	Topic         string        `json:"t"`
	Partition     int32         `json:"p,omitempty"`
	ID            model.TopicID `json:"i,omitzero"`   // zero if it is that of the partition
	Ago           model.Millis  `json:"a"`            // since Position was read
	Position      model.Offset  `json:"o"`            // the committed offset
	Lost          int64         `json:"l,omitempty"`  // offsets deleted unread
	Counted       model.Offset  `json:"c"`            // the highest log start that Lost accounts for
	LostAt        model.Instant `json:"d,omitempty"`  // since when Position is below the log start; 0 if it is not
	LastLost      model.Instant `json:"e,omitempty"`  // when a loss was last counted
	Skipped       int64         `json:"sk,omitempty"` // offsets that resets jumped over
	NextTimestamp uint32        `json:"ts,omitempty"` // Unix seconds at or before the first unread record
	Purges        bool          `json:"pu,omitempty"` // the group deletes what it has read
	Obsolete      bool          `json:"ob,omitempty"` // the coordinator has a long deleted offset in place of Position
	Expired       bool          `json:"ex,omitempty"` // the coordinator no longer has Position
	Deleted       bool          `json:"de,omitempty"` // with Expired: it was removed before it could expire
	Urgency       Urgency       `json:"ur,omitempty"` // Forecast.MinUrgency
	HalfUsed      bool          `json:"hu,omitempty"` // the last known used ratio was above the warning threshold
	NoOffset      bool          `json:"no,omitempty"` // Position is void because the topic was re-created
	TopicDeleted  model.Instant `json:"td,omitempty"` // when the partition was found deleted; 0 while it exists
	SourceAt      model.Instant `json:"xa,omitempty"` // when an external source's offsets were current; 0 for a group
	Pace          *PaceMemory   `json:"m,omitempty"`
	Share         *ShareMemory  `json:"h,omitempty"`
	Activity      Activity      `json:"y,omitzero"`
	Remainder     *Remainder    `json:"z,omitempty"`
	// SeenReading is nil in older files, where Activity stands in for it.
	SeenReading *bool  `json:"sr,omitempty"`
	PassStart   uint32 `json:"ps,omitempty"` // Unix seconds at which the group began its pass over a compacted log
	// Position was first committed within 2^CommitSpread ms after Committed, which is 0 if unknown.
	Committed    model.Instant `json:"ca,omitempty"`
	CommitSpread uint8         `json:"cs,omitempty"`
	HasEpoch     bool          `json:"le,omitempty"` // that commit has a leader epoch
	ReadsToEnd   bool          `json:"re,omitempty"` // each recent commit reached the log end of the poll before
	// Assumed is set, with NoOffset, if Position is where a required group without an offset should begin to read.
	Assumed  bool          `json:"as,omitempty"`
	Expires  model.Instant `json:"xp,omitempty"` // the earliest expiry of Position; 0 if it is not noted
	Restored model.Instant `json:"rs,omitempty"` // when protect committed Position again
	// HadMembers is for Require. The state file has it in the group's record.
	HadMembers bool `json:"-"`
}

// ShareMemory is what a share group adds to a PairMemory, whose Position it has acknowledged up to.
type ShareMemory struct {
	Start   model.Offset `json:"s"`           // the start offset that the coordinator returned
	Episode int64        `json:"e,omitempty"` // offsets counted as lost since the group was last within the log
}

func (m PartitionMemory) key() model.PartitionKey {
	return model.PartitionKey{Topic: m.Topic, Partition: m.Partition}
}

func (m PairMemory) key() model.PairKey {
	return model.PairKey{Group: m.Group, PartitionKey: model.PartitionKey{Topic: m.Topic, Partition: m.Partition}}
}

func savePair(key model.PairKey, q *pairstate.Pair, now model.Instant) PairMemory {
	c := q.Save()
	o, n := c.Offset, c.Counters
	m := PairMemory{
		Group: key.Group, Topic: key.Topic, Partition: key.Partition, ID: o.Topic,
		Ago: now.Sub(o.ReadAt), Position: o.Value, Expired: o.Removed, Deleted: o.Deleted, NoOffset: !o.Known,
		Urgency: Urgency(c.Held.Urgency), HalfUsed: c.Held.HalfUsed,
		Lost: n.Lost, Skipped: n.Skipped, LostAt: n.BelowSince, LastLost: n.Last,
		Counted: c.Counted, NextTimestamp: c.NextTimestamp, Purges: c.Purges, Obsolete: c.Obsolete,
		Pace: (*PaceMemory)(c.Consumer), Activity: Activity(c.Activity), Remainder: (*Remainder)(c.Remainder),
		SeenReading: new(c.SeenReading), PassStart: c.PassStart, ReadsToEnd: c.ReadsToEnd,
		Committed: c.Commit.After, CommitSpread: c.Commit.Spread, HasEpoch: c.Commit.HasEpoch,
		Assumed: c.Assumed, Expires: c.Expires, Restored: c.Restored,
	}
	if !o.Known && !c.Assumed {
		m.Ago = now.Sub(n.Last)
	}
	if episode, ok := c.ShareEpisode.Get(); ok {
		m.Share = &ShareMemory{o.Reported, episode}
	}
	return m
}

// savePair adds what the last poll knows of the pair's group.
func (p *Predictor) savePair(key model.PairKey, q *pairstate.Pair, now model.Instant) PairMemory {
	m := savePair(key, q, now)
	m.SourceAt = p.snapshot.Groups[key.Group].Told.Or(0)
	return m
}

func (m PairMemory) restore(savedAt model.Instant) *pairstate.Pair {
	c := pairstate.Checkpoint{
		Offset: pairstate.Offset{
			Topic: m.ID, Value: m.Position, ReadAt: savedAt.Add(-m.Ago), Known: !m.NoOffset, Removed: m.Expired || m.TopicDeleted != 0, Deleted: m.Deleted,
		},
		Counters: pairstate.Counters{Lost: max(0, m.Lost), Skipped: max(0, m.Skipped), BelowSince: m.LostAt, Last: max(0, m.LastLost)},
		Counted:  max(0, m.Counted), NextTimestamp: m.NextTimestamp, Purges: m.Purges, Obsolete: m.Obsolete,
		Consumer: (*checkpoint.Consumer)(m.Pace), Activity: pairstate.Activity(m.Activity), Remainder: (*pairstate.Remainder)(m.Remainder),
		SeenReading: m.Activity == Activity{}, PassStart: m.PassStart, ReadsToEnd: m.ReadsToEnd,
		Commit:  expiry.SavedCommit{After: m.Committed, Spread: m.CommitSpread, HasEpoch: m.HasEpoch},
		Assumed: m.Assumed, Expires: max(0, m.Expires), Restored: max(0, m.Restored),
	}
	if m.SeenReading != nil {
		c.SeenReading = *m.SeenReading
	}
	if m.Urgency == UrgencyCritical || m.Urgency == UrgencyWarning {
		c.Held = pairstate.Held{Urgency: uint8(m.Urgency), HalfUsed: m.HalfUsed}
	}
	if m.Share != nil {
		c.Offset.Reported, c.ShareEpisode = m.Share.Start, model.Known(max(0, m.Share.Episode))
	}
	return pairstate.Restore(c)
}

// Recall restores a checkpoint before the first poll. Each part is used when a poll finds its subject, and only as
// far as that is unchanged. After the first poll it only merges the loss records, which another exporter may have saved.
func (p *Predictor) Recall(m Memory) {
	if p.snapshot != nil {
		p.losses.merge(m.Losses)
		return
	}
	p.saved = newSavedState(m.At)
	for _, t := range m.Phases {
		p.timings[t.Broker] = checktime.Restore(checkpoint.Timing(t))
	}
	for _, w := range m.Widths {
		p.errors.Restore(checkpoint.Errors(w))
	}
	for _, r := range m.Losses {
		p.losses.insert(r)
	}
	ids := map[model.PartitionKey]model.TopicID{}
	for _, part := range m.Partitions {
		ids[part.key()] = part.ID
		if m.At.Sub(part.At) < maxSavedAge {
			p.saved.partitions[part.key()] = checkpoint.Partition(part)
		}
	}
	hasPairs := map[string]bool{}
	for _, q := range m.Pairs {
		q.ID = cmp.Or(q.ID, ids[q.key().PartitionKey])
		if q.Ago >= 0 && (q.Ago < maxSavedAge || q.Expired && !q.Deleted || q.SourceAt != 0) {
			p.saved.pairs[q.key()], hasPairs[q.Group] = q, true
		}
	}
	p.groups.RestoreListing(m.At, hasPairs)
	for _, g := range m.Groups {
		if hasPairs[g.Group] || m.At.Sub(g.Busy) < maxSavedAge {
			p.groups.Restore(checkpoint.Group(g))
		}
	}
}

// Memory returns a checkpoint, in a fixed order.
func (p *Predictor) Memory() Memory {
	if p.snapshot == nil {
		return Memory{}
	}
	m := Memory{Cluster: p.snapshot.ClusterID, At: p.snapshot.At, Pairs: p.savePairs(p.snapshot.At), Losses: p.losses.list()}
	m.Losses = m.Losses[:min(len(m.Losses), MaxLossRecords)]
	for _, id := range slices.Sorted(maps.Keys(p.timings)) {
		m.Phases = append(m.Phases, PhaseMemory(p.timings[id].Save(id)))
	}
	for _, c := range p.errors.Save() {
		m.Widths = append(m.Widths, WidthMemory(c))
	}
	groups := p.groups.Save(p.pairs.commits(func(string) bool { return true }))
	m.Groups = slices.Grow(m.Groups, len(groups))
	for _, c := range groups {
		m.Groups = append(m.Groups, GroupMemory(c))
	}
	m.Partitions = slices.Grow(m.Partitions, len(p.snapshot.Partitions))
	for _, c := range p.saved.partitions {
		m.Partitions = append(m.Partitions, PartitionMemory(c))
	}
	for _, part := range p.partitions.All() {
		if _, ok := part.state.Log().StartRead().Get(); ok && !has(p.saved.partitions, part.key) {
			c := part.state.Save(part.key)
			part.errors.Save(&c)
			m.Partitions = append(m.Partitions, PartitionMemory(c))
		}
	}
	slices.SortFunc(m.Partitions, func(a, b PartitionMemory) int { return a.key().Compare(b.key()) })
	return m
}

func (p *Predictor) savePairs(now model.Instant) (out []PairMemory) {
	out = slices.Grow(out, len(p.saved.pairs)+p.pairs.count)
	for _, m := range p.saved.pairs {
		if m.Ago += now.Sub(p.saved.at); m.Ago < maxSavedAge {
			out = append(out, m)
		}
	}
	for key, q := range p.pairs.all {
		if part, o := p.partitions.Get(key.PartitionKey), q.Offset(); o.Known && (!o.Removed || part != nil) || q.Assumed() || lostWithTopic(q, now) {
			m := p.savePair(key, q, now)
			if part != nil && part.state.ID() == m.ID {
				m.ID = model.TopicID{}
			}
			out = append(out, m)
		}
	}
	slices.SortFunc(out, func(a, b PairMemory) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), a.key().Compare(b.key().PartitionKey))
	})
	return out
}
