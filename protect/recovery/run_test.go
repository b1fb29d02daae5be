package recovery

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/plan"
)

func TestRunRaisesAndThenMovesTheOffsets(t *testing.T) {
	w := newWorld()
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitDone, plan.StartSafe, "")
	want := map[model.PartitionKey]protect.Commit{orders0: {Offset: 100}, orders1: {Offset: 150, Metadata: "b"}, clicks0: {Offset: 200, Metadata: "c"}}
	if !maps.Equal(w.commits, want) {
		t.Errorf("the commits are %v, want metadata only where the offset stays", w.commits)
	}
	if w.limits["orders"].Age != neededAge || w.limits["clicks"].Age != neededAge || w.count("Alter") != 1 || w.count("Commit") != 1 {
		t.Errorf("%v after %v", w.limits, w.calls)
	}
	lines := []string{
		"Raised the retention of 2 topics.", "Waiting for the exporter's next poll.",
		"Committed 1 offset.", "Waiting for the exporter's next poll.", "The exporter shows the new offsets.",
	}
	if !slices.Equal(w.progress, lines) {
		t.Errorf("the progress is %q", w.progress)
	}
	if r.Start.Until != model.Known(w.exporterTime().Add(neededAge)) {
		t.Errorf("%+v, want the deadline of the last poll", r.Start)
	}
}

func TestRefusedExporterLeadsToNoWrite(t *testing.T) {
	for text, edit := range map[string]func(*Answer){
		"another cluster":       func(a *Answer) { a.ClusterID = "c-2" },
		`its ID is ""`:          func(a *Answer) { a.ClusterID = "" },
		"stale":                 func(a *Answer) { a.Stale = true },
		"poll is stale":         func(a *Answer) { a.Plan.AddGap(plan.StalePoll) },
		`of the group "others"`: func(a *Answer) { a.Plan.Group = "others" },
	} {
		w := newWorld()
		w.edit = edit
		wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartUnknown, text)
		if w.writes > 0 {
			t.Errorf("%s: %v", text, w.calls)
		}
	}
}

func TestSecondRunChangesNothing(t *testing.T) {
	for name, keepsOldPlan := range map[string]bool{"after a poll": false, "before the next poll": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			w.poll()
			old := w.answer
			w.run(billing)
			if keepsOldPlan {
				w.answer = old
				w.answer.Plan.Raises[0].Limits.Age += hour // A raise grows with the lag.
			}
			wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
			if w.writes > 0 {
				t.Errorf("it wrote in %v", w.calls)
			}
		})
	}
}

func TestKilledRunCanBeRepeated(t *testing.T) {
	for name, options := range map[string]Options{"plain": billing, "rewind": {Group: "billing", Rewind: true}} {
		start := func() *world {
			w := newWorld()
			delete(w.commits, orders1)
			if options.Rewind {
				w.edit = skippedOnClicks
			}
			return w
		}
		unbroken := start()
		unbroken.run(options)
		for calls := 1; calls < len(unbroken.calls); calls++ {
			w := start()
			w.killAt = calls
			if r := w.run(options); r.Exit() != execute.ExitUnsure || r.Start.Answer == plan.StartSafe {
				t.Errorf("%s: exit %d and %+v after a kill behind %v", name, r.Exit(), r.Start, w.calls)
			}
			w.killAt = 0
			wantOutcome(t, w.run(options), execute.ExitDone, plan.StartSafe, "")
			if !maps.Equal(w.commits, unbroken.commits) || !maps.Equal(w.limits, unbroken.limits) {
				t.Errorf("%s: %v and %v after a kill behind %v", name, w.commits, w.limits, unbroken.calls[:calls])
			}
		}
	}
}

func TestNoWaitLastsOverThreePolls(t *testing.T) {
	stopPolls := func(w *world) { w.nextPoll = model.Forever }
	for _, c := range []struct {
		name, after string
		fault       func(*world)
		want        string
		offset      model.Offset
	}{
		{"no poll after the raises", "Alter", stopPolls, "no offset was moved: the exporter has not finished a new poll", 40},
		{"no answer after the raises", "Alter", func(w *world) { w.askErr = errors.New("connection refused") }, "connection refused", 40},
		{"no poll after the commit", "Commit", stopPolls, "the offsets were committed, but", 100},
		{"old offsets after the commit", "Commit", func(w *world) {
			old := w.answer.Plan
			w.edit = func(a *Answer) { a.Plan = old }
		}, "does not show them", 100},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld()
			var began model.Instant
			w.before = func(call string) {
				if call == c.after {
					began = w.now
					c.fault(w)
				}
			}
			answer := map[string]plan.StartAnswer{"Alter": plan.StartWait, "Commit": plan.StartUnknown}[c.after]
			wantOutcome(t, w.run(billing), execute.ExitUnsure, answer, c.want)
			w.wantOffsets(t, c.offset, 150, 200)
			if waited := w.now.Sub(began).Duration(); waited > 3*pollInterval || waited < 2*pollInterval {
				t.Errorf("it waited for %v", waited)
			}
		})
	}
}

func TestPollThatBeganBeforeTheRaiseDoesNotCount(t *testing.T) {
	w := newWorld()
	w.poll()
	began := w.exporterTime()
	w.edit = func(a *Answer) { a.PollStarted, began = began, a.PollStarted } // Each poll takes a whole interval.
	start := w.now
	w.before = func(call string) {
		if waited := w.now.Sub(start).Duration(); call == "Commit" && waited < 2*pollInterval {
			t.Errorf("it committed after %v", waited)
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
}

func TestPartialPlanNeverCallsAStartSafe(t *testing.T) {
	w := newWorld()
	w.edit = func(a *Answer) { a.Plan.AddGap(plan.OtherSidecars) }
	wantOutcome(t, w.run(billing), execute.ExitUnsure, plan.StartUnknown, "")
	w.wantOffsets(t, 100, 150, 200)
}

func TestWithoutAnExporterNoMissingOffsetIsSet(t *testing.T) {
	w := newWorld()
	delete(w.commits, orders1)
	w.edit = func(a *Answer) { a.Plan.AddGap(plan.NoHistory) }
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitUnsure, plan.StartWait, "--from")
	w.wantOffsets(t, 100, -1, 200)
	if w.limits["orders"].Age != neededAge {
		t.Errorf("%+v with %v", r.Start, w.limits)
	}
}

func TestPreview(t *testing.T) {
	w := newWorld()
	w.poll()
	r := Preview(t.Context(), w, billing)
	wantOutcome(t, r, execute.ExitRemaining, plan.StartWait, "")
	if len(r.Raises) != 2 || r.Raises[0].Status != execute.Planned || len(r.Offsets) != 3 || r.Offsets[1].To != model.Known[model.Offset](100) {
		t.Errorf("%+v", r)
	}
	wantOutcome(t, Preview(t.Context(), w, Options{Group: "other"}), execute.ExitUnsure, plan.StartUnknown, "billing")

	w.run(billing)
	wantOutcome(t, Preview(t.Context(), w, billing), execute.ExitDone, plan.StartSafe, "")
	w.answer.Plan.AddGap(plan.ReadFailed)
	wantOutcome(t, Preview(t.Context(), w, billing), execute.ExitUnsure, plan.StartUnknown, "")
}

func TestStepsThatNoRunCanTakeRemain(t *testing.T) {
	byHand := func(kind model.GroupKind) func(*Answer) {
		return func(a *Answer) { a.Plan.Kind, a.Plan.ByHand, a.Plan.Offsets = kind, a.Plan.Offsets, nil }
	}
	for _, c := range []struct {
		want   string
		exit   int
		answer plan.StartAnswer
		edit   func(*Answer)
	}{
		{"no room for a higher retention of logs", execute.ExitRemaining, plan.StartSafe, func(a *Answer) { a.Plan.NoRoom = []string{"logs"} }},
		{"stored outside Kafka", execute.ExitRemaining, plan.StartWait, byHand(model.KindExternal)},
		{"", execute.ExitDone, plan.StartSafe, byHand(model.KindShare)}, // It resumes at the log start by itself.
	} {
		w := newWorld()
		w.edit = c.edit
		wantOutcome(t, w.run(billing), c.exit, c.answer, c.want)
	}
}
