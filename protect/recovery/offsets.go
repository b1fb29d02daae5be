package recovery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict"
)

const (
	// quietTime is how long the commits must stay the same before one is moved. By default, clients commit every 5 s.
	quietTime = 6 * time.Second
	// maxFollowUps is how often in a row an offset follows a log start that has moved.
	maxFollowUps = 3
)

const stopAndRepeat = "Stop its consumers, and run this command again."

var (
	errOverwritten   = errors.New("another client has replaced the new offset")
	errLogStartMoves = errors.New("retention keeps moving the log start past the new offset")
)

// isRewind reports whether a commit leads the group back to records that it has skipped.
func isRewind(c verdict.Commit, o Options) bool {
	return o.Rewind && c.Rewind.IsKnown() && c.To < c.Committed.Or(c.Target)
}

// destination returns the offset to commit. Whatever the plan says, an offset that exists moves only up to the log start
// or, in a rewind, back.
func destination(c verdict.Commit, logStart model.Offset, o Options) model.Offset {
	if isRewind(c, o) {
		return max(c.To, logStart)
	}
	return max(c.Committed.Or(c.To), logStart)
}

func newOffset(c verdict.Commit, to model.Offset, status Status) Offset {
	offset := Offset{PartitionKey: c.PartitionKey, From: c.Committed, To: model.Known(to), Reason: c.Reason, Status: status}
	from, hasCommit := c.Committed.Get()
	switch {
	case hasCommit && to < from:
		offset.Reason, offset.Rereads = verdict.OffsetSkipped, c.Rereads
	case hasCommit && to > from:
		offset.Reason = verdict.BelowLogStart
	case c.Reason == verdict.OffsetSkipped && hasCommit:
		offset.Reason = verdict.OffsetKept
	}
	return offset
}

// beginWatch reads the group for the first time. An error counts only if the plan turns out to have offsets.
func (r *run) beginWatch(ctx context.Context) {
	if r.members, r.watchErr = r.Kafka.Members(ctx, r.Group); r.watchErr == nil {
		r.watched, r.watchErr = r.Kafka.Commits(ctx, r.Group)
	}
	r.watchedSince = r.Clock.Now()
}

// moveOffsets commits the plan's offsets, checks them in Kafka, and waits until the exporter shows them.
func (r *run) moveOffsets(ctx context.Context) error {
	planned, _ := r.plan().Commits(r.choice())
	if len(planned) == 0 {
		return nil
	}
	for _, c := range planned {
		r.result.Offsets = append(r.result.Offsets, newOffset(c, destination(c, c.LogStart, r.Options), Remains))
	}
	present, isStopped, err := r.checkStopped(ctx)
	if err != nil {
		return fmt.Errorf("no offset was moved: %w", err)
	}
	if !isStopped {
		return nil
	}
	r.commit(ctx, r.chooseCommits(ctx, planned, present))
	if len(r.written) == 0 {
		return nil
	}
	r.report("Committed %s.", human.Count(len(r.written), "offset"))
	if err := r.verify(ctx); err != nil {
		return err
	}
	waitErr := r.awaitPoll(ctx, r.planShowsWritten)
	if errors.Is(waitErr, errInterrupted) {
		return waitErr
	}
	if waitErr == nil && !r.plan().HasGap(verdict.NoHistory) {
		r.report("The exporter shows the new offsets.")
	}
	// During the wait, a log start may have moved again, or a consumer that was idle may have committed.
	if err := r.verify(ctx); err != nil {
		return err
	}
	if waitErr != nil {
		return fmt.Errorf("the offsets were committed, but %w", waitErr)
	}
	return nil
}

// awaitQuietTime lets quietTime pass since the first reading of the commits, if the plan has offsets for a group without
// members. It then asks for the plan again, because offsets may have expired meanwhile.
func (r *run) awaitQuietTime(ctx context.Context) error {
	planned, _ := r.plan().Commits(r.choice())
	rest := r.watchedSince.Add(model.MillisOf(quietTime)).Sub(r.Clock.Now()).Duration()
	if rest <= 0 || len(planned) == 0 || r.plan().HasMembers || r.watchErr != nil {
		return nil
	}
	r.report("Checking that no consumer still commits.")
	if err := r.sleep(ctx, rest); err != nil {
		return err
	}
	return r.askForPlan(ctx)
}

// checkStopped returns the group's commits if no consumer seems to run. A consumer with assign() is no member, so only its
// commits show it.
func (r *run) checkStopped(ctx context.Context) (present map[model.PartitionKey]protect.Commit, isStopped bool, err error) {
	if r.watchErr != nil {
		return nil, false, r.watchErr
	}
	members, err := r.Kafka.Members(ctx, r.Group)
	if err != nil {
		return nil, false, err
	}
	if members.Exist || r.plan().HasMembers {
		r.refuse("the group has members", "The group has members. "+stopAndRepeat)
		return nil, false, nil
	}
	if present, err = r.Kafka.Commits(ctx, r.Group); err != nil {
		return nil, false, err
	}
	for key, commit := range present { // An offset that has expired meanwhile is no sign of a consumer.
		if before, existed := r.watched[key]; !existed || before != commit {
			r.refuse("the commits still change", "The group has no members, but its commits still change. "+stopAndRepeat)
			return nil, false, nil
		}
	}
	return present, true, nil
}

// refuse leaves all offsets as they are, because a consumer runs.
func (r *run) refuse(detail, step string) {
	for i := range r.result.Offsets {
		r.result.Offsets[i].Detail = detail
	}
	r.result.leave(NeedsStop, "%s", step)
	r.report("No offset was moved, because %s.", detail)
}

// chooseCommits compares the planned commits with Kafka's present ones and its log starts, and returns those to send.
func (r *run) chooseCommits(ctx context.Context, planned []verdict.Commit, present map[model.PartitionKey]protect.Commit) map[model.PartitionKey]protect.Commit {
	var keys []model.PartitionKey
	for _, c := range planned {
		keys = append(keys, c.PartitionKey)
	}
	logs := r.Kafka.Logs(ctx, keys)
	isDenied := slices.ContainsFunc(keys, func(key model.PartitionKey) bool { return errors.Is(logs[key].Err, ErrDenied) })
	commits := map[model.PartitionKey]protect.Commit{}
	var changed []string
	for i, c := range planned {
		offset, log := &r.result.Offsets[i], logs[c.PartitionKey]
		old, hasCommit := present[c.PartitionKey]
		to := destination(c, log.Start, r.Options)
		staysTheSame := hasCommit && to == old.Offset
		switch {
		case log.Err != nil:
			r.failOffset(offset, log.Err)
		case isDenied:
			r.failOffset(offset, ErrNotSent)
		case model.MaybeOf(old.Offset, hasCommit) != c.Committed:
			offset.Detail = "the commit has changed since the poll"
			changed = append(changed, partitionName(c.PartitionKey))
		case to > log.End && !staysTheSame:
			r.failOffset(offset, errors.New("the planned offset is beyond the end of the log"))
		case staysTheSame:
			*offset = newOffset(c, to, Remains)
			commits[c.PartitionKey] = old
		default: // Some clients store their progress in the metadata, relative to the offset, so a new offset has none.
			*offset = newOffset(c, to, Remains)
			commits[c.PartitionKey] = protect.Commit{Offset: to}
		}
	}
	if len(changed) > 0 {
		r.result.leave(NeedsAnotherRun, "The commit on %s has changed since the exporter's poll. Run this command again.", list(changed))
	}
	return commits
}

// commit sends commits in one request, and records the outcome of each.
func (r *run) commit(ctx context.Context, commits map[model.PartitionKey]protect.Commit) {
	if len(commits) == 0 {
		return
	}
	errs := r.Kafka.Commit(ctx, r.Group, commits)
	for i := range r.result.Offsets {
		offset := &r.result.Offsets[i]
		commit, isSent := commits[offset.PartitionKey]
		if !isSent {
			continue
		}
		if err := errs[offset.PartitionKey]; err != nil {
			r.failOffset(offset, err)
			continue
		}
		if from, hadCommit := offset.From.Get(); hadCommit && from < commit.Offset {
			offset.Reason = verdict.BelowLogStart
		}
		offset.To, offset.Status = model.Known(commit.Offset), Done
		r.written[offset.PartitionKey] = commit
	}
}

// verify reads the commits and the log starts again, because a broker accepts a commit below the log start. It moves
// such an offset up, and reads again.
func (r *run) verify(ctx context.Context) error {
	for followUps := 0; len(r.written) > 0; followUps++ {
		present, err := r.Kafka.Commits(ctx, r.Group)
		if err == nil {
			r.members, err = r.Kafka.Members(ctx, r.Group)
		}
		if err != nil {
			return fmt.Errorf("the offsets were committed, but cannot be read back: %w", err)
		}
		logs := r.Kafka.Logs(ctx, slices.Collect(maps.Keys(r.written)))
		below := map[model.PartitionKey]protect.Commit{}
		for i := range r.result.Offsets {
			offset := &r.result.Offsets[i]
			written, isWritten := r.written[offset.PartitionKey]
			now, hasCommit := present[offset.PartitionKey]
			log := logs[offset.PartitionKey]
			switch {
			case !isWritten:
			case r.members.Exist && hasCommit && now.Offset > written.Offset: // A member has resumed at the new offset.
			case !hasCommit || now.Offset != written.Offset:
				r.failOffset(offset, errOverwritten)
			case log.Err != nil:
				r.failOffset(offset, log.Err)
			case written.Offset >= log.Start:
			case followUps == maxFollowUps:
				r.failOffset(offset, errLogStartMoves)
			default:
				below[offset.PartitionKey] = protect.Commit{Offset: log.Start}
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

// planShowsWritten reports whether the plan knows of no other offset than the new one, on any partition.
func (r *run) planShowsWritten() bool {
	return r.plan().HasMembers || !slices.ContainsFunc(r.plan().Offsets, func(o verdict.PlannedOffset) bool {
		written, isWritten := r.written[o.PartitionKey]
		return isWritten && o.Committed != model.Known(written.Offset)
	})
}

func (r *run) failOffset(offset *Offset, err error) {
	offset.Status, offset.Detail = Failed, err.Error()
	delete(r.written, offset.PartitionKey)
	r.offsetFailures.add(partitionName(offset.PartitionKey), err)
	if errors.Is(err, ErrHasMembers) || errors.Is(err, errOverwritten) {
		r.result.leave(NeedsStop, "A consumer of the group runs. "+stopAndRepeat)
	}
}
