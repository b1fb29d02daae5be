package recovery

// This file sends commits, and checks them in Kafka and at the exporter.

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/plan"
)

// maxFollowUps is how often in a row an offset follows a log start that has moved.
const maxFollowUps = 3

var (
	errOverwritten   = errors.New("another client has replaced the new offset")
	errLogStartMoves = errors.New("retention keeps moving the log start past the new offset")
)

// commitAndConfirm sends commits, checks them in Kafka, and waits until the exporter shows them.
func (r *run) commitAndConfirm(ctx context.Context, commits map[model.PartitionKey]protect.Commit) error {
	if len(commits) == 0 {
		return nil
	}
	r.commit(ctx, commits)
	if err := r.confirm(ctx); err != nil {
		return err
	}
	done := 0
	for key := range commits {
		if r.offsets[key].Status == execute.Done {
			done++
		}
	}
	if done == 0 {
		return nil
	}
	r.report("Committed %s.", human.Count(done, "offset"))
	if !r.renewedUntil.IsKnown() {
		r.renewedUntil = r.plan().ExpiryIfRenewed
	}
	waitErr := r.awaitPoll(ctx, r.planShowsWritten)
	if errors.Is(waitErr, execute.ErrInterrupted) {
		return waitErr
	}
	if waitErr == nil && !r.plan().HasGap(plan.NoHistory) {
		r.report("The exporter shows the new offsets.")
	}
	// During the wait, a log start may have moved again, or a consumer that was idle may have committed.
	if err := r.confirm(ctx); err != nil {
		return err
	}
	if waitErr != nil {
		return fmt.Errorf("the offsets were committed, but %w", waitErr)
	}
	return nil
}

// commit sends commits, and records the outcome of each.
func (r *run) commit(ctx context.Context, commits map[model.PartitionKey]protect.Commit) {
	errs := r.Kafka.Commit(ctx, r.Group, commits)
	for key, commit := range commits {
		offset, err := r.offsets[key], errs[key]
		if offset.From.Or(commit.Offset) < commit.Offset {
			offset.Reason = plan.BelowLogStart
		}
		offset.To, r.written[key] = model.Known(commit.Offset), commit
		switch {
		case err == nil:
			offset.Outcome = Outcome{Status: execute.Done}
		case execute.IsTransient(err):
			offset.Outcome = Outcome{Status: execute.Unclear, Err: execute.MayTakeEffect(err)}
		default:
			r.failOffset(offset, err)
		}
	}
}

// confirm reads the commits and the log starts again, because a broker accepts a commit below the log start. It moves such an
// offset up, and reads again. A reading that keeps failing changes nothing, because the last look at Kafka reports it.
func (r *run) confirm(ctx context.Context) error {
	for followUps := 0; len(r.written) > 0; followUps++ {
		var g groupReading
		var logs map[model.PartitionKey]execute.Log
		// A new coordinator or a commit that has timed out may take a moment.
		interrupted := execute.AwaitKafka(ctx, r.Clock, func() bool {
			g, logs = r.readGroup(ctx), r.Kafka.Logs(ctx, slices.Collect(maps.Keys(r.written)))
			showsAll := !slices.ContainsFunc(slices.Collect(maps.Keys(r.written)), func(key model.PartitionKey) bool { return !r.showsWritten(g, key) })
			return showsAll && !anyLogFails(logs, execute.IsTransient)
		})
		if interrupted != nil || g.err != nil {
			return interrupted
		}
		below := map[model.PartitionKey]protect.Commit{}
		for key, written := range r.written {
			offset, isShown := r.offsets[key], r.showsWritten(g, key)
			if isShown && !offset.Stays() { // Kafka cannot show whether an offset was committed again.
				offset.Outcome = Outcome{Status: execute.Done}
			}
			switch {
			case offset.Status == execute.Unclear:
			case !isShown:
				r.failOffset(offset, errOverwritten)
			case g.members.Exist || logs[key].Err != nil || written.Offset >= logs[key].Start:
			case followUps == maxFollowUps:
				r.failOffset(offset, errLogStartMoves)
			default:
				below[key] = protect.Commit{Offset: logs[key].Start}
			}
		}
		if len(below) == 0 || r.result.Needs(NeedsStop) {
			break
		}
		r.report("The log start has moved on %s. Committing again.", human.Count(len(below), "partition"))
		r.commit(ctx, below)
	}
	return nil
}

// showsWritten reports whether a reading has the offset that the run has committed, or that of a member which has resumed there.
func (r *run) showsWritten(g groupReading, key model.PartitionKey) bool {
	present, hasCommit := g.commits[key]
	written := r.written[key].Offset
	return hasCommit && (present.Offset == written || g.members.Exist && present.Offset > written)
}

// planShowsWritten reports whether the plan knows of no other offset than the new one, on any partition.
func (r *run) planShowsWritten() bool {
	p := r.plan()
	return p.HasMembers || !slices.ContainsFunc(slices.Concat(p.Offsets, p.OtherOffsets), func(o plan.PlannedOffset) bool {
		return r.hasCommitted(o.PartitionKey) && o.Committed != r.offsets[o.PartitionKey].To
	})
}

// hasCommitted reports whether a commit of the run on a partition has taken effect.
func (r *run) hasCommitted(key model.PartitionKey) bool {
	return r.offsets[key] != nil && r.offsets[key].Status == execute.Done
}

func (r *run) failOffset(offset *Offset, err error) {
	offset.Outcome = failed(err)
	delete(r.written, offset.PartitionKey)
	if errors.Is(err, execute.ErrHasMembers) || errors.Is(err, errOverwritten) {
		r.result.leave(NeedsStop, "A consumer of the group runs."+stopAndRepeat)
	}
}

// renewalNotes says so if the exporter's last plan does not show that the run has postponed an expiry.
func (r *run) renewalNotes() []string {
	isUnseen := func(o plan.PlannedOffset) bool {
		return o.Reason == plan.DueToExpire && r.hasCommitted(o.PartitionKey)
	}
	if !slices.ContainsFunc(r.plan().Offsets, isUnseen) {
		return nil
	}
	return []string{"The offsets were committed again, which postpones their expiry. The exporter cannot see that, because nothing in them " +
		"has changed, so its alert about the expiry stays until the consumers start."}
}
