package answers_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	manyTopics = 150
	oneScreen  = 40 // lines
	anHour     = model.Millis(3_600_000)
)

func topicName(i int) string { return fmt.Sprintf("t%03d", i) }

// wantOneScreen requires a short summary with the fragments, and a detail that names every topic.
func wantOneScreen(t *testing.T, r result, fragments ...string) {
	t.Helper()
	if lines := wantSummary(t, r, fragments...); lines > oneScreen {
		t.Errorf("the summary has %d lines", lines)
	}
	var detail strings.Builder
	if err := r.Table(&detail); err != nil {
		t.Fatal(err)
	}
	wantEachTopic(t, detail.String())
}

func wantEachTopic(t *testing.T, detail string) {
	t.Helper()
	for i := range manyTopics {
		if !strings.Contains(detail, topicName(i)) {
			t.Fatalf("the detail lacks %s", topicName(i))
		}
	}
	if strings.Contains(detail, "--detail") {
		t.Error("the detail asks for --detail")
	}
}

// recoverText prints a report with its errors.
func recoverText(t *testing.T, r answers.RecoverReport) string {
	t.Helper()
	var out strings.Builder
	printErrors := func() {
		for _, err := range r.ErrorsToPrint() {
			fmt.Fprintln(&out, err)
		}
	}
	if err := r.Print(&out, printErrors); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// incidentOnManyTopics has a raise on each topic. The first 50 have lost records on two partitions each.
func incidentOnManyTopics(status execute.Status) answers.RecoverReport {
	r := answers.RecoverReport{Group: "billing"}
	r.HasPlan, r.Executed = true, status != execute.Planned
	outcome := recovery.Outcome{Status: status}
	for i := range manyTopics {
		from := anHour * model.Millis(1+i%2)
		r.Raises = append(r.Raises, recovery.Raise{
			Outcome: outcome, Topic: topicName(i), From: topicconfig.Limits{Age: from}, To: topicconfig.Limits{Age: from + 6*anHour}, ExtraDisk: 1 << 20,
		})
	}
	for i := range 100 {
		key, lost := model.PartitionKey{Topic: topicName(i / 2), Partition: int32(i % 2)}, model.Offset(i+1)
		r.Offsets = append(r.Offsets, recovery.Offset{
			Outcome: outcome, PartitionKey: key, From: model.Known[model.Offset](0), To: model.Known(lost), Reason: plan.BelowLogStart,
		})
		r.Answer.Plan.Backfill = append(r.Answer.Plan.Backfill, plan.Backfill{
			PartitionKey: key, To: lost, Records: int64(lost), FromTime: noon.Add(-model.Millis(i) * 1000), ToTime: noon.Add(model.Millis(i) * 1000), InDoubt: i == 99,
		})
	}
	return r
}

func TestRecoverFitsOnAScreen(t *testing.T) {
	r := incidentOnManyTopics(execute.Planned)
	text := recoverText(t, r)
	wantInOrder(t, text,
		"Retention to raise: 150 topics (planned). Offsets to set: 100 partitions of 50 topics (planned). Records to backfill: up to 5,050, on 50 topics.",
		"150 topics (t000, ...) retention.ms 1h to 2h 7h to 8h 150 MiB planned",
		"50 topics (t000, ...) 100 partitions varies varies below log start 0 planned",
		"50 topics (t000, ...) 99 partitions varies varies 4,950 from 2023-11-14 22:11:42 UTC to 2023-11-14 22:14:58 UTC",
		"t049 1 0 99 up to 100", "Use --detail", "Nothing was changed.")
	if lines := strings.Count(text, "\n"); lines > oneScreen {
		t.Errorf("%d lines:\n%s", lines, text)
	}
	if whole := r.JSON(); len(whole.Raises) != manyTopics || len(whole.Offsets) != 100 {
		t.Errorf("the JSON has %d raises and %d offsets", len(whole.Raises), len(whole.Offsets))
	}
	r.Detail = true
	detail := recoverText(t, r)
	wantEachTopic(t, detail)
	wantInOrder(t, detail, "t149 retention.ms 2h 8h 1 MiB planned", "t020 1 0 42 below log start", "t020 1 0 41 42 from")
}

func TestRecoverFoldsNoFailureAway(t *testing.T) {
	r := incidentOnManyTopics(execute.Done)
	fail := func(i int, err error) {
		r.Raises[i].Outcome = recovery.Outcome{Status: execute.Failed, Err: err}
		r.Errors = append(r.Errors, fmt.Errorf("cannot raise %s: %w", topicName(i), err))
	}
	for i := 10; i < 110; i++ {
		fail(i, fmt.Errorf("the ACL AlterConfigs on topic %s is missing", topicName(i)))
	}
	fail(149, errors.New("the raise was undone"))
	text := recoverText(t, r)
	wantInOrder(t, text, "150 topics (49 done, 101 failed).", "49 topics (t000, ...)", "49 MiB done",
		"100 topics (t010, ...)", "failed: the ACL AlterConfigs on topic ... is missing", "t149 retention.ms 2h 8h 1 MiB failed: the raise was undone",
		"cannot raise t010: the ACL AlterConfigs on topic t010 is missing (and 99 more like it)", "cannot raise t149: the raise was undone")
	if lines := strings.Count(text, "\n"); lines > oneScreen || len(r.JSON().Errors) != 101 {
		t.Errorf("%d lines, and %d errors in the JSON:\n%s", lines, len(r.JSON().Errors), text)
	}
	if r.Detail = true; len(r.ErrorsToPrint()) != 101 {
		t.Errorf("the detail has %d errors", len(r.ErrorsToPrint()))
	}
}

func TestCheckFitsOnAScreen(t *testing.T) {
	c := answers.Check{Exit: answers.ExitRisk, Groups: 2, CriticalCounts: true}
	for i := range manyTopics {
		topic := topicName(i)
		v := answers.Verdict{
			Group: "billing", Topic: topic, Severity: "critical", Risk: "retention", Cause: "no_members", Deadline: inMinutes(10 + i),
			Partitions: 2, Unread: known(10), Why: "It has no members.", Command: "raise " + topic,
		}
		if i < 50 {
			v.RecordsLost, v.Risk, v.Why = "yes", "next_deletion", fmt.Sprint(15+i, " offsets were deleted.")
			c.ExpiredLosses = append(c.ExpiredLosses, answers.ExpiredLoss{Group: "audit", Topic: topic, To: 3, Records: 3})
		}
		if i == 149 {
			v.Unread = answers.Number{}
		}
		c.Verdicts = append(c.Verdicts, v)
		c.Raises = append(c.Raises, answers.Raise{Topic: topic, Safe: i >= 100, Message: "It was raised."})
		c.Unsure = append(c.Unsure, answers.Unsure{Group: "new", Topic: topic, Reason: "no_commit"})
	}
	c.Verdicts = append(c.Verdicts, answers.Verdict{Group: "search", Topic: "t000", Severity: "critical", Risk: "retention", Cause: "no_members", Deadline: inMinutes(300)})
	wantOneScreen(t, c,
		"Listed: 2 groups on 150 topics. Unread records: at least 1,490. Records lost: billing on 50 topics (t000, ...).",
		"critical records lost, next loss in 10m (soonest) billing 50 topics (t000, ...) 100 500 no members",
		"critical 1h (soonest) billing 100 topics (t050, ...) 200 at least 990 no members", "critical 5h search t000",
		"billing on t000, the most urgent of 150 topics. The figures and any config change are for this topic only: 15 offsets were deleted.",
		"audit on 50 topics (t000, ...), 150 records in 50 ranges",
		"100 topics: retention raised, and a rollback is not known to be safe. For t000 only:",
		"50 topics: retention raised, and a rollback is safe. For t100 only:", "For all of them: kafka-retention-exporter rollback",
		"cannot tell: new on 150 topics (t000, ...): no commit", "2 of 2 groups at risk", "Use --detail")
}

func TestOutagePlanFitsOnAScreen(t *testing.T) {
	p := answers.OutagePlan{Exit: answers.ExitRisk, OutageMs: int64(72 * anHour)}
	for i := range manyTopics {
		keeps := known(int64(anHour) * int64(1+i%6))
		fit := answers.TopicFit{
			Topic: topicName(i), Fit: "too_short", Rule: "time", KeepsMs: keeps, SurvivesMs: keeps, Readers: []string{"billing"},
			LargestLagMs: int64(i) * 60_000, Disk: known(1 << 20), DiskChange: known(2 << 20), Limits: map[string]int64{"retention.ms": int64(96 * anHour)},
		}
		if i >= 100 {
			fit.Fit, fit.Limits, fit.Disk, fit.Reason = "unknown", nil, answers.Number{}, fmt.Sprintf("group billing: it is %dm behind", i)
		}
		p.Topics = append(p.Topics, fit)
	}
	wantOneScreen(t, p, "150 topics: 100 too short, 50 unknown.",
		"100 topics (t000, ...) 1h to 6h by time 1 up to 1h 39m (one time) at most 1h to 6h raise to 4d 100 MiB +200 MiB",
		"50 topics (t100, ...) 1h to 6h by time 1 up to 2h 29m (one time) at most 1h to 6h unknown unknown",
		"cannot tell for t100, t101, t102 and 47 more, for reasons like that of t100: group billing: it is 100m behind",
		"100 of 150 topics. More disk needed: 200 MiB.", "Use --detail")
}

func TestPlanFitsOnAScreen(t *testing.T) {
	p := answers.Plan{Cluster: manyTopics << 20}
	for i := range manyTopics {
		need := answers.PartitionNeed{Rate: 1024, Rule: "time", Now: known(1024), Replicas: 1, SurgeRate: 2048, SurgeSince: inMinutes(-5)}
		p.Topics = append(p.Topics, answers.TopicNeed{Topic: topicName(i), OnDisk: 1 << 20, Partitions: []answers.PartitionNeed{need}})
	}
	wantOneScreen(t, p, "t009 1 KiB time 1 KiB 1 MiB", "140 other topics (t010, ...) 140 KiB time 140 KiB 140 MiB", "rate: it has also changed on 147 more topics", "Use --detail")
}

func TestWhatIfFitsOnAScreen(t *testing.T) {
	a := answers.WhatIf{Exit: answers.ExitRisk}
	for i := range manyTopics {
		o := answers.Outcome{Topic: topicName(i), Changes: []string{"retention.ms=1000"}}
		switch {
		case i == 7:
			o.Losing = []answers.Loss{{Group: "audit", At: inMinutes(500)}}
		case i == 120:
			o.Caveats = []answers.Caveat{{Kind: "no_reader", Text: "no consumer is known"}}
		case i < 100:
			o.Losing = []answers.Loss{{Group: "billing", At: inMinutes(200 - i)}}
		}
		a.Topics = append(a.Topics, o)
	}
	wantOneScreen(t, a, "t099 with", "billing 1h 41m", "alike on 98 other topics: t098, t097, t096 and 95 more. The figures above are for t099 only.",
		"t007 with", "audit", "t100 with", "alike on 48 other topics", "t120 with", "no consumer is known", "2 groups would lose records on 100 topics.")
}
