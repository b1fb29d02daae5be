package recovery

import (
	"errors"
	"fmt"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// skippedOnClicks says that the group has skipped from offset 120 on clicks0, until it is back there.
func skippedOnClicks(a *Answer) {
	if o := offsetIn(a, clicks0); o.Target > 120 {
		o.Reason, o.Rewind, o.Rereads = plan.OffsetSkipped, model.Known[model.Offset](120), 30
		o.LastingRewind = o.Rewind
	}
}

func TestGroupWithMembersGetsOnlyItsRaises(t *testing.T) {
	w := newWorld()
	w.hasMembers = true
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitRemaining, plan.StartWait, "has members. Stop its consumers, and run this command again.")
	if w.count("Commit") > 0 || w.limits["orders"].Age != neededAge || !r.Needs(NeedsStop) {
		t.Errorf("%+v after %v", r, w.calls)
	}
}

func TestConsumerWithoutMembershipIsNoticedByItsCommits(t *testing.T) {
	w := newWorld()
	w.poll()
	w.nextPoll = w.now.Add(100) // The poll comes long before the consumer's next commit.
	commitAt := w.now.Add(5000)
	w.eachSecond = func() {
		if w.now == commitAt {
			w.commits[clicks0] = protect.Commit{Offset: 210}
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitRemaining, plan.StartWait, "commits still change. Stop its consumers")
	w.wantOffsets(t, 40, 150, 210)
}

func TestConsumerThatHasJustStoppedIsNoObstacle(t *testing.T) {
	w := newWorld()
	w.hasMembers = true
	w.poll()
	w.hasMembers, w.commits[clicks0] = false, protect.Commit{Offset: 210}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
	w.wantOffsets(t, 100, 150, 210)
}

func TestGroupThatVanishesWithItsMembersIsRestored(t *testing.T) {
	w := newWorld()
	w.hasMembers = true
	w.poll()
	last := w.answer.Plan
	w.hasMembers, w.commits = false, map[model.PartitionKey]protect.Commit{}
	polls := 0
	w.edit = func(a *Answer) {
		if polls++; polls == 1 { // The exporter does not yet believe that the group is gone.
			a.Plan.HasMembers, a.Plan.Offsets = true, last.Offsets
			a.Plan.AddGap(plan.ReadFailed)
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
	w.wantOffsets(t, 300, 300, 300)
}

// The plan for a KIP-848 group has its offsets only once the members have stopped.
func TestOffsetsThatAreDueToExpireAreCommittedAgain(t *testing.T) {
	w := newWorld()
	w.limits, w.commits[orders0], w.hasMembers = map[string]topicconfig.Limits{}, protect.Commit{Offset: 110, Metadata: "a"}, true
	w.edit = func(a *Answer) {
		if !a.Plan.HasMembers {
			offsetIn(a, orders0).Reason, a.Plan.ExpireOneByOne = plan.DueToExpire, true
		}
	}
	w.poll()
	w.hasMembers = false
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
	if w.writes != 3 || w.commits[orders0] != (protect.Commit{Offset: 110, Metadata: "a"}) {
		t.Errorf("%v after %d writes", w.commits, w.writes)
	}
}

func TestMembersThatStartMeanwhileAreReported(t *testing.T) {
	w := newWorld()
	w.before = func(call string) { w.hasMembers = w.hasMembers || call == "Commit" }
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitUnsure, plan.StartWait, "has members now")
	w.wantOffsets(t, 40, 150, 200)
	if !r.Needs(NeedsStop) || r.Offsets[1].Status != execute.Failed {
		t.Errorf("%+v", r)
	}
}

func TestCommitThatChangedSinceThePollIsTakenFromANewerOne(t *testing.T) {
	w := newWorld()
	w.before = func(call string) {
		if call == "Commits" && w.count("Commits") == 1 {
			delete(w.commits, orders1)
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
	w.wantOffsets(t, 100, 300, 200)
}

func TestOffsetThatExpiresWhileTheCommitsAreWatchedIsRestored(t *testing.T) {
	w := newWorld()
	expiry := w.now.Add(3000)
	w.poll()
	w.eachSecond = func() {
		if w.now == expiry {
			delete(w.commits, orders1)
		}
		w.poll()
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
	w.wantOffsets(t, 100, 300, 200)
}

func TestOverwrittenCommitIsReported(t *testing.T) {
	w := newWorld()
	w.eachSecond = func() { w.commits[orders0] = protect.Commit{Offset: 40, Metadata: "a"} }
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitUnsure, plan.StartWait, "orders-0: another client has replaced the new offset")
	if !r.Needs(NeedsStop) || w.count("Commit") != 1 {
		t.Errorf("%+v after %v", r.Remaining, w.calls)
	}
}

func TestMembersThatResumeDuringTheLastWaitAreNoFault(t *testing.T) {
	w := newWorld()
	w.eachSecond = func() {
		if w.count("Commit") > 0 {
			w.hasMembers, w.commits[orders0] = true, protect.Commit{Offset: 130}
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
}

func TestOffsetFollowsALogStartThatMoves(t *testing.T) {
	moveOnCommits := func(w *world, times int) {
		w.before = func(call string) {
			if call == "Commit" && w.count("Commit") < times {
				w.logStarts[orders0] += 10
				w.logStarts[orders1] += 30
			}
		}
	}
	t.Run("since the poll", func(t *testing.T) {
		w := newWorld()
		w.before = func(call string) {
			if call == "Logs" {
				w.logStarts[orders1] = 160
			}
		}
		wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
		if w.commits[orders1] != (protect.Commit{Offset: 160}) || w.count("Commit") != 1 {
			t.Errorf("%v after %v", w.commits, w.calls)
		}
	})
	t.Run("during two commits", func(t *testing.T) {
		w := newWorld()
		moveOnCommits(w, 2)
		wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
		w.wantOffsets(t, 120, 160, 200)
	})
	t.Run("during every commit", func(t *testing.T) {
		w := newWorld()
		moveOnCommits(w, 100)
		wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartWait, "keeps moving the log start")
		if n := w.count("Commit"); n != 1+maxFollowUps {
			t.Errorf("%d commits", n)
		}
	})
	t.Run("during the last wait", func(t *testing.T) {
		w := newWorld()
		w.eachSecond = func() { w.logStarts[orders0]++ }
		wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
		w.wantOffsets(t, w.logStarts[orders0], 150, 200)
	})
}

func TestRewindNeedsItsFlag(t *testing.T) {
	w := newWorld()
	w.edit = skippedOnClicks
	wantOutcome(t, w.run(billing), execute.ExitRemaining, plan.StartSafe, "read 30 other records twice, run this command again with --rewind")
	w.wantOffsets(t, 100, 150, 200)

	r := w.run(Options{Group: "billing", Rewind: true})
	wantOutcome(t, r, execute.ExitDone, plan.StartSafe, "")
	if w.commits[clicks0] != (protect.Commit{Offset: 120}) || r.Offsets[0].Rereads != 30 {
		t.Errorf("%v and %+v", w.commits, r.Offsets[0])
	}
}

func TestAutoOffsetResetIsAskedFor(t *testing.T) {
	for choice, want := range map[string]model.Offset{"": -1, plan.Earliest: 100, plan.Latest: 300} {
		w := newWorld()
		delete(w.commits, orders1)
		w.edit = func(a *Answer) {
			if o := offsetIn(a, orders1); !o.Committed.IsKnown() {
				o.Reason, o.DependsOnReset = plan.NoCommitYet, true
			}
		}
		r := w.run(Options{Group: "billing", AutoOffsetReset: choice})
		w.wantOffsets(t, 100, want, 200)
		if choice == "" {
			wantOutcome(t, r, execute.ExitRemaining, plan.StartWait, "--auto-offset-reset=earliest or --auto-offset-reset=latest")
		} else {
			wantOutcome(t, r, execute.ExitDone, plan.StartSafe, "")
		}
	}
}

func TestPlanCannotMakeTheGroupSkipOrRepeat(t *testing.T) {
	w := newWorld()
	w.edit = func(a *Answer) {
		offsetIn(a, orders0).Target = 900
		offsetIn(a, orders1).Target = 0
		offsetIn(a, clicks0).Target, offsetIn(a, clicks0).Rewind = 900, model.Known[model.Offset](800)
	}
	w.run(Options{Group: "billing", Rewind: true})
	w.wantOffsets(t, 100, 150, 200)
}

func TestTargetBeyondTheLogEndIsRefused(t *testing.T) {
	w := newWorld()
	delete(w.commits, orders1)
	w.edit = func(a *Answer) { offsetIn(a, orders1).Target = logEnd + 1 }
	wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartWait, "orders-1: the planned offset is beyond the end")
	w.wantOffsets(t, 100, -1, 200)
}

func TestUnreadableLog(t *testing.T) {
	t.Run("costs only its partition", func(t *testing.T) {
		w := newWorld()
		w.logErrs = map[model.PartitionKey]error{clicks0: errors.New("no leader")}
		wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartUnknown, "clicks-0: no leader")
		w.wantOffsets(t, 100, 150, 200)
	})
	t.Run("moves nothing if an ACL is missing", func(t *testing.T) {
		w := newWorld()
		w.logErrs = map[model.PartitionKey]error{clicks0: fmt.Errorf("cannot describe: %w", execute.ErrDenied)}
		wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartWait, "clicks-0: cannot describe")
		w.wantOffsets(t, 40, 150, 200)
	})
}

func TestRefusedCommitHasAnErrorForEachPartition(t *testing.T) {
	w := newWorld()
	w.commitErr, w.edit = execute.ErrDenied, func(a *Answer) { a.Plan.ExpireOneByOne = true }
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitUnsure, plan.StartWait, "cannot set the offset on clicks-0, orders-0, orders-1: an ACL is missing")
	for _, o := range r.Offsets {
		if o.Status != execute.Failed || !errors.Is(o.Err, execute.ErrDenied) {
			t.Errorf("%+v", o)
		}
	}
}
