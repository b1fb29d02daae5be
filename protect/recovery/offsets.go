package recovery

// This file chooses the offsets to commit. commit.go sends and checks them.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

const rewindLeavesOut = "The rewind leaves out the offsets %s, because retention may delete them within %s, and a start would then " +
	"skip the newer records too. Backfill them, or raise the retention."

var errBeyondEnd = errors.New("the planned offset is beyond the end of the log")

// newOffset returns a planned offset for a log that starts at logStart. Whatever the plan says, an offset that exists moves only
// up to the log start, or else back in a rewind or from beyond the log end.
func newOffset(c plan.Commit, logStart model.Offset, o Options) Offset {
	to := max(c.Committed.Or(c.To), logStart)
	isRewind := o.Rewind && c.Rewind.IsKnown() && c.To < c.Committed.Or(c.Target)
	if isRewind || c.Reason == plan.OffsetOvershot {
		to = max(c.To, logStart)
	}
	offset := Offset{Status: execute.Planned, PartitionKey: c.PartitionKey, From: c.Committed, To: model.Known(to), Reason: c.Reason}
	switch from, hasCommit := c.Committed.Get(); {
	case hasCommit && to < from && to >= c.Target && c.Reason == plan.OffsetOvershot: // The reason stays, because this is no rewind.
	case hasCommit && to < from:
		offset.Reason, offset.Rereads = plan.OffsetSkipped, c.Rereads
	case hasCommit && to > from:
		offset.Reason = plan.BelowLogStart
	case c.Reason == plan.OffsetSkipped && hasCommit:
		offset.Reason = plan.OffsetKept
	}
	return offset
}

func compareOffsets(a, b Offset) int { return a.Compare(b.PartitionKey) }

// leaveOutStaying takes the offsets that keep their value out of the commit, unless that postpones their expiry. A needless
// commit would erase the leader epoch, and override an offset that a transaction holds.
func leaveOutStaying(offsets []Offset, p *verdict.GroupPlan) {
	needsCommit := func(o Offset) bool {
		return o.Status == execute.Planned && (!o.Stays() || o.Reason == plan.DueToExpire)
	}
	if p.ExpireOneByOne && slices.ContainsFunc(offsets, needsCommit) {
		return
	}
	for i, o := range offsets {
		if o.Status == execute.Planned && o.Stays() {
			offsets[i].Status = execute.Unchanged
		}
	}
}

// moveOffsets commits the plan's offsets if no consumer runs.
func (r *run) moveOffsets(ctx context.Context) error {
	plan, leftOut := r.withLastingRewinds()
	if leftOut != nil && len(r.offsets) == 0 {
		r.result.leave(NeedsOperator, fmt.Sprintf(rewindLeavesOut, execute.List(leftOut), human.Words(model.MillisOf(threshold.TimeToRewind))))
	}
	planned, _ := plan.Commits(r.choice())
	planned = slices.DeleteFunc(planned, r.isSettled)
	if len(planned) == 0 {
		return nil
	}
	offsets, err := r.checkLogs(ctx, planned)
	leaveOutStaying(offsets, &plan)
	var commits map[model.PartitionKey]protect.Commit
	if err == nil {
		commits, err = r.chooseCommits(ctx, offsets)
	}
	for _, o := range offsets {
		if o.Status == execute.Planned {
			o.Status = execute.Remains
		}
		if earlier := r.offsets[o.PartitionKey]; earlier == nil || !o.Stays() {
			r.offsets[o.PartitionKey] = &o
		}
	}
	if err != nil {
		return fmt.Errorf("no offset was moved: %w", err)
	}
	return r.commitAndConfirm(ctx, commits)
}

// isSettled reports whether an earlier round has ended the work on an offset. It has if it failed there, or if the offset stays
// and was committed again then.
func (r *run) isSettled(c plan.Commit) bool {
	earlier := r.offsets[c.PartitionKey]
	if earlier == nil {
		return false
	}
	isRenewed := earlier.Status == execute.Done && c.Reason == plan.DueToExpire
	return earlier.Err != nil || earlier.Obstacle == heldByTransaction || isRenewed
}

// withLastingRewinds returns the plan, with each rewind only as far as the records stay in the log until the consumers run. If a
// deletion passed the new offset, the start would skip all newer records too. A raise that is in force keeps them all.
// leftOut names the other ranges.
func (r *run) withLastingRewinds() (plan verdict.GroupPlan, leftOut []string) {
	plan = *r.plan()
	if !r.Rewind {
		return plan, nil
	}
	isRaised := map[string]bool{}
	for _, raise := range plan.Raises {
		isRaised[raise.Topic()] = !r.isOpen(raise)
	}
	plan.Offsets = slices.Clone(plan.Offsets)
	for i, o := range plan.Offsets {
		if first, rewinds := o.Rewind.Get(); rewinds && o.LastingRewind != o.Rewind && !isRaised[o.Topic] {
			leftOut = append(leftOut, fmt.Sprintf("%d to %d of %s", first, o.LastingRewind.Or(o.Target)-1, o.Name()))
			plan.Offsets[i].Rewind = o.LastingRewind
		}
	}
	return plan, leftOut
}

// checkLogs compares planned commits with their logs in Kafka, and returns an offset for each.
func (r *run) checkLogs(ctx context.Context, planned []plan.Commit) ([]Offset, error) {
	keys := make([]model.PartitionKey, len(planned))
	for i, c := range planned {
		keys[i] = c.PartitionKey
	}
	var logs map[model.PartitionKey]execute.Log
	err := execute.AwaitKafka(ctx, r.Clock, func() bool {
		logs = r.Kafka.Logs(ctx, keys)
		return !anyLogFails(logs, execute.IsTransient)
	})
	isDenied := anyLogFails(logs, func(err error) bool { return errors.Is(err, execute.ErrDenied) })
	offsets := make([]Offset, len(planned))
	for i, c := range planned {
		log := logs[c.PartitionKey]
		o := newOffset(c, max(c.LogStart, log.Start), r.Options)
		switch {
		case o.Stays(): // It is committed again whatever its log is like.
		case log.Err != nil:
			o.Outcome = failed(log.Err)
		case isDenied:
			o.Outcome = failed(execute.ErrNotSent)
		case o.To.Or(0) > log.End:
			o.Outcome = failed(errBeyondEnd)
		}
		offsets[i] = o
	}
	return offsets, err
}

func anyLogFails(logs map[model.PartitionKey]execute.Log, counts func(error) bool) bool {
	for _, log := range logs {
		if counts(log.Err) {
			return true
		}
	}
	return false
}

// chooseCommits compares the planned offsets with the group in Kafka, and returns the commits to send. It sets the outcome of
// the others.
func (r *run) chooseCommits(ctx context.Context, offsets []Offset) (map[model.PartitionKey]protect.Commit, error) {
	var keys []model.PartitionKey
	for _, o := range offsets {
		if o.Status == execute.Planned {
			keys = append(keys, o.PartitionKey)
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	g, isPending, err := r.readStable(ctx, keys)
	if err != nil {
		return nil, err
	}
	sign := r.signOfConsumer(g)
	if sign != "" {
		r.result.leave(NeedsStop, sign+stopAndRepeat)
		r.report("No offset was moved, because a consumer runs.")
	}
	commits := map[model.PartitionKey]protect.Commit{}
	for i := range offsets {
		o := &offsets[i]
		switch old, hasCommit := g.commits[o.PartitionKey]; {
		case o.Status != execute.Planned:
		case sign != "":
			o.Outcome = remains(consumerRuns)
		case isPending[o.PartitionKey]:
			o.Outcome = remains(heldByTransaction)
		case model.MaybeOf(old.Offset, hasCommit) != o.From:
			o.Outcome = remains(commitChanged)
		case o.Stays():
			commits[o.PartitionKey] = old
		default: // Some clients store their progress in the metadata, relative to the offset, so a new offset has none.
			commits[o.PartitionKey] = protect.Commit{Offset: o.To.Or(0)}
		}
	}
	return commits, nil
}

// readStable reads the group once no transaction holds an offset on these partitions, and returns those on which one still does.
// It does not wait for a group with members.
func (r *run) readStable(ctx context.Context, keys []model.PartitionKey) (g groupReading, isPending map[model.PartitionKey]bool, _ error) {
	var pending []model.PartitionKey
	interrupted := execute.AwaitKafka(ctx, r.Clock, func() bool {
		var err error
		pending, err = r.Kafka.Pending(ctx, r.Group, keys)
		g = r.readGroup(ctx)
		g.err = cmp.Or(g.err, err)
		return !execute.IsTransient(g.err) && (len(pending) == 0 || g.members.Exist)
	})
	isPending = map[model.PartitionKey]bool{}
	for _, key := range pending {
		isPending[key] = true
	}
	if g.members.Exist {
		return g, isPending, interrupted
	}
	return g, isPending, cmp.Or(interrupted, g.err, r.watch.err)
}
