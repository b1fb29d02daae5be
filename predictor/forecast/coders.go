package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/rows"
	"kafka-retention-exporter/predictor/logs"
)

// code encodes the pair into c, or decodes it from c if c is a reader. It covers all fields but Key, Log and the group's
// state and kind, which packedReport stores separately. A test fails if a field is missing here.
func (f *Pair) code(c *rows.Coder) {
	rows.Int(c, &f.Status)
	rows.Maybe(c, &f.State)
	f.Standing.code(c)
	f.Position.code(c)
	f.Backlog.code(c)
	f.Pace.code(c)
	codeDeletion(c, &f.IfStopped)
	f.AtItsRate.code(c)
	f.Expiry.code(c)
	f.Unconsumed.code(c)
	f.Losses.code(c)
	f.Quality.code(c)
}

func (s *Standing) code(c *rows.Coder) {
	c.Flags(&s.SeenReading, &s.NeverJoined, &s.Unsubscribed, &s.KeepsLeaving)
	rows.Maybe(c, &s.UsedFor)
}

func (p *Position) code(c *rows.Coder) {
	c.Flags(&p.LooksUnused, &p.SeemsRetired, &p.Renewed, &p.DeletionLooksLikeExpiry, &p.ResetUnproven, &p.IsUnassigned)
	rows.Int(c, &p.Kind)
	rows.Int(c, &p.Offset)
	rows.Maybe(c, &p.FirstUnread, &p.BeforeOvershoot)
	c.Instants(&p.ReadAt)
}

func (b *Backlog) code(c *rows.Coder) {
	c.Flags(&b.OpenTransaction, &b.CommitIsNotDue, &b.HasLoneRecord, &b.CameLately)
	rows.Int(c, &b.Markers)
	rows.Maybe(c, &b.Offsets, &b.FailoverExposed)
	rows.Maybe(c, &b.Bytes)
	rows.Maybe(c, &b.Age, &b.Waited)
	rows.Int(c, &b.AgeMargin)
	c.Floats(&b.Used)
	c.Instants(&b.NextTimestamp, &b.TombstonesExpire)
}

func (p *Pace) code(c *rows.Coder) {
	c.Floats(&p.Rate)
	if c.Omits(*p == Pace{Rate: p.Rate}) {
		return
	}
	c.Flags(&p.Unmoved, &p.StoodStillAtRisk, &p.Backdated, &p.Replaying, &p.CommitsElsewhere, &p.StillCommits)
	c.Floats(&p.RecentRead, &p.RecentWritten)
	rows.Maybe(c, &p.RunPeriod)
	rows.Maybe(c, &p.RecoveredFrom)
	c.Instants(&p.ProgressAt, &p.KeptUpAt, &p.RunDueBy)
}

func (l *Loss) code(c *rows.Coder) {
	rows.Maybe(c, &l.Closest)
	c.Instants(&l.At, &l.Earliest, &l.Latest, &l.ByAge, &l.IfSurgeLasts)
}

func (e *Expiry) code(c *rows.Coder) {
	c.Flags(&e.Undated, &e.ByConsumer)
	c.Instants(&e.At, &e.Estimate, &e.CommittedAfter)
}

func (u *Unconsumed) code(c *rows.Coder) {
	if c.Omits(*u == Unconsumed{}) {
		return
	}
	c.Flags(&u.Deleted, &u.Replaced, &u.KeptUp, &u.SeenArriving, &u.MayBeAssigned)
	rows.Maybe(c, &u.Offsets)
	c.Instants(&u.Deadline)
}

func (l *LossCounts) code(c *rows.Coder) {
	if c.Omits(*l == LossCounts{}) {
		return
	}
	rows.Int(c, &l.Lost)
	rows.Int(c, &l.Skipped)
	c.Instants(&l.Last)
}

func (q *Quality) code(c *rows.Coder) {
	c.Flags(&q.Incomplete, &q.WasNearLoss)
	rows.Maybe(c, &q.Reason)
	rows.Maybe(c, &q.StaleAge)
	c.Instants(&q.InputsAt)
}

// codeOutlookHead covers the beginning of an outlook's row, which can be read by itself.
func codeOutlookHead(c *rows.Coder, writeRate *model.Maybe[float64], basis *logs.Basis) {
	c.Floats(writeRate)
	rows.Int(c, basis)
}

// codeOutlook writes or reads an outlook. Blocker and Surge are copied to local
// variables and back, so that the same statements serve both directions.
func codeOutlook(c *rows.Coder, o *logs.Outlook) {
	codeOutlookHead(c, &o.WriteRate, &o.Basis)
	c.Floats(&o.ByteRate, &o.RecordSize)
	rows.Maybe(c, &o.NextBytes, &o.Active)
	rows.Maybe(c, &o.FailoverLogStart)
	rows.Maybe(c, &o.Lifetime, &o.Delay)
	c.Instants(&o.NextDeletion, &o.Overdue, &o.Newest, &o.Rose)
	blocker, blocked := o.Blocker.Get()
	c.Flags(&blocked, &o.GetsRecords)
	if blocked {
		rows.Int(c, &blocker.Offset)
		rows.Int(c, &blocker.Timestamp)
		rows.Maybe(c, &blocker.NextSegment)
	}
	o.Blocker = model.MaybeOf(blocker, blocked)
	surge, surges := o.Surge.Get()
	c.Flags(&surges)
	if surges {
		rows.Int(c, &surge.Since)
		c.Floats(&surge.ByteRate)
	}
	o.Surge = model.MaybeOf(surge, surges)
}

func codeDeletion(c *rows.Coder, d *logs.Deletion) {
	c.Flags(&d.SegmentsKnown)
	rows.Maybe(c, &d.Rule)
	rows.Maybe(c, &d.SegmentBase, &d.SegmentEnd)
	c.Instants(&d.At, &d.Floor, &d.ByAge, &d.DueByAge, &d.ActiveSegmentExpires)
}

func codeFacts(c *rows.Coder, l *logs.Facts) {
	rows.Int(c, &l.Basis)
	rows.Maybe(c, &l.Leader)
	rows.Maybe(c, &l.Start, &l.End, &l.RetentionOffsets)
	rows.Maybe(c, &l.Size, &l.RetentionBytes)
	rows.Maybe(c, &l.RetentionMs, &l.DeleteRetention, &l.CheckInterval, &l.Lifetime, &l.UsualLifetime)
	c.Floats(&l.ProduceRate, &l.ByteRate)
}
