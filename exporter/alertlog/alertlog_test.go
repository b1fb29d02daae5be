package alertlog

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

func TestAStormIsCappedWithThePagesFirst(t *testing.T) {
	const groups, pages, poll = 10_000, 250, 30_000
	verdicts := make([]verdict.Verdict, groups)
	for i := range verdicts {
		alert := verdict.Alert{Name: verdict.RecordsLost, Severity: alertconfig.Warning, Decision: &verdict.Decision{}}
		if i >= groups-pages {
			alert.Severity = alertconfig.Critical
		}
		verdicts[i] = verdict.Verdict{Group: fmt.Sprint(i), Topic: "orders", Alerts: []verdict.Alert{alert}}
	}
	var text strings.Builder
	log := New(slog.New(slog.NewTextHandler(&text, nil)), "")
	for n := range model.Instant(150) {
		before := text.Len()
		log.Update(verdicts, wording.NoLogin, (n+1)*poll)
		if lines := strings.Count(text.String()[before:], "\n"); lines > 100 {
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
