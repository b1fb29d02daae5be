package rulers

import (
	"maps"
	"testing"
	"time"

	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestAnUrgentPageSkipsItsWaitAndStaysOneAlert(t *testing.T) {
	tier.Full(t)
	prometheus3 := prometheus(buildPrometheus3(t))
	t.Parallel()
	plain, portable := form{}, form{portable: true}
	harness.Scenarios{
		"prometheus 2":          func(t *testing.T) { crossTheUrgentTime(t, prometheus("prometheus"), plain) },
		"prometheus 3":          func(t *testing.T) { crossTheUrgentTime(t, prometheus3, plain) },
		"prometheus 3 portable": func(t *testing.T) { crossTheUrgentTime(t, prometheus3, portable) },
		"vmalert portable":      func(t *testing.T) { crossTheUrgentTime(t, vmalert, portable) },
	}.Run(t)
}

// crossTheUrgentTime moves the time left of four groups across threshold.UrgentWithin, during the wait and after it.
func crossTheUrgentTime(t *testing.T, start startFunc, f form) {
	const (
		speedup = 3 // At this speed, the wait is still well above the delays of VictoriaMetrics.
		wait    = threshold.PageWait / speedup
		near    = threshold.UrgentWithin / speedup / 2
		far     = threshold.UrgentWithin / speedup * 2 // This would be urgent in rules that are not scaled.
	)
	exporter, pager := startStubExporter(t), startPager(t)
	api := start(t, exporter.scrapes(), renderAt(t, f, 1.0/speedup), pager.alertmanager)
	left := map[string]time.Duration{"patient": far, "nearing": far, "urgent": near, "receding": near}
	publish := func() {
		var verdicts []verdict
		for group := range left {
			verdicts = append(verdicts, verdict{"LossPredicted", group, "critical", "Why.", left[group]})
		}
		exporter.set(verdicts...)
	}

	began := time.Now()
	publish()
	pager.await(t, "receding", "firing")
	left["receding"], left["nearing"] = far, near
	publish()
	waited := pager.await(t, "patient", "firing")
	if waited.Sub(began) < wait {
		t.Errorf("with much time left, the page came after %v, want at least %v", waited.Sub(began), wait)
	}
	for _, group := range []string{"urgent", "receding", "nearing"} {
		if lead := waited.Sub(pager.await(t, group, "firing")); lead < wait/4 {
			t.Errorf("the page of %s came only %v before the one that waited", group, lead)
		}
	}

	left["patient"], left["urgent"] = near, far
	publish()
	time.Sleep(wait) // The pager must hear nothing meanwhile.
	if active := api.alerts(t); len(active) != len(left) {
		t.Errorf("the ruler has %+v, want one alert for each group", active)
	}

	ended := time.Now()
	exporter.set()
	for group := range left {
		if pager.await(t, group, "resolved").Before(ended) {
			t.Errorf("the page of %s was resolved while its verdict lasted", group)
		}
	}
	time.Sleep(wait / 4) // No page may come back.
	for group := range left {
		pages := pager.about(group)
		if len(pages) != 2 || !maps.Equal(pages[0].Labels, pages[1].Labels) {
			t.Errorf("the pager got %+v, want one page and its end", pages)
		}
	}
}
