package alertlog

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// polledLog is a log behind a recorder, with a poll every 30 s.
type polledLog struct {
	*Log
	text     strings.Builder
	recorder history.Recorder
	now      model.Instant
	losses   []losses.Record
}

func newPolledLog() *polledLog {
	l := &polledLog{now: 1_800_000_000_000}
	l.Log = New(slog.New(slog.NewTextHandler(&l.text, nil)), "")
	return l
}

// poll returns the lines of one more poll.
func (l *polledLog) poll(verdicts ...verdict.Verdict) string {
	l.now = l.now.Add(30_000)
	l.text.Reset()
	poll := history.Poll{Now: l.now, Snapshot: &model.Snapshot{}, Report: &forecast.Report{Losses: l.losses}, Verdicts: verdicts}
	l.Update(&engine.Result{History: l.recorder.Update(&poll)}, shell.NoLogin)
	return l.text.String()
}

func page(topic, owner string, name verdict.AlertName, reason string, deadline model.Instant) verdict.Verdict {
	alert := verdict.Alert{Name: name, Severity: alertconfig.Critical, Reason: reason, Deadline: model.Known(deadline), Decision: &verdict.Decision{}}
	return verdict.Verdict{Group: "billing", Topic: topic, Owner: owner, Alerts: []verdict.Alert{alert}}
}

func TestAGroupHasOneIncidentForEachOwner(t *testing.T) {
	log := newPolledLog()
	soon, later := log.now.Add(3_600_000), log.now.Add(7_200_000)
	a, b := page("a", "", verdict.LossPredicted, "", later), page("b", "", verdict.LossPredicted, "", soon)
	lost := page("c", "", verdict.RecordsLost, "", later)
	for _, step := range []struct {
		what     string
		verdicts []verdict.Verdict
		want     string // It is in the only line.
	}{
		{"two topics page", []verdict.Verdict{a, b}, "event=began severity=critical alert=LossPredicted group=billing topic=b "},
		{"the most urgent leaves", []verdict.Verdict{a}, ""},
		{"it joins again", []verdict.Verdict{a, b}, ""},
		{"one must not be started", []verdict.Verdict{page("a", "", verdict.LossPredicted, "needs_reset", later), b}, "event=changed severity=critical alert=LossPredicted group=billing topic=a "},
		{"a third loses records", []verdict.Verdict{a, b, lost}, "event=changed severity=critical alert=RecordsLost group=billing topic=c "},
		{"a fourth does too", []verdict.Verdict{a, b, lost, page("d", "", verdict.RecordsLost, "", soon)}, ""},
		{"that one skips", []verdict.Verdict{a, b, lost, page("d", "", verdict.RecordsLost, "skipped", model.Forever)}, "topics=4 "},
		{"another owner's topic pages", []verdict.Verdict{page("e", "search", verdict.LossPredicted, "", later)}, "event=began severity=critical alert=LossPredicted group=billing topic=e owner=search "},
	} {
		got := log.poll(step.verdicts...)
		if lines := strings.Count(got, "\n"); lines != min(1, len(step.want)) || !strings.Contains(got, step.want) {
			t.Errorf("after %s, the log has %q, want %q", step.what, got, step.want)
		}
	}
	var rest strings.Builder
	for range 20 {
		rest.WriteString(log.poll())
	}
	if got := strings.Count(rest.String(), "Alert has ended"); got != 2 {
		t.Errorf("%d incidents end, want 2:\n%s", got, &rest)
	}
}

func TestAnEntryHasOneLineForAllTopics(t *testing.T) {
	log := newPolledLog()
	for i := range 50 {
		log.losses = append(log.losses, losses.Record{Group: "billing", Topic: fmt.Sprintf("t%02d", i), Lost: 10, At: log.now, Updated: log.now})
	}
	got := log.poll(page("t00", "", verdict.RecordsLost, "", model.Forever))
	const want = `message="It first lost records: 500 on 50 topics (t00, t01, t02 and 47 more)."`
	if strings.Count(got, "\n") != 2 || !strings.Contains(got, "event=first_loss group=billing topics=50 ") || !strings.Contains(got, want) {
		t.Errorf("the log has:\n%s", got)
	}
}

func TestAStormIsCappedWithThePagesFirst(t *testing.T) {
	tier.Run(t)
	const groups, pages = 10_000, 250
	verdicts := make([]verdict.Verdict, groups)
	for i := range verdicts {
		alert := verdict.Alert{Name: verdict.RecordsLost, Severity: alertconfig.Warning, Decision: &verdict.Decision{}}
		if i >= groups-pages {
			alert.Severity = alertconfig.Critical
		}
		verdicts[i] = verdict.Verdict{Group: fmt.Sprintf("%05d", i), Topic: "orders", Alerts: []verdict.Alert{alert}}
	}
	var text strings.Builder
	log := newPolledLog()
	for n := range 150 {
		logged := log.poll(verdicts...)
		text.WriteString(logged)
		if lines := strings.Count(logged, "\n"); lines > 100 {
			t.Fatalf("poll %d has %d lines", n, lines)
		}
	}
	beforeWarnings, _, _ := strings.Cut(text.String(), "severity=warning")
	if got := strings.Count(beforeWarnings, "severity=critical"); got != pages {
		t.Errorf("%d pages come before the first warning, want %d", got, pages)
	}
	if begun, repeats := strings.Count(text.String(), "event=began"), strings.Count(text.String(), "event=repeated"); begun != groups || repeats != 14*pages {
		t.Errorf("%d alerts began and %d were repeated in 75 minutes", begun, repeats)
	}
}
