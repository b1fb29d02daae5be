package random

import (
	"errors"
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
)

// cure continues a story with an unseen past after the first loss of billing. The group resumes at the log end, an operator
// obeys the warning for that skip shortly before its deadline, and another asks whatif about a cut during the replay.
type cure struct {
	*pastScript
	story   *player.Story
	billing *sim.Consumer
	err     error
}

// do runs a command after a wait, unless an earlier one has failed.
func (c *cure) do(wait model.Millis, format string, args ...any) {
	if c.err == nil {
		c.err = c.story.RunLine(judges.Clock(wholeTicks(float64(c.story.Elapsed()+wait)))+" "+fmt.Sprintf(format, args...), nil)
	}
}

// play requires that billing misses no record that was still readable when it was warned.
func (c *cure) play() error {
	c.do(sim.Minute, "read billing 1000")
	c.do(2*judges.TimeToNotice, "backfill")
	warning, warns := c.skipWarning()
	if !warns {
		return c.err // The deletion has left nothing to read, or the group has outrun it.
	}
	logStarts := c.logStarts()
	timeLeft := max(0, warning.Deadline.Or(0).Sub(c.story.Now))
	wait := min(timeLeft*9/10, sim.Day)
	c.do(wait, "backfill")
	if !slices.Equal(logStarts, c.logStarts()) && c.billingLostSkippedRecords(logStarts) {
		return fmt.Errorf("the skip's warning says %s left, but records are deleted within %s", judges.Clock(timeLeft), judges.Clock(wait))
	}
	if warning, warns = c.skipWarning(); !warns {
		return c.err
	}
	raise := warning.Decision.Plan.Raise
	if isNear := warning.Deadline.Or(0).Sub(c.story.Now) < judges.PageThreshold(c.retention); isNear && raise == nil {
		return errors.New("the skip's warning has no raise, although its deadline is near")
	}
	if raise != nil {
		c.do(0, "topic orders retention.ms=%s", judges.Clock(raise.Limits.Age))
	}
	c.do(2*sim.Minute, "rewind billing")
	c.do(2*sim.Minute, "read billing %.2f", c.rate*c.logBetween(5, 50))
	return errors.Join(c.askAboutCut(), c.err)
}

// askAboutCut asks whatif about half the age of billing's backlog, and makes that cut if it is called safe.
func (c *cure) askAboutCut() error {
	c.do(c.duration(5*sim.Minute, sim.Hour), "backfill")
	cut := wholeTicks(float64(judges.LongestWait(c.story.Cluster, c.billing) / 2))
	if c.err != nil || cut < sim.Hour || c.story.WhatIf("orders", fmt.Sprint("retention.ms=", int64(cut))).Exit != answers.ExitSafe {
		return nil
	}
	missed := judges.RecordsGone(c.billing)
	c.do(0, "topic orders retention.ms=%s", judges.Clock(cut))
	c.do(cut, "end")
	if more := judges.RecordsGone(c.billing) - missed; more > 0 {
		return fmt.Errorf("whatif accepts retention.ms=%s, and billing then loses %d records", judges.Clock(cut), more)
	}
	return nil
}

func (c *cure) skipWarning() (warning verdict.Alert, found bool) {
	for _, v := range c.story.Exporter.Engine.Last().Verdicts {
		for _, a := range v.Alerts {
			if v.Group == "billing" && a.Name == verdict.LossPredicted && a.Reason == "skipped" {
				return a, true
			}
		}
	}
	return warning, false
}

func (c *cure) logStarts() (starts []model.Offset) {
	for _, p := range c.billing.Topic.Partitions {
		starts = append(starts, p.Log.Start())
	}
	return starts
}

// billingLostSkippedRecords reports whether Kafka has deleted skipped records that were above some earlier log starts.
func (c *cure) billingLostSkippedRecords(earlier []model.Offset) bool {
	for partition, start := range c.logStarts() {
		isDeleted := func(gap sim.Gap) bool { return max(gap.From, earlier[partition]) < min(gap.To, start) }
		if slices.ContainsFunc(c.billing.Gaps(partition), isDeleted) {
			return true
		}
	}
	return false
}
