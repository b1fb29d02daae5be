package judges

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// The simulation forgets where a consumer stood once its offsets are deleted. This file keeps that, because a group that was losing
// records and commits again within a day has missed all from there on.

// standing is what the simulation had of a consumer on a partition in the last poll interval.
type standing struct {
	offset, recordsRead    model.Offset
	gaps                   []sim.Gap
	hasOffset, isOvertaken bool
}

// deletion is the deleted offset of a consumer that was losing records of the topic.
type deletion struct {
	from, counted model.Offset
	at            model.Instant
	// isShown is set if the offset was below the log start, or a poll has seen it vanish. Otherwise a skip looks like a seek.
	isShown bool
}

// noteDeletions must be called once in each poll interval, whether or not an exporter runs.
func (t *TruthCheck) noteDeletions(c *sim.Consumer) {
	var pairs []*WatchedPair
	for i := range c.Topic.Partitions {
		if p := t.pairs[pairID{c, c.Topic.Config().ID, i}]; p != nil {
			pairs = append(pairs, p)
		}
	}
	isForgotten := func(p *WatchedPair) bool {
		return p.standing.hasOffset && (c.Offsets == nil || c.RecordsRead(p.number) < p.standing.recordsRead)
	}
	isDeleted := t.Needs.Deleted[c] && slices.ContainsFunc(pairs, isForgotten)
	wasLosing := slices.ContainsFunc(pairs, func(p *WatchedPair) bool { return p.standing.isOvertaken })
	for _, p := range pairs {
		if isDeleted {
			p.noteDeletion(wasLosing)
			t.Facts[c].deletedBeforeReturn += p.newlyDeleted(p.partition.Log.Start())
		}
		t.Facts[c].deletedBeforeReturn += p.noteReturn()
		p.standing = standing{}
		if c.HasOffset(p.number) {
			offset := c.Offsets[p.number]
			p.standing = standing{offset, c.RecordsRead(p.number), c.Gaps(p.number), true, p.partition.Log.Start()-offset > mayBeMarkers}
		}
	}
}

func (p *WatchedPair) noteDeletion(wasLosing bool) {
	p.deletion, p.returnGap = nil, sim.Gap{}
	if !p.standing.hasOffset {
		return
	}
	deletedUnread := sim.Gap{From: p.standing.offset, To: p.partition.Log.Start()}
	p.missedBeforeDeletion = slices.Concat(p.missedBeforeDeletion, p.standing.gaps, []sim.Gap{deletedUnread})
	if wasLosing {
		p.deletion = &deletion{from: p.standing.offset, at: p.cluster.Now, isShown: p.standing.isOvertaken}
	}
}

// noteReturn sets returnGap at the first commit after a deletion, and returns how many of its offsets are newlyDeleted.
func (p *WatchedPair) noteReturn() (deleted model.Offset) {
	c, d, now := p.consumer, p.deletion, p.cluster.Now
	if d == nil || !c.HasOffset(p.number) {
		return 0
	}
	beganAt := c.Offsets[p.number]
	for read := c.RecordsRead(p.number); read > 0; {
		from := beganAt - read
		read -= p.partition.Records(from, beganAt)
		beganAt = from
	}
	gap := sim.Gap{From: d.from, To: beganAt, At: now, Sought: !d.isShown}
	deleted = p.newlyDeleted(beganAt)
	p.deletion, p.missedBeforeDeletion = nil, append(p.missedBeforeDeletion, gap)
	if now.Sub(d.at) <= sim.Day {
		p.returnGap = gap
	}
	return deleted
}

// newlyDeleted returns how many more offsets, from the deleted one up to end, Kafka has deleted since the last call.
func (p *WatchedPair) newlyDeleted(end model.Offset) (count model.Offset) {
	if d := p.deletion; d != nil {
		count = max(0, min(end, p.partition.Log.Start())-d.from-d.counted)
		d.counted += count
	}
	return count
}

// noteVanishedOffsets must be called at each poll but an exporter's first.
func (t *TruthCheck) noteVanishedOffsets() {
	for _, p := range t.pairs {
		if p.deletion != nil && p.deletion.at == t.cluster.Now {
			p.deletion.isShown = true
		}
	}
}

// gaps returns the consumer's gaps, with that from its deleted offset to where it has begun again.
func (p *WatchedPair) gaps() []sim.Gap {
	gaps := p.consumer.Gaps(p.number)
	if hasNotGoneBack := p.returnGap.To <= p.consumer.Offsets[p.number]; p.returnGap.At != 0 && hasNotGoneBack {
		return append([]sim.Gap{p.returnGap}, gaps...)
	}
	return gaps
}
