package predictor_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/losses"
)

const trimmedAt = model.Instant(1_700_000_000_000)

// trimmed returns a predictor that has loaded some records and polled once. It merges above one record, and drops above 100.
func trimmed(records []losses.Record) *predictor.Predictor {
	for i := range records {
		records[i].ID, records[i].Updated = int64(i+1), trimmedAt
	}
	p := predictor.New(predictor.Config{LossRecords: 1})
	isExempt := func(group, _ string) bool { return strings.HasPrefix(group, "exempt") }
	p.Restore(predictor.Saved{At: trimmedAt, Losses: records})
	p.Observe(&model.Snapshot{Started: trimmedAt, At: trimmedAt}, predictor.Rules{IsExempt: isExempt})
	return p
}

// closedLoss has ten deleted offsets, and then some skipped ones.
func closedLoss(from, skipped model.Offset) losses.Record {
	r := losses.Record{Deleted: losses.OffsetRange{From: from, To: from + 10}, Lost: 10, ClosedAt: trimmedAt}
	if skipped > 0 {
		r.Skipped = losses.OffsetRange{From: from + 10, To: from + 10 + skipped}
	}
	return r
}

func TestClosedRecordsAreMergedByTopicAndDoubt(t *testing.T) {
	otherTopic, open := closedLoss(600, 0), closedLoss(700, 0)
	otherTopic.TopicID, open.ClosedAt = model.TopicID{7}, 0
	records := []losses.Record{closedLoss(100, 0), closedLoss(200, 5), closedLoss(300, 0), closedLoss(400, 7), closedLoss(500, 0), otherTopic, open}
	want := []string{
		"7: {700 710} has 10 certain, and 0 in doubt within {0 0}",
		"6: {600 610} has 10 certain, and 0 in doubt within {0 0}",
		"5: {100 510} has 30 certain, and 0 in doubt within {0 0}",
		"4: {200 417} has 20 certain, and 12 in doubt within {210 417}",
	}
	p := trimmed(records)
	for _, when := range []string{"at first", "after the unmerged records of another exporter"} {
		var got []string
		for _, r := range p.Save().Losses {
			a := r.Account()
			got = append(got, fmt.Sprintf("%d: %v has %d certain, and %d in doubt within %v", r.ID, a.Gone, a.CertainRecords, a.InDoubtRecords, a.InDoubt))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s, the accounts are\n%s", when, strings.Join(got, "\n"))
		}
		p.Restore(predictor.Saved{At: trimmedAt, Losses: records})
	}
}

func TestTheHardLimitDropsOpenRecordsLast(t *testing.T) {
	open, expired := closedLoss(100, 5), closedLoss(100, 0)
	open.ClosedAt, expired.ClosedAt, expired.Uncounted = 0, 0, expired.Lost
	for each, want := range map[int]map[string]int{
		30:  {"open": 30, "closed": 30, "expired": 30, "exempt": 10},
		40:  {"open": 40, "closed": 40, "expired": 20},
		60:  {"open": 60, "closed": 40},
		110: {"open": 100},
	} {
		var records []losses.Record
		for topic, r := range map[string]losses.Record{"open": open, "closed": closedLoss(100, 5), "expired": expired, "exempt": open} {
			for i := range each {
				r.Topic, r.Group = topic, fmt.Sprint(topic, i)
				records = append(records, r)
			}
		}
		m, kept := trimmed(records).Save(), map[string]int{}
		for _, r := range m.Losses {
			kept[r.Topic]++
		}
		if !maps.Equal(kept, want) {
			t.Errorf("of %d each, it keeps %v, want %v", each, kept, want)
		}
		for topic, unreadTo := range map[string]model.Offset{"open": 115, "closed": 0, "expired": 0, "exempt": 0} {
			isNoted := slices.Contains(m.DroppedLosses, losses.Dropped{Topic: topic, At: trimmedAt, UnreadTo: unreadTo})
			if isNoted != (kept[topic] < each) {
				t.Errorf("of %d each, it keeps %d on %s, and notes %+v", each, kept[topic], topic, m.DroppedLosses)
			}
		}
	}
}

func TestARecordStaysOpenWhileAnotherSidecarHasItsPartition(t *testing.T) {
	open := closedLoss(100, 5)
	open.Topic, open.ClosedAt = "orders", 0
	p := trimmed([]losses.Record{open})
	for _, topic := range []string{"orders", "another"} {
		p.Observe(&model.Snapshot{Started: trimmedAt, At: trimmedAt, Topics: map[string]model.Topic{topic: {Name: topic, Partitions: 1}}}, predictor.Rules{})
		if isOpen := p.Report(trimmedAt).Losses[0].ClosedAt == 0; isOpen != (topic == "orders") {
			t.Errorf("in a cluster with only the topic %s, the record is open: %t", topic, isOpen)
		}
	}
}
