package judges

import (
	"errors"
	"fmt"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict"
)

// This file has the part of the truth check that judges the account of what the consumers have missed:
//
//  1. Every missed offset is on the account, as lost or in doubt. exceptions_test.go has the exceptions.
//  2. What the account calls certain was missed, and a message has no doubt that the account lacks.
//  3. A sentence that gives an all-clear is true for the consumer, or names what is in doubt.

// CheckEnds compares the accounts of the losses and the notices of rollbacks with what the consumers have missed.
func (t *TruthCheck) CheckEnds(r *engine.Result) {
	if r.Report == nil {
		return
	}
	t.noteUses()
	if r.Polls > 1 {
		t.noteVanishedOffsets()
	}
	for _, c := range t.cluster.Consumers {
		var v *verdict.Verdict
		if i := slices.IndexFunc(r.Verdicts, func(v verdict.Verdict) bool { return v.Group == c.Group && v.Topic == c.Topic.Name }); i >= 0 {
			v = &r.Verdicts[i]
		}
		hasAlert := v != nil && slices.ContainsFunc(v.Alerts, func(a verdict.Alert) bool { return a.Name != verdict.ForecastMissing })
		for i := range c.Offsets {
			pair := t.PairOf(c, i)
			if err := pair.check(r, v); err != nil {
				t.fail(fmt.Errorf("at %s, %s on %v: %w", Clock(t.cluster.Elapsed()), c.Group, pair.partition.Key, err))
			}
			t.noteSight(pair, r.Polls == 1, hasAlert)
		}
	}
	for i := range r.Report.Losses {
		loss := &r.Report.Losses[i]
		t.HasDoubtedATool = t.HasDoubtedATool || loss.Skip().DoubtsTool()
		if loss.Skip().State == losses.SkipResetInDoubt && !t.cluster.Consumer(loss.Group, loss.Topic).Assigns {
			t.fail(fmt.Errorf("at %s, a tool's reset is in doubt for %s, which joins its group", Clock(t.cluster.Elapsed()), loss.Group))
		}
	}
}

// check judges the accounts of one pair. v is its verdict, or nil.
func (p *WatchedPair) check(r *engine.Result, v *verdict.Verdict) error {
	var accounts []losses.Account
	for i := range r.Report.Losses {
		loss := &r.Report.Losses[i]
		if loss.Key().PartitionKey != p.partition.Key || loss.Group != p.consumer.Group || loss.TopicID != p.consumer.Topic.Config().ID {
			continue
		}
		a := loss.Account()
		if a.Skip.IsRisk() && (a.Readable.From < a.InDoubt.From || a.InDoubt.To < a.Readable.To) {
			return fmt.Errorf("it has either read or skipped records, but the account lacks that doubt: %+v", a)
		}
		if missed := p.missedWithin(a.Certain); a.CertainRecords > missed+p.mayReadUnseen(loss) {
			return fmt.Errorf("it has missed only %d of the offsets that are called certain: %+v", missed, a)
		}
		accounts = append(accounts, a)
	}
	for _, g := range p.Missed(accounts) {
		if err := errors.Join(g.checkListed(), g.checkBackfill(), g.checkReadable(), p.checkRollback(g, r), p.checkWarning(g, v)); err != nil {
			return fmt.Errorf("it has missed offsets %d to %d, but %w", g.From, g.To-1, err)
		}
	}
	return nil
}

// checkWarning requires that the warning of a counted skip stays while the group can still read what it has missed.
func (p *WatchedPair) checkWarning(g MissedRange, v *verdict.Verdict) error {
	offset, isReadable := g.firstReadable()
	i := slices.IndexFunc(g.accounts, func(a losses.Account) bool { return a.Readable.From <= offset && offset < a.Readable.To })
	if !isReadable || i < 0 || v == nil || !p.sight.isNeeded {
		return nil
	}
	a := g.accounts[i]
	warns := slices.ContainsFunc(v.Alerts, func(a verdict.Alert) bool { return a.Reason == "skipped" })
	if warns && a.Skip.State == losses.SkipCounted {
		p.warnedOf = g.At
	}
	mayHaveGoneBack := a.Doubt() == losses.DoubtRewindPending || a.Doubt() == losses.DoubtRewindUnproven
	if p.warnedOf == g.At && !warns && !mayHaveGoneBack {
		return errors.New("its warning has ended")
	}
	return nil
}

// checkListed requires that some part of the gap is on an account.
func (g MissedRange) checkListed() error {
	if !listsPartOf(g.accounts, g.From, g.To) {
		return errors.New("none of them is listed")
	}
	return nil
}

// checkBackfill requires that the ranges to backfill cover the deleted part of the gap, and that their timestamps enclose them.
func (g MissedRange) checkBackfill() error {
	end := min(g.To-mayBeMarkers, g.partition.Log.Start())
	for next := g.From + mayBeMarkers; next < end; {
		i := slices.IndexFunc(g.accounts, func(a losses.Account) bool { return a.Gone.From <= next && next < a.Gone.To })
		if i < 0 {
			return fmt.Errorf("no backfill has offset %d: %+v", next, g.accounts)
		}
		a := g.accounts[i]
		first, last := g.partition.Timestamp(next), g.partition.Timestamp(a.Gone.To-1)
		encloses := a.FromTime <= first && (a.ToTime == 0 || last <= a.ToTime)
		if !encloses && g.partition.InOrder(a.Gone.From, a.Gone.To) {
			return fmt.Errorf("the backfill %+v does not enclose the timestamps %v and %v", a, first, last)
		}
		next = a.Gone.To
	}
	return nil
}

// firstReadable returns the first offset of the gap that is still in the log, if there are more than may be markers.
func (g MissedRange) firstReadable() (offset model.Offset, found bool) {
	offset = max(g.From, g.partition.Log.Start()) + mayBeMarkers
	isBackfilled := func(a losses.Account) bool { return a.Gone.From <= offset && g.To <= a.Gone.To }
	return offset, offset < g.To && !slices.ContainsFunc(g.accounts, isBackfilled)
}

// checkReadable requires that a backfill is said to grow while a part of the gap is in the log, and that the group is not
// said to be rewound to that part.
func (g MissedRange) checkReadable() error {
	offset, found := g.firstReadable()
	willGrow := func(a losses.Account) bool {
		return a.Growing && a.Readable.From <= offset && (a.ReadAgain.Len() == 0 || g.To <= a.ReadAgain.From)
	}
	if found && !slices.ContainsFunc(g.accounts, willGrow) {
		return fmt.Errorf("no account says that offset %d is still unread: %+v", offset, g.accounts)
	}
	return nil
}

// checkRollback requires that no rollback is called safe while a needed group can still read what it has missed.
func (p *WatchedPair) checkRollback(g MissedRange, r *engine.Result) error {
	if _, found := g.firstReadable(); !found || !p.sight.isNeeded {
		return nil
	}
	for _, raise := range r.Raises {
		if raise.Topic == p.consumer.Topic.Name && raise.Safe {
			return fmt.Errorf("the notice says: %s", raise.Message)
		}
	}
	return nil
}

func (c *claim) checkPastTheGap() error {
	for _, i := range c.own() {
		p := c.consumer.Topic.Partitions[i]
		if !c.consumer.Committed() {
			return errors.New("it has no offset")
		}
		if c.consumer.HasOffset(i) && p.Log.Start()-c.consumer.Offsets[i] > mayBeMarkers {
			return fmt.Errorf("it is still below the log start of partition %d", i)
		}
	}
	return nil
}
