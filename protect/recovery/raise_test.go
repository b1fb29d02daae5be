package recovery

import (
	"errors"
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

func TestRaiseOnlyMakesAFiniteLimitHigher(t *testing.T) {
	type limits = topicconfig.Limits
	old := limits{Age: 10, Size: 10}
	for name, c := range map[string]struct {
		wanted, onLeaders, highest limits
		want                       limits
		status                     execute.Status
	}{
		"both":                     {limits{Age: 30, Size: 40}, old, old, limits{Age: 30, Size: 40}, execute.Planned},
		"lower":                    {limits{Age: 1, Size: 1}, old, old, limits{}, execute.Unchanged},
		"already higher":           {limits{Age: 30}, limits{Age: 50, Size: 10}, limits{Age: 50, Size: 10}, limits{}, execute.Unchanged},
		"already unlimited":        {limits{Age: 30, Size: 40}, limits{Age: -1, Size: -1}, limits{Age: -1, Size: -1}, limits{}, execute.Unchanged},
		"lowered since":            {limits{Age: 30}, limits{Age: 5, Size: 10}, limits{Age: 5, Size: 10}, limits{Age: 30}, execute.Planned},
		"to unlimited":             {limits{Age: -1}, old, old, limits{}, execute.Remains},
		"to another negative":      {limits{Size: -7}, old, old, limits{}, execute.Remains},
		"to a value never reached": {limits{Age: math.MaxInt64}, old, old, limits{}, execute.Remains},
		"one to unlimited":         {limits{Age: -1, Size: 40}, old, old, limits{Size: 40}, execute.Planned},
		"higher on a follower":     {limits{Age: 30}, old, limits{Age: 50, Size: 10}, limits{Age: 50}, execute.Planned},
		"unlimited on a follower":  {limits{Age: 30}, old, limits{Age: -1, Size: 10}, limits{}, execute.Remains},
	} {
		got := decideRaise(plannedRaise("orders", old, c.wanted), TopicLimits{OnLeaders: c.onLeaders, Highest: c.highest}, billing)
		if got.To != c.want || got.Status != c.status {
			t.Errorf("%s: %+v, want %+v and %s", name, got, c.want, c.status)
		}
	}
}

func TestPlanThatMisstatesTheOldLimitCannotLowerIt(t *testing.T) {
	w := newWorld()
	w.edit = func(a *Answer) {
		a.Plan.Raises = []plan.PlannedRaise{plannedRaise("orders", topicconfig.Limits{}, topicconfig.Limits{Age: 1, Size: 1})}
	}
	w.run(billing)
	if want := (topicconfig.Limits{Age: hour, Size: topicconfig.Unlimited}); w.limits["orders"] != want || w.count("Alter") > 0 {
		t.Errorf("%+v after %v", w.limits["orders"], w.calls)
	}
}

func TestOffsetsWaitUntilTheLeadersReportTheRaise(t *testing.T) {
	w := newWorld()
	inForceAt := w.now.Add(4000)
	w.reportLimits = func(_ string, l *TopicLimits) {
		if w.now.Before(inForceAt) {
			l.OnLeaders.Age = hour
		}
	}
	w.poll()
	w.nextPoll = w.now.Add(2000)
	w.before = func(call string) {
		if call == "Commit" && !inForceAt.Add(-exporterSkew).Before(w.answer.PollStarted) {
			t.Error("it took the offsets from a poll before the raise was in force")
		}
	}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
}

func TestOffsetsMoveAlthoughARaiseIsNotMade(t *testing.T) {
	for _, c := range []struct {
		want  string
		exit  int
		fault func(*world)
	}{
		{"cannot raise orders: an ACL is missing", execute.ExitUnsure, func(w *world) { w.alterErrs = map[string]error{"orders": execute.ErrDenied} }},
		{"local.retention.*", execute.ExitRemaining, func(w *world) {
			w.edit = func(a *Answer) { a.Plan.Raises[len(a.Plan.Raises)-1].Change.ResetLocalRetention = true }
		}},
		{"--ignore-disk", execute.ExitRemaining, func(w *world) { w.edit = withoutDisks }},
	} {
		w := newWorld()
		c.fault(w)
		r := w.run(billing)
		wantOutcome(t, r, c.exit, plan.StartSafe, c.want)
		w.wantOffsets(t, 100, 150, 200)
		if r.Start.Until != model.Known(w.exporterTime().Add(hour)) || w.limits["orders"].Age != hour {
			t.Errorf("%s: %+v with %v, want the deadline under the old limit", c.want, r.Start, w.limits)
		}
	}
}

func TestRaiseThatIsNotReadBackHasFailed(t *testing.T) {
	for want, c := range map[string]struct {
		answer plan.StartAnswer
		fault  func(string, *TopicLimits)
	}{
		"still reports the old limit":       {plan.StartSafe, func(_ string, l *TopicLimits) { l.OnLeaders.Age = hour }},
		"read back: broker 2 is offline":    {plan.StartUnknown, func(_ string, l *TopicLimits) { l.Unanswered = errors.New("broker 2 is offline") }},
		"cannot raise clicks, orders: down": {plan.StartUnknown, func(_ string, l *TopicLimits) { l.Err = errors.New("down") }},
	} {
		w := newWorld()
		w.reportLimits = c.fault
		wantOutcome(t, w.run(billing), execute.ExitUnsure, c.answer, want)
		w.wantOffsets(t, 100, 150, 200)
	}
}

func withoutDisks(a *Answer) {
	for i := range a.Plan.Raises {
		a.Plan.Raises[i].DiskKnown = false
	}
}

func TestIgnoreDisk(t *testing.T) {
	w := newWorld()
	w.edit = withoutDisks
	wantOutcome(t, w.run(Options{Group: "billing", IgnoreDisk: true}), execute.ExitDone, plan.StartSafe, "")
	if w.limits["orders"].Age != neededAge {
		t.Errorf("%v", w.limits)
	}
}

func TestTopicThatEntersThePlanIsRaisedToo(t *testing.T) {
	for _, call := range []string{"Alter", "Commit"} {
		w := newWorld()
		w.before = func(name string) {
			if _, exists := w.limits["late"]; name == call && !exists {
				w.limits["late"] = topicconfig.Limits{Age: hour}
			}
		}
		wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
		if w.limits["late"].Age != neededAge {
			t.Errorf("after %s: %v", call, w.limits)
		}
	}
}

func TestTooSmallRaiseBySomeoneElseIsFinishedFromANewPlan(t *testing.T) {
	w := newWorld()
	w.poll()
	w.limits["orders"] = topicconfig.Limits{Age: 2 * hour, Size: topicconfig.Unlimited}
	wantOutcome(t, w.run(billing), execute.ExitDone, plan.StartSafe, "")
	if w.limits["orders"].Age != neededAge {
		t.Errorf("%v", w.limits)
	}
}

func TestDeadlineCountsARaiseThatTheExporterHasYetToRead(t *testing.T) {
	w := newWorld()
	w.poll()
	old := w.answer.Plan
	w.edit = func(a *Answer) {
		a.Plan.Raises, a.Plan.Topics = old.Raises, old.Topics
	}
	r := w.run(billing)
	wantOutcome(t, r, execute.ExitDone, plan.StartSafe, "")
	if r.Start.Until != old.Topics[0].ResumeByIfRaised || w.count("Alter") != 1 {
		t.Errorf("%+v after %v", r.Start, w.calls)
	}
}
