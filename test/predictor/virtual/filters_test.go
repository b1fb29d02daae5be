package virtual

import (
	"path/filepath"
	"regexp"
	"testing"
	"testing/synctest"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
)

func TestFiltersApplyToTheGroupsOfTheStateFile(t *testing.T) {
	for name, deletedFirst := range map[string]bool{"deleted after the restart": false, "deleted before it": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b, stateFile := newBacklog(t), filepath.Join(t.TempDir(), "state")
				b.run(3)
				b.reading = false
				b.run(50)
				stop := b.start(stateFile, nil) // it never sees the group read, so it cannot tell a deletion from an expiry
				b.run(15)
				b.check("", answers.ExitRisk, 0)
				stop()

				deleteGroup := func() {
					_, err := b.admin.DeleteGroup(t.Context(), "billing")
					harness.Must(t, err)
				}
				if deletedFirst {
					deleteGroup()
				}
				b.exclude = regexp.MustCompile("billing")
				b.start(stateFile, nil)
				for minute := range 10 {
					if b.run(1); minute == 2 && !deletedFirst {
						deleteGroup()
					}
					var forecasts struct{ Verdicts []answers.Verdict }
					if b.get("forecasts", &forecasts); len(forecasts.Verdicts) > 0 {
						t.Fatalf("after %d minutes, the verdicts are %+v", minute+1, forecasts.Verdicts)
					}
				}
			})
		})
	}
}
