package statuspage_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestSetupNotesAreLoggedOnceAndGoWhenMended(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		overrides := filepath.Join(t.TempDir(), "overrides.yml")
		allow := func(group string) {
			text := "overrides: [{group: [" + group + "], required: true, severity: critical}, {group: '.*', severity: warning}]"
			if err := os.WriteFile(overrides, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		allow("biling")
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Build(exporter.Config{PollInterval: 30 * time.Second, Alerts: exporter.Alerts{OverridesFile: overrides}}, time.Now)
		r.Start()
		expect := func(scrapeInterval time.Duration, tag string, shown map[string]bool) {
			for range 10 {
				time.Sleep(scrapeInterval)
				synctest.Wait()
				r.Get(exporter.KafkaExporterPath)
			}
			page := r.Get("/").Body.String()
			for note, want := range shown {
				if strings.Contains(page, note) != want || strings.Count(r.Log.String(), note) != 1 {
					t.Errorf("want %q on the page = %t, and once in:\n%s", note, want, r.Log)
				}
			}
			if got := strings.Join(captures(page, `class="tag">([^<]*)`), ", "); got != tag {
				t.Errorf("billing is marked %q, want %q", got, tag)
			}
		}
		expect(15*time.Second, "cannot page", map[string]bool{"biling": true, "--poll.interval=15s": true})
		allow("billing")
		expect(30*time.Second, "required", map[string]bool{"biling": false, "--poll.interval=15s": false})
	})
}

func TestNoNoteWithoutAMistake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, time.Minute, time.Now, exportertest.HealthyCluster)
		r.Build(exporter.Config{PollInterval: time.Minute}, time.Now)
		r.Start()
		synctest.Wait()
		if text := r.Get("/").Body.String() + r.Log.String(); strings.Contains(text, "set-up") {
			t.Error(text)
		}
	})
}

func TestGroupPageSaysWhenTheRetentionCapsItsPage(t *testing.T) {
	for retention, want := range map[time.Duration]string{time.Hour: "30m before a loss and not 4h", 24 * time.Hour: ""} {
		withPairs(t, func(now model.Instant) []forecast.Pair {
			f := pairForecast("billing", "orders", 0, now, never)
			f.Log.Lifetime = model.Known(model.MillisOf(retention))
			return []forecast.Pair{f}
		}, func(get func(string) string) {
			if got := strings.Join(captures(get("group?name=billing"), `It pages ([^,]*)`), ""); got != want {
				t.Errorf("%v: %q, want %q", retention, got, want)
			}
		})
	}
}
