package command

import (
	"bytes"
	"context"
	"encoding/json/v2"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

// serving returns a client of a server that writes the same response to every request, with the limits scaled down.
func serving(t *testing.T, write func(io.Writer) error) Running {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _ = write(w) }))
	t.Cleanup(server.Close)
	limits := exporterLimits
	t.Cleanup(func() { exporterLimits = limits })
	exporterLimits = jsonstream.Limits{Text: 4 * input.MiB, Value: 4 * input.KiB, Kept: input.MiB}
	running, err := Ask(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	return running
}

// manyPairs returns a result in which each group has that many partitions at risk, and as many unknown ones.
func manyPairs(groups, partitions int) answers.Check {
	c := answers.Check{Exit: answers.ExitRisk, Verdicts: []answers.Verdict{}, Findings: []answers.Finding{}, Problems: []string{}, Groups: groups}
	c.At.Maybe = model.Known[model.Instant](1000)
	for p := range partitions {
		for g := range groups {
			name := fmt.Sprint("group-", g)
			if p == 0 {
				c.Verdicts = append(c.Verdicts, answers.Verdict{Group: name, Topic: "orders", Severity: "warning", Partitions: partitions})
			}
			c.Risks = append(c.Risks, answers.Risk{Group: name, Topic: "orders", Partition: int32(p), State: "at_risk", Nominal: p == 0})
			c.Unsure = append(c.Unsure, answers.Unsure{Group: name, Topic: "clicks", Reason: []string{"stale", "no_leader"}[p/2%2]})
		}
	}
	return c
}

func jsonOf(result any, options ...json.Options) func(io.Writer) error {
	return func(w io.Writer) error { return jsonstream.Encode(w, result, nil, options...) }
}

func textOf(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var text bytes.Buffer
	err := write(&text)
	if err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func summaryOf(t *testing.T, c answers.Check) string {
	return textOf(t, func(w io.Writer) error { return c.Summary(w, 0) })
}

func TestResponsesAreReadItemByItem(t *testing.T) {
	check := manyPairs(50, 10)
	gotCheck, err := serving(t, jsonOf(check)).Check(t.Context(), time.Hour)
	if err != nil || !reflect.DeepEqual(gotCheck, check) {
		t.Errorf("check: %d risks, %v", len(gotCheck.Risks), err)
	}
	whatIf := answers.WhatIf{Topics: []answers.Outcome{{Losing: make([]answers.Loss, 500), Caveats: []answers.Caveat{}}}}
	running := serving(t, jsonOf(whatIf))
	gotWhatIf, err := running.WhatIf(t.Context(), query.AskSet("orders"))
	if err != nil || !reflect.DeepEqual(gotWhatIf, whatIf) {
		t.Errorf("whatif: %v", err)
	}
	plan := answers.Plan{Topics: []answers.TopicNeed{{Partitions: make([]answers.PartitionNeed, 500)}}}
	running = serving(t, jsonOf(plan))
	gotPlan, err := running.Plan(t.Context(), 0, nil, time.Hour)
	if err != nil || !reflect.DeepEqual(gotPlan, plan) {
		t.Errorf("plan: %v", err)
	}
}

func TestSummaryAndJSONDoNotHoldThePairs(t *testing.T) {
	tooManyToKeep := manyPairs(10, 600)
	_, err := serving(t, jsonOf(tooManyToKeep)).Check(t.Context(), time.Hour)
	if !strings.HasSuffix(fmt.Sprint(err), "the limit is 1 MiB") {
		t.Fatal(err)
	}
	for i, want := range []answers.Check{manyPairs(1, 1), manyPairs(1, 2), manyPairs(5, 10), tooManyToKeep} {
		running := serving(t, jsonOf(want))
		got, err := running.CheckSummary(t.Context(), time.Hour)
		if err != nil || summaryOf(t, got) != summaryOf(t, want) {
			t.Errorf("%d: %v\n%s\nwant\n%s", i, err, summaryOf(t, got), summaryOf(t, want))
		}
		exit, write, err := running.CheckJSON(t.Context(), time.Hour)
		if err != nil || exit != want.Exit || textOf(t, write) != textOf(t, jsonOf(want, jsonstream.Indented)) {
			t.Errorf("%d: the JSON differs: exit %d, %v", i, exit, err)
		}
	}
}

func TestEndlessOrTruncatedResponseIsAnError(t *testing.T) {
	for _, c := range []struct{ start, repeat, want string }{
		{`{"exit":0,"verdicts":[],"risks":[`, `{"note":"` + strings.Repeat("a", 1000) + `"},`, "the limit is 4 MiB"},
		{`{"exit":0,"problems":["`, `a`, "the limit is 4 KiB"},
		{``, `{"exit":0}`, "not one JSON value"},
		{`{"exit":0,"risks":[`, ``, "unexpected EOF"},
	} {
		running := serving(t, func(w io.Writer) error {
			_, err := io.WriteString(w, c.start)
			for err == nil && c.repeat != "" {
				_, err = io.WriteString(w, c.repeat)
			}
			return err
		})
		exit, _, err := running.CheckJSON(t.Context(), time.Hour)
		if exit != answers.ExitUnsure || !strings.HasSuffix(fmt.Sprint(err), c.want) {
			t.Errorf("%s%.20s...: exit %d, %v, want %s", c.start, c.repeat, exit, err, c.want)
		}
	}
}

func TestLongResponseMayTakeLongerUnlessItStalls(t *testing.T) {
	for _, c := range []struct {
		perSecond, seconds int
		want               string
	}{{2 * minRate, 100, "2m10s"}, {minRate / 4, 100, "39s"}, {1, 100, "30s"}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, deadline := withDeadline(t.Context())
			defer deadline.stop()
			chunk := make([]byte, c.perSecond)
			for i := 0; i < c.seconds && ctx.Err() == nil; i++ {
				time.Sleep(time.Second)
				_, _ = deadline.extendedBy(io.NopCloser(bytes.NewReader(chunk))).Read(chunk)
			}
			<-ctx.Done()
			if got := context.Cause(ctx).Error(); got != "no complete response within "+c.want {
				t.Errorf("%d bytes a second: %s, want %s", c.perSecond, got, c.want)
			}
		})
	}
}
