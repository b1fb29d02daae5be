package exporter_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestAPageIsLoggedAfterItsWaitAndThroughAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Build(exporter.Config{PollInterval: 30 * time.Second, ExternalURL: "https://ops.example/kre"}, time.Now)
		r.Start()
		wantAfter := func(d time.Duration, text string, lines int) {
			t.Helper()
			time.Sleep(d)
			synctest.Wait()
			if got := strings.Count(r.Log.String(), text); got != lines {
				t.Fatalf("%d lines have %q, want %d:\n%s", got, text, lines, r.Log.String())
			}
		}
		wantAfter(90*time.Second, "Alert", 0)
		wantAfter(30*time.Second, `msg="Alert is firing" event=began severity=critical alert=LossPredicted group=billing topic=orders owner="" `+
			`cause=behind link="https://ops.example/kre/group?name=billing" deadline=2000-01-01T01:02:00`, 1)

		r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
			return exportertest.Unreachable(now())
		})
		wantAfter(30*time.Minute, "event=repeated", 6)

		r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now())
			clear(s.Groups)
			return s
		})
		wantAfter(5*time.Minute, "Alert has ended", 0)
		wantAfter(time.Hour, "Alert has ended", 1)
		wantAfter(0, "Consumer group", 0) // The lines about a loss begin with that.
	})
}
