package wording

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

const planTime = model.Instant(1_800_000_000_000) // 2027-01-15 08:00:00 UTC

// plannedOffset returns an offset of a log that starts at 100.
func plannedOffset(topic string, partition int, reason verdict.OffsetReason) verdict.PlannedOffset {
	o := verdict.PlannedOffset{PartitionKey: model.PartitionKey{Topic: topic, Partition: int32(partition)}, Reason: reason, LogStart: 100, Target: 500}
	switch reason {
	case verdict.BelowLogStart:
		o.Committed, o.Target = model.Known[model.Offset](50), 100
	case verdict.OffsetSkipped:
		o.Committed, o.Rewind = model.Known(o.Target), model.Known[model.Offset](200)
	case verdict.NoCommitYet:
		o.DependsOnReset = true
	case verdict.OffsetKept, verdict.DueToExpire:
		o.Committed = model.Known(o.Target)
	}
	return o
}

// planWith returns a plan for partitions of one topic, under which the group must run within an hour.
func planWith(reasons ...verdict.OffsetReason) verdict.GroupPlan {
	p := verdict.GroupPlan{Group: "billing", Kind: model.KindClassic, At: planTime}
	for i, reason := range reasons {
		p.Offsets = append(p.Offsets, plannedOffset("orders", i, reason))
	}
	p.Start = verdict.Start{Safe: !p.Moves(), Until: model.Known(planTime + 3_600_000)}
	return p
}

// paste runs a block in bash, and returns the arguments of each call of Kafka's tool, with the rows of its file.
func paste(t *testing.T, block string) (calls [][]string) {
	t.Helper()
	const tool = `kafka-consumer-groups.sh() { env printf '%s\0' "$@"; [[ $* != *--from-file* ]] || tr '\n' '\0' <reset.csv; printf '\1'; }` + "\n"
	shell := exec.CommandContext(t.Context(), "bash", "-eu")
	shell.Dir, shell.Stdin = t.TempDir(), strings.NewReader("BOOTSTRAP=b\n"+tool+block+"\n")
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %.500s", err, out)
	}
	for call := range strings.SplitSeq(strings.TrimSuffix(string(out), "\x00\x01"), "\x00\x01") {
		calls = append(calls, strings.Split(call, "\x00"))
	}
	return calls
}

func TestEachResetOfAPlanHasItsOwnConditionAndPartitions(t *testing.T) {
	p := planWith(verdict.BelowLogStart, verdict.OffsetExpired, verdict.NoCommitYet, verdict.OffsetSkipped, verdict.OffsetKept)
	p.Group = "it's a.sh --bootstrap-server x\n"
	const fromFile = "--reset-offsets --from-file reset.csv --dry-run "
	want := []struct{ note, arguments string }{
		{"Stop its consumers", "--topic orders:0,3,4 --reset-offsets --shift-by 0 --dry-run"},
		{"Unless it has read any of these partitions", fromFile + "orders,1,500"},
		{"Skip this step if its auto.offset.reset is earliest.", fromFile + "orders,2,500"},
		{"Skip this step if it has read its backlog", fromFile + "orders,0,100 orders,3,200"},
	}
	steps := PlanSteps(p)
	if len(steps) != len(want)+1 {
		t.Fatalf("steps %+v", steps)
	}
	start := []string{"--bootstrap-server", "b", "--command-config", "admin.properties", "--group", p.Group}
	for i, w := range want {
		calls := paste(t, NeedsLogin.AddTo(steps[i].Commands))
		if !strings.HasPrefix(steps[i].Note, w.note) || len(calls) != 1 || !slices.Equal(calls[0], slices.Concat(start, strings.Fields(w.arguments))) {
			t.Errorf("step %d says %q and runs %q, want %+v", i+1, steps[i].Note, calls, w)
		}
	}
	if got := paste(t, RewindCommand(p))[0][8:]; !slices.Equal(got, []string{"orders,0,100", "orders,1,500", "orders,2,500", "orders,3,200"}) {
		t.Errorf("the rewind for scripts sets %q", got)
	}
}

func TestBlocksOfAHugePlanFitIntoAShell(t *testing.T) {
	p := planWith()
	for topic := range 1000 {
		partitions := 2
		if topic == 0 {
			partitions = 5000
		}
		for partition := range partitions {
			reason := []verdict.OffsetReason{verdict.BelowLogStart, verdict.OffsetExpired}[partition%2]
			p.Offsets = append(p.Offsets, plannedOffset(fmt.Sprintf("%0249d", topic), partition, reason))
		}
	}
	steps := PlanSteps(p)
	for line := range strings.Lines(steps[0].Commands + "\n" + steps[1].Commands) {
		if len(line) > 4000 {
			t.Fatalf("a line has %d bytes", len(line))
		}
	}
	shifted := 0
	for _, call := range paste(t, steps[0].Commands) {
		if size := len(strings.Join(call, " ")); size > 64<<10 || call[len(call)-1] != "--dry-run" {
			t.Errorf("a command has %d bytes, and ends with %q", size, call[len(call)-1])
		}
		for _, argument := range call {
			if _, partitions, isTopic := strings.Cut(argument, ":"); isTopic {
				shifted += len(strings.Split(partitions, ","))
			}
		}
	}
	set := len(paste(t, steps[1].Commands)[0]) - 8
	if want := len(p.Offsets) / 2; shifted != want || set != want {
		t.Errorf("%d offsets are shifted and %d set, want %d each", shifted, set, want)
	}
}

func TestWhenAPlanSaysToStart(t *testing.T) {
	const inTime = "If it is later than 2027-01-15 09:00:00 UTC, reload this page. Otherwise, start its consumers."
	edited := func(edit func(*verdict.GroupPlan)) verdict.GroupPlan {
		p := planWith()
		edit(&p)
		return p
	}
	overdue := model.Known(planTime)
	for name, c := range map[string]struct {
		plan       verdict.GroupPlan
		start, end string
	}{
		"nothing moves":   {planWith(), inTime, inTime},
		"below the start": {planWith(verdict.BelowLogStart), "Do not start", "until it says to start them."},
		"expired":         {planWith(verdict.OffsetExpired, verdict.OffsetSkipped), "Do not start", "until it says to start them."},
		"never committed": {planWith(verdict.NoCommitYet), "Unless its auto.offset.reset is earliest, do not start", inTime},
		"skipped":         {planWith(verdict.OffsetSkipped), "If you have rewound it, reload", inTime},
		"due to expire":   {planWith(verdict.DueToExpire), "If the commit of its offsets has printed an error", inTime},
		"partial":         {edited(func(p *verdict.GroupPlan) { p.AddGap(verdict.ReadFailed) }), "This page cannot tell", ""},
		"unknown offsets": {edited(func(p *verdict.GroupPlan) { p.Start.Safe = false }), "Do not start", ""},
		"overdue":         {edited(func(p *verdict.GroupPlan) { p.Start.Until = overdue }), "Reload this page, and if it still says so, start", ""},
		"no room for a raise": {
			edited(func(p *verdict.GroupPlan) {
				p.Offsets, p.NoRoom = planWith(verdict.BelowLogStart).Offsets, []string{"orders"}
			}),
			"Do not start", "set auto.offset.reset to earliest, and then start them.",
		},
		"overdue before a raise": {
			edited(func(p *verdict.GroupPlan) { p.Start.Until, p.Raises = overdue, make([]verdict.PlannedRaise, 1) }),
			"Unless you cannot raise the retention, do not start", "",
		},
	} {
		steps := PlanSteps(c.plan)
		last := steps[len(steps)-1]
		if last.Kind != StepStart || !strings.HasPrefix(last.Note, c.start) || !strings.HasSuffix(last.Note, c.end) {
			t.Errorf("%s: the last step is %+v", name, last)
		}
	}
	if steps := PlanSteps(edited(func(p *verdict.GroupPlan) { p.HasMembers = true })); len(steps) > 0 {
		t.Errorf("a healthy group has the steps %+v", steps)
	}
}

func TestNoCureSaysToStartBeforeTheOffsetsHaveMoved(t *testing.T) {
	for _, cause := range Causes() {
		for _, d := range []verdict.Decision{{}, {Evidence: verdict.Evidence{SparkFails: true}}, {Plan: verdict.Plan{MayBeStopped: true}}} {
			d.Cause = cause
			p := planWith(verdict.BelowLogStart)
			p.Causes = []verdict.PlannedCause{{Cause: cause, Decision: &d}}
			for _, step := range PlanSteps(p) {
				if strings.Contains(step.Note, "Start ") || strings.Contains(step.Note, "Run it") {
					t.Errorf("%s: %s", cause, step.Note)
				}
			}
		}
	}
}
