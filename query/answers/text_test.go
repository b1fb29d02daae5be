package answers_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/reporttest"
)

type result interface {
	Summary(io.Writer, model.Instant) error
	Table(io.Writer) error
}

func inMinutes(n int) answers.When {
	return answers.When{Maybe: model.Known(noon.Add(model.Millis(n) * 60_000))}
}

func known(n int64) answers.Number { return answers.Number{Maybe: model.Known(n)} }

// wantSummary checks that the summary has the fragments in order, ignoring alignment.
func wantSummary(t *testing.T, r result, fragments ...string) (lines int) {
	t.Helper()
	var out strings.Builder
	if err := r.Summary(&out, noon); err != nil {
		t.Fatal(err)
	}
	wantInOrder(t, out.String(), fragments...)
	return strings.Count(out.String(), "\n")
}

func wantInOrder(t *testing.T, text string, fragments ...string) {
	t.Helper()
	rest := strings.Join(strings.Fields(text), " ")
	for _, want := range fragments {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order:\n%s", want, text)
		}
	}
}

func TestCheckSummaryCountsEachGroupAtItsHighestSeverity(t *testing.T) {
	wantSummary(t, answers.Check{Exit: answers.ExitRisk, WithinSeconds: 86400, Groups: 9, Verdicts: []answers.Verdict{
		{Group: "slow", Topic: "t", Severity: "critical", Risk: "retention", Deadline: inMinutes(90), Partitions: 2, Unread: known(1200)},
		{Group: "new", Topic: "t", Severity: "warning", Risk: "retention", Partitions: 1},
		{Group: "slow", Topic: "u", Severity: "warning", Risk: "retention", Deadline: inMinutes(600), Partitions: 2, Unread: known(7)},
	}, Risks: []answers.Risk{
		{Group: "new", Topic: "t", State: "at_risk_if_stopped", Deadline: inMinutes(5)},
		{Group: "slow", Topic: "t", State: "at_risk", Deadline: inMinutes(90)},
		{Group: "slow", Topic: "u", State: "at_risk", Deadline: inMinutes(600)},
	}}, "critical 1h 30m slow t 2 1,200", "warning 5m if stopped new t 1 unknown", "warning 10h slow u 2 7",
		"2 of 9 groups at risk within 1d: 1 critical, 1 warning.")
}

func TestALongGroupNameWidensOnlyItsOwnRowOfCheck(t *testing.T) {
	long := strings.Repeat("g", 3000)
	c := answers.Check{Exit: answers.ExitRisk, Groups: 2}
	for _, group := range []string{"billing", long} {
		c.Verdicts = append(c.Verdicts, answers.Verdict{Group: group, Topic: "t", Severity: "critical", Risk: "retention", Deadline: inMinutes(90)})
	}
	var out strings.Builder
	if err := errors.Join(c.Summary(&out, noon), c.Table(&out)); err != nil || strings.Count(out.String(), "billing  t") != 2 {
		t.Fatalf("got %v, and want a row of billing in each table:\n%s", err, &out)
	}
	for line := range strings.Lines(out.String()) {
		if len(line) > 200 && !strings.Contains(line, long) {
			t.Errorf("a line has %d characters: %.100s", len(line), line)
		}
	}
}

func TestCheckSummaryHasOnlyWhatConcernsAListedGroup(t *testing.T) {
	c := answers.Check{Exit: answers.ExitRisk}
	for i := range 6 {
		topic := fmt.Sprint("t", i)
		for _, kind := range []string{"broker_default", "outlives_retention", "retention_short"} {
			c.Findings = append(c.Findings, answers.Finding{Topic: topic, Finding: kind, Cure: []string{"alter " + topic}, Strimzi: []string{"kubectl " + topic}})
		}
		if i > 0 {
			c.Verdicts = append(c.Verdicts, answers.Verdict{Group: "g", Topic: topic, Severity: "critical", Deadline: inMinutes(90)})
		}
	}
	wantSummary(t, c, "retention_short on 5 topics: t1, t2, t3 and 2 more", "fix: alter t1", "18 findings.", "--detail")
	var summary, detail strings.Builder
	if err := errors.Join(c.Summary(&summary, 0), c.Table(&detail)); err != nil {
		t.Fatal(err)
	}
	for _, rest := range []string{"broker_default", "outlives_retention", "alter t0", "kubectl"} {
		if strings.Contains(summary.String(), rest) || !strings.Contains(detail.String(), rest) {
			t.Errorf("%q must be only in the detail:\n%s\n%s", rest, &summary, &detail)
		}
	}
}

func TestCheckSummaryFoldsByKind(t *testing.T) {
	c := answers.Check{Exit: answers.ExitUnsure}
	for i := range 330 {
		topic := fmt.Sprint("t", i)
		c.Findings = append(c.Findings, answers.Finding{Topic: topic, Finding: "broker_default", Cure: []string{"alter " + topic}})
		c.Unsure = append(c.Unsure, answers.Unsure{Group: fmt.Sprint("g", i), Topic: topic, Reason: "config_unreadable"})
		c.Problems = append(c.Problems, fmt.Sprintf("offsets: orders/%d has no leader", i))
	}
	c.Problems = append(c.Problems, "groups: timeout")
	if lines := wantSummary(t, c, "(and 329 more like it)", "groups: timeout",
		"g2 on t2 and 327 more: config unreadable", "Cannot tell whether", "330 findings.", "--detail"); lines > 10 {
		t.Errorf("%d lines", lines)
	}
}

func TestDeletionFollowsAReadOnlyCommand(t *testing.T) {
	f := pairForecast("a\nb", model.Known(noon))
	f.Status, f.Unconsumed.Deadline = forecast.StatusAbandoned, model.Known(noon)
	report := reporttest.Draft{At: noon, Pairs: []forecast.Pair{f}}.Pack()
	wantSummary(t, newCheck(nil, report, nil, 1), "abandoned", "no dry run", `--describe --group $'a\012b'`, `--delete --group $'a\012b'`)
}

func TestNominalEstimateIsMarked(t *testing.T) {
	f := pairForecast("late", model.Known(noon))
	f.Log.Basis, f.IfStopped.Rule = logs.Nominal, model.Known(logs.ByTime)
	wantSummary(t, newCheck(nil, reporttest.Draft{At: noon, Pairs: []forecast.Pair{f}}.Pack(), nil, 1), "retention (nominal)")
}

func TestADeadlineThatHasComeIsDue(t *testing.T) {
	report := reporttest.Draft{At: noon, Pairs: []forecast.Pair{pairForecast("late", model.Known(noon))}}.Pack()
	wantSummary(t, newCheck(nil, report, nil, 1), " at any time late orders")
}

func TestWhatIfSummary(t *testing.T) {
	wantSummary(t, answers.WhatIf{Exit: answers.ExitRisk, Topics: []answers.Outcome{
		{Topic: "calm", Safe: []string{"a", "b", "c", "d"}, Pending: []answers.Loss{{Group: "d", At: inMinutes(2880)}}},
		{Topic: "busy", Partitions: []answers.RetentionCheck{{}, {Segments: 2, At: inMinutes(2), BytesUnknown: true}}, Losing: []answers.Loss{
			{Group: "a", Cause: "compaction", From: 5, To: 9},
			{Group: "b", At: inMinutes(70), Records: 10, Unread: 15, Bytes: 1024},
			{Group: "b", At: inMinutes(2), Records: 20, Unread: 25, Bytes: 2048, Partition: 1},
		}},
	}}, "busy", "2m, deletes 2 segments from 1 of 2 partitions", "deleted: unknown", "b 2m about 30 of 40 unread 3 KiB 2 partitions", "a compaction may", "offsets 5 to 8",
		"calm", "delete nothing", "Safe: a, b, c and 1 more", "d within 2d", "2 groups would lose records on 1 topic.")
	wantSummary(t, answers.WhatIf{Exit: answers.ExitUnsure}, "Cannot tell")
}

func TestARemainderIsNamedInPlainWords(t *testing.T) {
	status := forecast.StatusRemainder.String()
	wantSummary(t, answers.WhatIf{Exit: answers.ExitRisk, Topics: []answers.Outcome{
		{Topic: "idle", Losing: []answers.Loss{{Group: "a", Status: status, At: inMinutes(2), Records: 3}}},
	}}, "a (last offsets unread)")
	var detail strings.Builder
	err := answers.Check{Risks: []answers.Risk{{Group: "a", Topic: "idle", Status: status, Note: "A note."}}}.Table(&detail)
	if err != nil || !strings.Contains(detail.String(), "last offsets unread: a on idle\n  A note.") {
		t.Errorf("%v:\n%s", err, &detail)
	}
}

func TestPlanSummary(t *testing.T) {
	partition := answers.PartitionNeed{Rate: 1024, Rule: "time", Now: known(1 << 20), Replicas: 3}
	wantSummary(t, answers.Plan{
		Exit: answers.ExitRisk, Cluster: 1 << 30, WithinSeconds: 7200,
		Topics:  []answers.TopicNeed{{Topic: "a", Incomplete: true}, {Topic: "b", OnDisk: 1 << 30, Partitions: []answers.PartitionNeed{partition, partition}}},
		Volumes: []answers.Volume{{Dir: "/a"}, {Dir: "/b", Free: known(2048), Full: inMinutes(61)}},
		Unsure:  []string{"a/0: no limit", "a/1: no limit"},
	}, "b 2 KiB time 6 MiB 1 GiB", "a unknown - unknown unknown", "/b unknown 2 KiB no limit 1h 1m", "/a", "a/0: no limit (and 1 more like it)",
		"A volume fills up within 2h.", "at least 1 GiB.")
}

// The state topic of protect is compacted, and gets a few bytes each second.
func TestPlanWithASmallCompactedTopic(t *testing.T) {
	state := capacity.TopicNeed{Topic: "_retention_protect", OnDisk: 2048, Incomplete: true, Now: model.Known[model.Bytes](2048), Partitions: []capacity.PartitionNeed{
		{Rate: 9, Now: model.Known[model.Bytes](2048), Replicas: 1, Unlimited: true},
	}}
	need := capacity.Need{
		At: noon, Within: capacity.PlanHorizon, Topics: []capacity.TopicNeed{state, {Topic: "orders"}},
		Volumes: []capacity.Volume{{Dir: "/data", Free: model.Known[model.Bytes](1 << 40), Full: model.Known(model.Forever)}},
		Unsure:  []string{"_retention_protect/0: no retention limit applies, so it grows without bound"},
	}
	plan := answers.NewPlan(need, false)
	wantSummary(t, plan, "/data unknown 1 TiB no limit 100y or more", "No retention limit applies to _retention_protect,", "No volume fills up within 90d.")
	var out strings.Builder
	err := errors.Join(plan.Summary(&out, noon), plan.Table(&out))
	if text := out.String(); err != nil || strings.Contains(text, "cannot tell") || strings.Contains(text, "never") || len(plan.Unsure) != 1 {
		t.Errorf("%v, unsure %q:\n%s", err, plan.Unsure, text)
	}

	need.Topics = need.Topics[:1]
	wantSummary(t, answers.NewPlan(need, true), "cannot tell: _retention_protect/0: no retention limit applies", "Cannot tell whether")
}

func TestWhatIfGivesItsLimitsReadableUnits(t *testing.T) {
	wantSummary(t, answers.WhatIf{Topics: []answers.Outcome{{
		Topic: "orders", Changes: []string{"retention.ms=3600000", "retention.bytes=-1", "segment.bytes=1048576", "segment.ms=7", "cleanup.policy=delete"},
		Losing:   []answers.Loss{{Group: "billing", At: inMinutes(2)}},
		Smallest: answers.Smallest{RetentionMs: known(18636444), RetentionBytes: known(1_300_000_000)},
	}}}, "orders with retention.ms=3600000 (1h), retention.bytes=-1, segment.bytes=1048576 (1 MiB), segment.ms=7 (7ms), cleanup.policy=delete",
		"retention.ms=18636444 (about 5h 10m), retention.bytes=1300000000 (about 1.21 GiB)")
}

func TestCheckLogsInAsItsConnectionDid(t *testing.T) {
	f := pairForecast("old", model.Known(noon))
	f.Status, f.Unconsumed.Deadline = forecast.StatusAbandoned, model.Known(noon)
	report := reporttest.Draft{At: noon, Pairs: []forecast.Pair{f}}.Pack()
	for _, secured := range []bool{false, true} {
		c := newCheck(&model.Snapshot{Reached: true, Secured: secured}, report, nil, 1)
		var out strings.Builder
		err := errors.Join(c.Summary(&out, noon), c.Table(&out))
		commands, logins := strings.Count(out.String(), ".sh "), strings.Count(out.String(), "--command-config admin.properties")
		if err != nil || commands < 4 || secured && logins != commands || !secured && logins != 0 {
			t.Errorf("secured %t: %v, %d commands, %d with a login:\n%s", secured, err, commands, logins, &out)
		}
		encoded, err := json.Marshal(answers.NewCheckStream(&model.Snapshot{Reached: true, Secured: secured}, report, nil, 1, false).Collect())
		if err != nil || !strings.Contains(string(encoded), ".sh ") || strings.Contains(string(encoded), "--command-config") {
			t.Errorf("secured %t: %v: %s", secured, err, encoded)
		}

		// With --from, the command asks the exporter to add the login option.
		encoded, err = json.Marshal(c)
		var fromExporter answers.Check
		var remote strings.Builder
		err = errors.Join(err, json.Unmarshal(encoded, &fromExporter), fromExporter.Summary(&remote, noon), fromExporter.Table(&remote))
		if err != nil || remote.String() != out.String() {
			t.Errorf("secured %t: %v; with --from, the text is:\n%s\nwant:\n%s", secured, err, &remote, &out)
		}
	}
}

// fillStrings sets every exported string, and gives every slice one element.
func fillStrings(v reflect.Value, text string) {
	switch {
	case !v.CanSet():
	case v.Kind() == reflect.String:
		v.SetString(text)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillStrings(v.Index(0), text)
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			fillStrings(field, text)
		}
	}
}

func TestEveryStringIsEscaped(t *testing.T) {
	for _, r := range []result{&answers.Check{}, &answers.WhatIf{}, &answers.Plan{}} {
		fillStrings(reflect.ValueOf(r).Elem(), "@\n\t\r\x1b\u202e\xff@")
		var out strings.Builder
		err := errors.Join(r.Summary(&out, noon), r.Table(&out))
		if rest := strings.ReplaceAll(out.String(), `@\n\t\r\x1b\u202e\xff@`, ""); err != nil || rest == out.String() || strings.Contains(rest, "@") {
			t.Errorf("%T: %v: %q", r, err, &out)
		}
	}
}

func TestWriteErrorsAreReturned(t *testing.T) {
	_, closed := io.Pipe()
	closed.Close()
	for _, r := range []result{answers.Check{}, answers.WhatIf{}, answers.Plan{}} {
		if r.Summary(closed, noon) == nil || r.Table(closed) == nil {
			t.Errorf("%T ignores a write error", r)
		}
	}
}
