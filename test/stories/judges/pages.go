package judges

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// This file has the part of the truth check that judges whether a page comes:
//
//  1. No guess holds back the page of a required group beyond its loss or expiry.
//  2. If a warning says that a page will follow, and nothing changes, a page is delivered before the loss.

// firstWait is how long records may wait before a consumer counts as stopped, with a margin for the polls.
const firstWait = 20 * sim.Minute

// pageFacts is what the polls have said about the page of one consumer.
type pageFacts struct {
	polledAt model.Instant
	// promisedAt is when a warning last promised a page, or 0 if the page has been delivered.
	promisedAt model.Instant
	// isOwed is set if the group is required, the operator allows its page, and it does not page.
	isOwed bool
	// expiryIsDue is set if the group has a warning about an expiry that is near, and no run of a job is about to start.
	expiryIsDue bool
	// expiryIsHarmless is set if protect will commit the offsets again, and its policy wants no page for that.
	expiryIsHarmless bool
	// hasLost is set from a loss until the next poll.
	hasLost bool
	// missed is how many records the consumer had missed before that loss.
	missed model.Offset
}

// CheckPages takes in a poll that could read the whole cluster.
func (t *TruthCheck) CheckPages(r *engine.Result) {
	now := t.cluster.Now
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		c := t.cluster.Consumer(v.Group, v.Topic)
		if c == nil {
			continue
		}
		says := func(paging verdict.Paging) bool {
			return slices.ContainsFunc(v.Alerts, func(a verdict.Alert) bool { return a.Decision.Paging == paging })
		}
		p, pages := t.pages[c], v.Severity == alertconfig.Critical
		// A group for which protect has raised a retention is owed a page too, even if only a pattern covers it.
		isRequired := t.Needs.IsDeclaredRequired(c) || r.Protection.Protects(c.Group, v.Topic) && !t.Needs.isReleased(c)
		p.isOwed = isRequired && !pages && !says(verdict.NoPageByOverrides) && !says(verdict.NoPageByPolicy)
		// An expiry has done no harm if the consumer has started before any poll saw it, and has skipped nothing.
		hasResumedUnharmed := c.Running && c.Speed > 0 && c.Missed == p.missed && !c.IsOutOfRange()
		if p.hasLost && p.isOwed && !hasResumedUnharmed {
			t.fail(fmt.Errorf("at %s, the required group %s has lost records or offsets, but does not page", Clock(t.cluster.Elapsed()), c.Group))
		}
		isDelivered := pages && slices.ContainsFunc(t.Delivery.At(now), PageOf(c.Group))
		if says(verdict.PageFollows) {
			p.promisedAt = now
		} else if isDelivered || r.Polls == 1 {
			p.promisedAt = 0
		}
		isNear := v.Risk == verdict.OffsetsExpire && v.Deadline.Or(model.Forever).Sub(now) < t.cluster.Poll
		p.expiryIsDue = isNear && now > r.Report.Pair(v.From).Pace.RunDueBy.Or(0)
		if r.Protection != nil {
			cover := r.Protection.CoverOf(v.Group, v.Topic)
			p.expiryIsHarmless = cover.RestoresOffsets && cover.Quiet
		}
		p.polledAt, p.hasLost = now, false
		t.pages[c] = p
	}
}

// notePageIsDue must be called when a consumer's unread records are deleted, or its offset expires before some.
func (t *TruthCheck) notePageIsDue(c *sim.Consumer, e event) {
	p := t.pages[c]
	isWatched := t.cluster.Now.Sub(p.polledAt) <= t.cluster.Poll
	if !isWatched || e == UnreadExpiry && p.expiryIsHarmless || !t.hasClearlyLost(c) {
		return
	}
	// The manual says that a fast clock makes an estimated expiry late. The page must then come before records are deleted.
	misledEstimate := e == UnreadExpiry && c.Topic.Delay < 0
	if p.promisedAt > t.changedAt && !misledEstimate && !t.Facts[c].hasMovedSince(p.promisedAt) {
		t.untrue(alertKey{consumer: c, name: "a warning"}, p.promisedAt, "that a page will follow", fmt.Errorf("none came before %s", Clock(t.cluster.Elapsed())))
	}
	if e == UnreadExpiry && p.isOwed && p.expiryIsDue {
		t.fail(fmt.Errorf("at %s, the offsets of the required group %s expire with only a warning", Clock(t.cluster.Elapsed()), c.Group))
	}
	// The loss of a consumer that reads is counted only once its commits show it.
	p.hasLost, p.missed = !c.Running || c.Speed == 0, c.Missed
	t.pages[c] = p
}

// hasClearlyLost reports whether a consumer has lost records or an offset that neither markers nor a first wait explain.
func (t *TruthCheck) hasClearlyLost(c *sim.Consumer) bool {
	for i, offset := range c.Offsets {
		p, firstRecord := c.Topic.Partitions[i], offset+mayBeMarkers
		if t.HasOnlyLostOlderRecords(c, i) {
			continue
		}
		hasExpired := c.HasExpired(i) && t.cluster.Waited(p, firstRecord) > firstWait
		if !c.Ignored[i] && (hasExpired || firstRecord < p.Log.Start()) {
			return true
		}
	}
	return false
}

// HasOnlyLostOlderRecords reports whether all that a new consumer has lost on a partition without a commit came before the
// consumer did. Kafka does not show whether it was meant to read that.
func (t *TruthCheck) HasOnlyLostOlderRecords(c *sim.Consumer, partition int) bool {
	p := t.PairOf(c, partition)
	start := p.partition.Log.Start()
	return !p.hadOffset && c.Offsets[partition] < start && start <= p.endWhenExpected
}
