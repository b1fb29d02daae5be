package wording

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

const planTime = model.Instant(1_800_000_000_000) // 2027-01-15 08:00:00 UTC

// plannedOffset returns an offset of a log that starts at 100.
func plannedOffset(topic string, partition int, reason plan.OffsetReason) plan.PlannedOffset {
	o := plan.PlannedOffset{Topic: topic, Partition: int32(partition), Reason: reason, LogStart: 100, Target: 500}
	switch reason {
	case plan.BelowLogStart:
		o.Committed, o.Target = model.Known[model.Offset](50), 100
	case plan.OffsetSkipped:
		o.Committed, o.Rewind = model.Known(o.Target), model.Known[model.Offset](200)
	case plan.NoCommitYet:
		o.DependsOnReset = true
	case plan.OffsetKept, plan.DueToExpire:
		o.Committed = model.Known(o.Target)
	}
	return o
}

// planWith returns a plan for partitions of one topic, under which the group must run within an hour.
func planWith(reasons ...plan.OffsetReason) verdict.GroupPlan {
	p := verdict.GroupPlan{Group: "billing", Kind: model.KindClassic, At: planTime}
	for i, reason := range reasons {
		p.Offsets = append(p.Offsets, plannedOffset("orders", i, reason))
	}
	p.Expiry = model.Known(planTime + 3_600_000)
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
	p := planWith(plan.BelowLogStart, plan.OffsetExpired, plan.NoCommitYet, plan.OffsetSkipped, plan.OffsetKept)
	p.Group = "it's a.sh --bootstrap-server x\n"
	const fromFile = "--reset-offsets --from-file reset.csv --dry-run "
	want := []struct{ note, arguments string }{
		{"Stop its consumers", "--topic orders:0,3,4 --reset-offsets --shift-by 0 --dry-run"},
		{"Unless it has read any of these partitions", fromFile + "orders,1,500"},
		{"Unless it uses auto.offset.reset=earliest or has read", fromFile + "orders,2,500"},
		{"Unless it has read its backlog", fromFile + "orders,0,100 orders,3,200"},
	}
	steps := PlanSteps(p)
	if len(steps) != len(want)+1 {
		t.Fatalf("steps %+v", steps)
	}
	start := []string{"--bootstrap-server", "b", "--command-config", "admin.properties", "--group", p.Group}
	for i, w := range want {
		calls := paste(t, steps[i].Commands.For(shell.NeedsLogin))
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
			reason := []plan.OffsetReason{plan.BelowLogStart, plan.OffsetExpired}[partition%2]
			p.Offsets = append(p.Offsets, plannedOffset(fmt.Sprintf("%0249d", topic), partition, reason))
		}
	}
	steps := PlanSteps(p)
	for line := range strings.Lines(steps[0].Commands.String() + "\n" + steps[1].Commands.String()) {
		if len(line) > 4000 {
			t.Fatalf("a line has %d bytes", len(line))
		}
	}
	shifted := 0
	for _, call := range paste(t, steps[0].Commands.String()) {
		if size := len(strings.Join(call, " ")); size > 64<<10 || call[len(call)-1] != "--dry-run" {
			t.Errorf("a command has %d bytes, and ends with %q", size, call[len(call)-1])
		}
		for _, argument := range call {
			if _, partitions, isTopic := strings.Cut(argument, ":"); isTopic {
				shifted += len(strings.Split(partitions, ","))
			}
		}
	}
	set := len(paste(t, steps[1].Commands.String())[0]) - 8
	if want := len(p.Offsets) / 2; shifted != want || set != want {
		t.Errorf("%d offsets are shifted and %d set, want %d each", shifted, set, want)
	}
}

func TestLastStepIsTheAnswerAboutTheStart(t *testing.T) {
	const (
		inTime = "the consumers before 2027-01-15 09:00:00 UTC. After that time, check the plan again."
		atOnce = "the consumers at once. After any delay, check the plan again."
		wait   = "Do not start the consumers yet. First set the group's offsets on orders-0, and then check the plan again."
	)
	type groupPlan = verdict.GroupPlan
	overdue, oneRaise := model.Known(planTime), make([]plan.PlannedRaise, 1)
	usesEarliest := []plan.PlannedTopic{{Topic: "orders", UsesEarliest: true, ResumeBy: model.Known(model.Forever)}}
	for name, c := range map[string]struct {
		reason plan.OffsetReason
		edit   func(*groupPlan)
		want   string
	}{
		"nothing moves":                    {plan.OffsetKept, nil, "Start " + inTime},
		"below the start":                  {plan.BelowLogStart, nil, wait},
		"expired":                          {plan.OffsetExpired, nil, wait},
		"never committed":                  {plan.NoCommitYet, nil, wait},
		"earliest":                         {plan.BelowLogStart, func(p *groupPlan) { p.Topics = usesEarliest }, "Start " + inTime},
		"skipped":                          {plan.OffsetSkipped, nil, "Start " + inTime},
		"due to expire":                    {plan.DueToExpire, nil, "Commit the offsets again first, or start " + inTime},
		"no limit":                         {plan.OffsetKept, func(p *groupPlan) { p.Expiry = model.Known(model.Forever) }, "Start the consumers."},
		"overdue":                          {plan.OffsetKept, func(p *groupPlan) { p.Expiry = overdue }, "Start " + atOnce},
		"before a raise":                   {plan.OffsetKept, func(p *groupPlan) { p.Expiry, p.Raises = overdue, oneRaise }, "Raise the retention first, or start " + atOnce},
		"backfill":                         {plan.OffsetKept, func(p *groupPlan) { p.Backfill = make([]plan.Backfill, 1) }, "Start " + inTime},
		"partial, but an offset must move": {plan.BelowLogStart, func(p *groupPlan) { p.AddGap(plan.ReadFailed) }, wait},
		"partial": {
			plan.OffsetKept, func(p *groupPlan) { p.AddGap(plan.ReadFailed) },
			"It is unknown whether a start is safe. The group's offsets could not be read. Mend the cause, and check the plan again.",
		},
		"beyond the end": {
			plan.OffsetKept, func(p *groupPlan) { p.Offsets[0].LogEnd = 50; p.AddGap(plan.BeyondLogEnd, "orders") },
			"It is unknown whether a start is safe. The group is beyond the end of orders-0 (offset 500, log end 50), so a start applies " +
				"auto.offset.reset there. Reset it to the time up to which it has read, with --reset-offsets --to-datetime, as the runbook " +
				"of KafkaRetentionForecastMissing says.",
		},
		"members": {
			plan.OffsetKept, func(p *groupPlan) { p.HasMembers = true },
			"A restart of the consumers skips no record if they run again before 2027-01-15 09:00:00 UTC. After that time, check the plan again.",
		},
		"under protect": {
			plan.OffsetKept, func(p *groupPlan) { p.UnderProtect = true },
			"Start " + inTime + " The deadline assumes that protect raises the retention no further.",
		},
		"never joins": {
			plan.OffsetKept, func(p *groupPlan) { p.NeverJoined = true },
			"Start " + inTime + " This holds only for the committed offsets, and not for a job's own checkpoint.",
		},
		"no room for a raise": {
			plan.BelowLogStart, func(p *groupPlan) { p.NoRoom = []string{"orders"} },
			wait + " If deletions keep undoing that, set auto.offset.reset to earliest, and then start them.",
		},
	} {
		p := planWith(c.reason)
		if c.edit != nil {
			c.edit(&p)
		}
		steps := PlanSteps(p)
		if last := steps[len(steps)-1]; last.Kind != StepStart || last.Note != c.want {
			t.Errorf("%s: the last step is %+v, want %q", name, last, c.want)
		}
		for _, step := range steps {
			if n := len(condition.FindAllString(step.Note, -1)); n > 1 {
				t.Errorf("%s: %q has %d conditions", name, step.Note, n)
			}
		}
	}
}

var condition = regexp.MustCompile(`(?i)\b(if|unless|otherwise)\b`)

func TestConnectorMustBeStoppedAndNotPaused(t *testing.T) {
	p := planWith(plan.BelowLogStart)
	p.Group = "connect-s3"
	for _, text := range []string{PlanSteps(p)[0].Note, MembersText(p.Group, nil, false)} {
		if !strings.Contains(text, "must be stopped, because a paused one stays") {
			t.Errorf("the text is %q", text)
		}
	}
}

func TestNoCureSaysToStartBeforeTheOffsetsHaveMoved(t *testing.T) {
	for _, cause := range Causes() {
		for _, d := range []verdict.Decision{{}, {Evidence: verdict.Evidence{SparkFails: true}}, {Plan: verdict.Plan{MayBeStopped: true}}} {
			d.Cause = cause
			p := planWith(plan.BelowLogStart)
			p.Causes = []verdict.PlannedCause{{Cause: cause, Decision: &d}}
			for _, step := range PlanSteps(p) {
				if strings.Contains(step.Note, "Start ") || strings.Contains(step.Note, "Run it") {
					t.Errorf("%s: %s", cause, step.Note)
				}
			}
		}
	}
}
