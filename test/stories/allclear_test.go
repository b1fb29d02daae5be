package stories

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/internal/sim"
)

// This file has the part of the truth check that judges the end of an incident:
//
//  1. The backfill of a recorded loss has every offset of it that the consumer never read and Kafka no longer has.
//  2. A sentence that gives an all-clear is true for the consumer, or names what is in doubt.

// timeToRecord is how long the exporter may take to judge a jump, once a commit shows it.
const timeToRecord = 11 * sim.Minute

// recordedGap is a true gap of a consumer, of which the exporter has recorded some part.
type recordedGap struct {
	sim.Gap
	partition *sim.Partition
	accounts  []predictor.LossAccount // These are of all losses of the group on the partition.
}

// noteNewExporter must be called when an exporter starts without a state file.
func (t *truthCheck) noteNewExporter() {
	t.forgottenBelow = map[*sim.Partition]model.Offset{}
	for _, topic := range t.cluster.Topics {
		for _, p := range topic.Partitions {
			t.forgottenBelow[p] = p.Log.Start()
		}
	}
}

// checkEnds compares the accounts of the losses and the notices of rollbacks with what the consumers have missed.
func (t *truthCheck) checkEnds(r *engine.Result) {
	if r.Report == nil || len(r.Report.Losses) == 0 {
		return
	}
	for _, loss := range r.Report.Losses {
		if !loss.RecentDoubt {
			continue
		}
		t.hasDoubtedATool = true
		if !t.cluster.Consumer(loss.Group, loss.Topic).Assigns {
			t.fail(fmt.Errorf("at %s, a tool's commit is in doubt for %s, which joins its group", clock(t.cluster.Elapsed()), loss.Group))
		}
	}
	for _, c := range t.cluster.Consumers {
		for _, gap := range t.recordedGaps(c, r.Report.Losses) {
			if err := errors.Join(gap.checkBackfill(), gap.checkReadable(), gap.checkRollback(r, c.Group)); err != nil {
				t.fail(fmt.Errorf("at %s, %s has missed offsets %d to %d of %v, but %w",
					clock(t.cluster.Elapsed()), c.Group, gap.From, gap.To-1, gap.partition.Key, err))
			}
		}
	}
}

func (t *truthCheck) recordedGaps(c *sim.Consumer, losses []predictor.LossRecord) (gaps []recordedGap) {
	for i, p := range c.Topic.Partitions {
		for _, gap := range c.Gaps(i) {
			key := committedGap{c, i, gap.At}
			if t.gapSeenAt[key] == 0 && c.HasOffset(i) && c.CommittedOffset(i) >= gap.To {
				t.gapSeenAt[key] = t.cluster.Now
			}
			if seenAt := t.gapSeenAt[key]; seenAt == 0 || t.cluster.Now.Sub(seenAt) < timeToRecord {
				continue
			}
			gap.From = max(gap.From, t.forgottenBelow[p])
			recorded, overlaps := recordedGap{Gap: gap, partition: p}, false
			for _, loss := range losses {
				if loss.Group == c.Group && loss.Key().PartitionKey == p.Key && loss.TopicID == c.Topic.Config().ID {
					recorded.accounts = append(recorded.accounts, loss.Account())
					overlaps = overlaps || loss.Deleted.From < gap.To && gap.From < max(loss.Deleted.To, loss.Skipped.To)
				}
			}
			if overlaps {
				gaps = append(gaps, recorded)
			}
		}
	}
	return gaps
}

// committedGap identifies a gap.
type committedGap struct {
	consumer  *sim.Consumer
	partition int
	at        model.Instant
}

// mayBeMarkers is how many offsets at either end of a gap the exporter may take for transaction markers, as its manual says.
const mayBeMarkers = 2

// checkBackfill requires that the ranges to backfill cover the deleted part of the gap, and that their timestamps enclose them.
func (g recordedGap) checkBackfill() error {
	end := min(g.To-mayBeMarkers, g.partition.Log.Start())
	for next := g.From + mayBeMarkers; next < end; {
		i := slices.IndexFunc(g.accounts, func(a predictor.LossAccount) bool { return a.Gone.From <= next && next < a.Gone.To })
		if i < 0 {
			return fmt.Errorf("no backfill has offset %d: %+v", next, g.accounts)
		}
		a := g.accounts[i]
		first, last := g.partition.Timestamp(next), g.partition.Timestamp(a.Gone.To-1)
		timestampsAreInOrder := g.partition.Records(a.Gone.From, a.Gone.To) == a.Gone.To-a.Gone.From
		if timestampsAreInOrder && (a.FromTime > first || a.ToTime != 0 && a.ToTime < last) {
			return fmt.Errorf("the backfill %+v does not enclose the timestamps %v and %v", a, first, last)
		}
		next = a.Gone.To
	}
	return nil
}

// firstReadable returns the first offset of the gap that is still in the log, if there are more than may be markers.
func (g recordedGap) firstReadable() (offset model.Offset, found bool) {
	offset = max(g.From, g.partition.Log.Start()) + mayBeMarkers
	isBackfilled := func(a predictor.LossAccount) bool { return a.Gone.From <= offset && g.To <= a.Gone.To }
	return offset, offset < g.To && !slices.ContainsFunc(g.accounts, isBackfilled)
}

// checkReadable requires that a backfill is said to grow while a part of the gap is in the log, and that the group is not
// said to be rewound to that part.
func (g recordedGap) checkReadable() error {
	offset, found := g.firstReadable()
	willGrow := func(a predictor.LossAccount) bool {
		return a.Growing && a.Readable.From <= offset && (a.ReadAgain.Len() == 0 || g.To <= a.ReadAgain.From)
	}
	if found && !slices.ContainsFunc(g.accounts, willGrow) {
		return fmt.Errorf("no account says that offset %d is still unread: %+v", offset, g.accounts)
	}
	return nil
}

// checkRollback requires that a rollback which is called safe names a group whose unread records it would delete.
func (g recordedGap) checkRollback(r *engine.Result, group string) error {
	topic := g.partition.Key.Topic
	if _, found := g.firstReadable(); !found || r.Readers().IsExempt(group, topic) {
		return nil
	}
	for _, raise := range r.Raises {
		if raise.Topic == topic && raise.Safe && !strings.Contains(raise.Message, "group "+group) {
			return fmt.Errorf("the notice says: %s", raise.Message)
		}
	}
	return nil
}

func (c *claim) checkPastTheGap() error {
	for _, i := range c.own() {
		p := c.consumer.Topic.Partitions[i]
		if c.consumer.HasOffset(i) && p.Log.Start()-c.consumer.Offsets[i] > mayBeMarkers {
			return fmt.Errorf("it is still below the log start of partition %d", i)
		}
	}
	return nil
}

// printBackfill prints the account of each loss, the oldest first.
func (e *exporter) printBackfill() error {
	if e.engine == nil || e.engine.Last().Report == nil {
		return errors.New("the exporter has not polled")
	}
	for _, loss := range slices.Backward(e.engine.Last().Report.Losses) {
		a := loss.Account()
		var parts []string
		add := func(name string, r predictor.OffsetRange) {
			if r.Len() > 0 {
				parts = append(parts, fmt.Sprintf("%s %d to %d", name, r.From, r.To-1))
			}
		}
		add("gone", a.Gone)
		add("readable", a.Readable)
		add("read again", a.ReadAgain)
		add(string(a.Doubt), a.InDoubt)
		if a.Growing {
			parts = append(parts, "growing")
		}
		e.out.addf("backfill of %s on %s/%d: %s", loss.Group, loss.Topic, loss.Partition, strings.Join(parts, ", "))
	}
	return nil
}
