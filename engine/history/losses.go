package history

import (
	"cmp"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
)

// missed sums up the loss records of a group on one topic. The JSON tags are those of the state file.
type missed struct {
	Deleted int64 `json:"d,omitempty"`
	// Skipped includes the records that the group may have read, or has gone back to.
	Skipped int64 `json:"s,omitempty"`

	// These are when the first and the last deletion and the last skip were detected.
	firstAt, lastAt, skippedAt model.Instant
	isBound                    bool // It is set if some of the counts are only upper bounds.
}

func (m *missed) add(r *losses.Record) {
	m.isBound = m.isBound || r.AfterGap
	if r.Lost > 0 {
		m.Deleted += r.Lost
		m.firstAt, m.lastAt = min(cmp.Or(m.firstAt, r.At), r.At), max(m.lastAt, r.Updated)
	}
	if r.HasSignOfSkip() {
		m.Skipped += r.Skipped.Len()
		m.skippedAt = max(m.skippedAt, r.Updated)
	}
}

// missedByGroup returns, by group and topic, the sums for the groups that pass a test.
func missedByGroup(records []losses.Record, wanted func(group string) bool) map[string]map[string]missed {
	sums := map[string]map[string]missed{}
	for i := range records {
		r := &records[i]
		if r.HandedOver || !wanted(r.Group) {
			continue
		}
		if sums[r.Group] == nil {
			sums[r.Group] = map[string]missed{}
		}
		sum := sums[r.Group][r.Topic]
		sum.add(r)
		sums[r.Group][r.Topic] = sum
	}
	return sums
}

// followLosses adds the entries for the sums that have grown. A sum falls when a loss record has become too old.
func (g *group) followLosses(sums map[string]missed, b *batch) {
	var loss Entry
	for _, topic := range slices.Sorted(maps.Keys(sums)) {
		last, sum := g.missed[topic], sums[topic]
		if sum.Deleted > last.Deleted {
			e := Entry{Kind: FirstLoss, At: sum.lastAt, Topics: oneTopic(topic), Count: sum.Deleted - last.Deleted, IsBound: sum.isBound}
			if last.Deleted == 0 {
				e.At, e.Until = sum.firstAt, sum.lastAt
			}
			loss.include(e)
		}
		if sum.Skipped > last.Skipped {
			b.add(Entry{Kind: Skipped, At: sum.skippedAt, Topics: oneTopic(topic), Count: sum.Skipped - last.Skipped, IsBound: sum.isBound})
		}
	}
	g.missed = sums
	if loss.Kind == "" {
		return
	}
	isFirst := g.lost == 0
	if isFirst {
		g.firstLossAt = loss.At
	}
	g.lost += loss.Count
	// A new history can find losses that polls have seen at different times.
	isOneLoss := loss.end().Sub(loss.At) <= minute
	if !isOneLoss {
		loss.Topics, loss.Count = Topics{}, 0
	}
	if isFirst {
		b.add(Entry{Kind: FirstLoss, At: loss.At, Topics: loss.Topics, Count: loss.Count, IsBound: loss.IsBound})
	}
	if !isFirst || !isOneLoss {
		b.add(Entry{Kind: LastLoss, At: loss.end(), Topics: loss.Topics, Count: g.lost, IsBound: loss.IsBound})
	}
}

// Totals counts the offsets in some loss records.
type Totals struct {
	// Deleted were deleted before the group read them.
	Deleted int64
	// IsEstimate is set if the group may have read a few of those, because no poll saw its last commit before the deletion.
	IsEstimate bool
	// IsBound is set if Deleted and Skipped are only upper bounds.
	IsBound bool
	// Skipped are those that the group jumped over, was too slow to have read, and has not gone back to. It is an estimate.
	Skipped int64
	// InDoubt are the further offsets that it may have missed.
	InDoubt int64
	// Readable are those of Skipped and InDoubt that are still in the log.
	Readable int64
	// Topics counts the topics with any of these.
	Topics int
	// Growing is set if the next deletion can add to Deleted.
	Growing bool
}

// TotalsOf sums up the loss records of a report that are of one group. It leaves out what the group need not read after a handover.
func TotalsOf(records []*losses.Record) (t Totals) {
	topics := map[string]bool{}
	for _, r := range records {
		if r.HandedOver {
			continue
		}
		account := r.Account()
		if r.ReadByOverride { // The operator has said that the group reads such a range.
			account.InDoubtRecords, account.Readable = 0, losses.OffsetRange{}
		}
		var skipped int64
		if r.HasSignOfSkip() && !r.MaybeRead {
			skipped = losses.OffsetRange{From: r.Skipped.From, To: min(r.Skipped.To, r.UnreadTo())}.Len()
		}
		t.Deleted += r.Lost
		t.IsEstimate = t.IsEstimate || r.Lost > 0 && (r.Inferred || r.TopicDeleted || r.Lost != r.Deleted.Len())
		t.Skipped += skipped
		t.IsBound = t.IsBound || r.AfterGap && r.Lost+skipped > 0
		t.InDoubt += max(0, account.InDoubtRecords-skipped)
		t.Readable += account.Readable.Len()
		t.Growing = t.Growing || r.AtGap
		if r.Lost > 0 || account.InDoubtRecords > 0 {
			topics[r.Topic] = true
		}
	}
	t.Topics = len(topics)
	return t
}
