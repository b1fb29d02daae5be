package recovery

import (
	"errors"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

var errTimeout = errors.New("no response in time")

// calmWorld returns a world whose last poll has found nothing to do.
func calmWorld() *world {
	w := newWorld()
	long := topicconfig.Limits{Age: neededAge, Size: topicconfig.Unlimited}
	w.limits["orders"], w.limits["clicks"], w.commits[orders0] = long, long, protect.Commit{Offset: 110}
	w.poll()
	return w
}

func wantStartText(t *testing.T, r Result, words string) {
	t.Helper()
	if text := wording.StartText(&r.Answer.Plan, r.Start); !strings.Contains(text, words) {
		t.Errorf("the run says %q, want %q", text, words)
	}
}

func TestRunWithoutAStepStillReadsKafka(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*world)
		want   model.Offset
	}{
		"a purge after the poll":   {func(w *world) { w.logStarts[orders0] = 140 }, 140},
		"an expiry after the poll": {func(w *world) { delete(w.commits, orders0) }, 300},
	} {
		t.Run(name, func(t *testing.T) {
			w := calmWorld()
			c.change(w)
			wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
			w.wantOffsets(t, c.want, 150, 200)
		})
	}
}

func TestOffsetThatThePlanKeepsBelowTheLogStartIsSafeOnlyBeforeAnEmptyLog(t *testing.T) {
	for end, want := range map[model.Offset]plan.StartAnswer{111: plan.StartSafe, 170: plan.StartWait} {
		w := calmWorld()
		w.logStarts[orders0], w.logEnd = 111, end
		w.commits[orders1], w.commits[clicks0] = protect.Commit{Offset: 100}, protect.Commit{Offset: 100}
		w.edit = func(a *Answer) { offsetIn(a, orders0).Reason = plan.OffsetKept }
		w.poll()
		if r := w.run(billing); r.Start.Answer != want {
			t.Errorf("with the log end %d: %+v", end, r.Start)
		}
	}
}

func TestRunGivesUpOnAnExporterThatKeepsLackingTheStep(t *testing.T) {
	w := calmWorld()
	old := w.answer.Plan
	polls := 0
	w.edit = func(a *Answer) { a.Plan, polls = old, polls+1 }
	w.logStarts[orders0] = 140
	wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartWait, "still differ")
	if polls != maxFurtherRounds || w.writes > 0 {
		t.Errorf("%d polls and %d writes", polls, w.writes)
	}
}

func TestFailedReadingMakesTheStartUnknown(t *testing.T) {
	for name, fault := range map[string]func(*world){
		"log":    func(w *world) { w.logErrs = map[model.PartitionKey]error{clicks0: errTimeout} },
		"limits": func(w *world) { w.reportLimits = func(_ string, l *TopicLimits) { l.Unanswered = errTimeout } },
		"group":  func(w *world) { w.groupErr = errTimeout },
	} {
		t.Run(name, func(t *testing.T) {
			w := calmWorld()
			fault(w)
			wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartUnknown, errTimeout.Error())
		})
	}
}

func TestUndoneRaiseIsReportedWithTheOldDeadline(t *testing.T) {
	for name, undoneAfter := range map[string]model.Millis{"before the next poll": 4000, "after it": 45_000} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			began, short := w.exporterTime(), w.limits["orders"]
			w.eachSecond = func() {
				if w.exporterTime().Sub(began) == undoneAfter {
					w.limits["orders"] = short
				}
			}
			r := w.run(billing)
			wantOutcome(t, r, execute.ExitUnsure, plan.StartSafe, "orders: the raise was undone")
			wantStartText(t, r, "Raise the retention first, or start the consumers before")
			if until := r.Start.Until.Or(0); until < began.Add(hour) || until > w.exporterTime().Add(hour) || w.count("Alter") != 1 {
				t.Errorf("%+v after %v", r.Start, w.calls)
			}
		})
	}
}

func TestLimitThatTheExporterHasYetToReadLeavesNoDeadline(t *testing.T) {
	w := calmWorld()
	old := w.answer.Plan
	w.edit = func(a *Answer) { a.Plan = old }
	w.limits["orders"] = topicconfig.Limits{Age: neededAge, Size: 1000}
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitUnsure, plan.StartSafe, "still differ")
	wantStartText(t, r, "at once")
}

func TestTopicThatTheExporterDoesNotWatch(t *testing.T) {
	hidden := model.PartitionKey{Topic: "hidden"}
	for offset, want := range map[model.Offset]struct {
		exit   int
		answer plan.StartAnswer
		words  string
	}{
		30: {execute.ExitUnsure, plan.StartUnknown, "does not watch hidden, where an offset of the group is outside the log. Run recover without --from"},
		70: {execute.ExitDone, plan.StartSafe, "The deadline leaves out hidden"},
	} {
		w := newWorld()
		w.edit = func(a *Answer) { a.Plan.AddGap(plan.TopicsExcluded) }
		w.commits[hidden], w.logStarts[hidden] = protect.Commit{Offset: offset}, 60
		r := w.run(billing)
		wantOutcome(t, r, want.exit, want.answer, "")
		wantStartText(t, r, want.words)
		if preview := Preview(t.Context(), w, billing); w.commits[hidden].Offset != offset || preview.Start.Answer != plan.StartUnknown {
			t.Errorf("the commits are %v, and a dry run answers %s", w.commits, preview.Start.Answer)
		}
	}
}

func TestPartitionThatWasAddedSinceThePollIsNotCalledSafe(t *testing.T) {
	w := calmWorld()
	w.reportLimits = func(_ string, l *TopicLimits) { l.Partitions++ }
	wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartWait, "still differ")
}

// nothingUnreadOnOrders1 takes the missing offset of orders1 for one that the group never had.
func nothingUnreadOnOrders1(a *Answer) {
	if o := offsetIn(a, orders1); !o.Committed.IsKnown() {
		o.Reason, o.Target = plan.NothingUnread, logEnd
	}
}

func TestPartitionWithoutUnreadRecordsGetsThePollsLogEnd(t *testing.T) {
	start := func() *world {
		w := calmWorld()
		delete(w.commits, orders1)
		w.edit = nothingUnreadOnOrders1
		w.poll()
		return w
	}
	w := start()
	wantStartText(t, Preview(t.Context(), w, billing), "Start the consumers at once. After any delay, check the plan again. The group has no offset on orders-1")
	w.before = func(call string) {
		if call == "Logs" {
			w.logEnd = logEnd + 50
		}
	}
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitDone, plan.StartSafe, "")
	wantStartText(t, r, "Start the consumers before")
	w.wantOffsets(t, 110, logEnd, 200)

	w = start()
	w.commitErr = execute.ErrDenied
	wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartUnknown, "orders-1")
}

func TestOffsetsThatStayAreCommittedOnlyToPostponeTheirExpiry(t *testing.T) {
	for oneByOne, wantWrites := range map[bool]int{false: 1, true: 3} {
		w := calmWorld()
		w.edit = func(a *Answer) { a.Plan.ExpireOneByOne = oneByOne }
		w.logStarts[orders0] = 140
		w.poll()
		wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
		if w.writes != wantWrites || w.count("Pending") != 1 {
			t.Errorf("%d writes in %v, want %d", w.writes, w.calls, wantWrites)
		}
		if w.run(billing); w.count("Pending") > 0 {
			t.Errorf("a run without a write has called %v", w.calls)
		}
	}
}

func TestOffsetThatATransactionHoldsIsNotWritten(t *testing.T) {
	w := newWorld()
	w.pending = []model.PartitionKey{orders0}
	wantOutcome(t, w.run(billing), execute.ExitRemaining, plan.StartWait, "orders-0. Wait for its transaction.timeout.ms, or find and abort it with kafka-transactions.sh")
	w.wantOffsets(t, 40, 150, 200)

	w.eachSecond = func() {
		if w.count("Pending") > 3 {
			w.pending = nil
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
}

func TestLeaderThatPausesStillGetsItsRaise(t *testing.T) {
	w := calmWorld()
	w.limits["orders"] = topicconfig.Limits{Age: hour, Size: topicconfig.Unlimited}
	w.poll()
	back := w.now.Add(3000)
	w.reportLimits = func(topic string, l *TopicLimits) {
		if topic == "orders" && w.now.Before(back) {
			l.Err = errTimeout
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
	if w.limits["orders"].Age != neededAge {
		t.Errorf("%v after %v", w.limits, w.calls)
	}
}

func TestCommitThatTimesOutIsReadBack(t *testing.T) {
	w := newWorld()
	w.commitErr = errTimeout
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitUnsure, plan.StartWait, "orders-0: no response in time, and it is unclear whether")
	if r.Offsets[1].Status != execute.Unclear {
		t.Errorf("%+v", r.Offsets[1])
	}

	w.eachSecond = func() {
		if w.count("Commit") > 0 && w.count("Logs") > 8 {
			w.commits[orders0] = protect.Commit{Offset: 100}
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
}

func TestCoordinatorThatMovesAfterTheCommitIsNoFailure(t *testing.T) {
	w := newWorld()
	var back model.Instant
	w.before = func(call string) {
		if call == "Commit" {
			back = w.now.Add(4000)
		}
		if w.groupErr = nil; w.now.Before(back) {
			w.groupErr = errTimeout
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
}

func TestRewindWithoutItsRaiseLeavesOutWhatIsAboutToBeDeleted(t *testing.T) {
	for name, c := range map[string]struct {
		raiseErr error
		lasting  model.Maybe[model.Offset]
		want     model.Offset
		words    string
	}{
		"raised":        {nil, model.Known[model.Offset](160), 120, ""},
		"denied":        {execute.ErrDenied, model.Known[model.Offset](160), 160, "leaves out the offsets 120 to 159 of clicks-0, because retention may delete them within 15 minutes"},
		"nothing lasts": {execute.ErrDenied, model.Maybe[model.Offset]{}, 200, "leaves out the offsets 120 to 199 of clicks-0"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			w.alterErrs = map[string]error{"clicks": c.raiseErr}
			w.edit = func(a *Answer) {
				skippedOnClicks(a)
				if o := offsetIn(a, clicks0); w.limits["clicks"].Age == hour {
					o.LastingRewind = model.MaybeOf(c.lasting.Or(0), c.lasting.Or(o.Target) < o.Target)
				}
			}
			exit := map[error]int{nil: execute.ExitDone, execute.ErrDenied: execute.ExitUnsure}[c.raiseErr]
			wantOutcome(t, w.run(Options{Group: "billing", Rewind: true}), exit, plan.StartSafe, c.words)
			w.wantOffsets(t, 100, 150, c.want)
		})
	}
}

func TestDeadlineCountsARenewalOnlyOnceItIsMade(t *testing.T) {
	w := calmWorld()
	expiry := model.Known(w.exporterTime().Add(hour))
	w.edit = func(a *Answer) { // No poll can see the renewal.
		offsetIn(a, orders0).Reason = plan.DueToExpire
		a.Plan.Expiry, a.Plan.ExpireOneByOne, a.Plan.ExpiryIfRenewed = expiry, true, model.Known(a.Plan.At.Add(5*hour))
	}
	w.poll()
	preview := Preview(t.Context(), w, billing)
	wantOutcome(t, preview, execute.ExitRemaining, plan.StartSafe, "")
	wantStartText(t, preview, "Commit the offsets again first, or start the consumers before")
	var committedAt model.Instant
	w.before = func(call string) {
		if call == "Commit" {
			committedAt = w.exporterTime()
		}
	}
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitDone, plan.StartSafe, "its alert about the expiry stays until the consumers start")
	if preview.Start.Until != expiry || r.Start.Until != model.Known(committedAt.Add(5*hour)) || w.count("Commit") != 1 {
		t.Errorf("the deadlines are %v and %v, after %v", preview.Start.Until, r.Start.Until, w.calls)
	}
}

func TestMembersAreNamed(t *testing.T) {
	w := newWorld()
	w.hasMembers, w.members = true, Members{Names: []string{"a at h1", "b at h2", "c at h3", "d at h4"}, SomeAreStatic: true}
	wantOutcome(t, w.run(billing), execute.ExitRemaining, plan.StartWait,
		"The group has members: a at h1, b at h2, c at h3 and 1 more. A static member stays after its stop, until its session times out. Stop its consumers")
}
