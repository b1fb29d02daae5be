package api_test

import (
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

type servedLosses struct {
	Losses []struct {
		Topic   string
		Skipped struct {
			Command string `json:"rewind_command"`
		}
	}
	Rewinds []struct{ Command string } `json:"group_rewinds"`
}

// The group "skipped" has committed offset 60 of orders, after a jump from offset 10.
func TestRewindCommandOfALossComesFromThePlan(t *testing.T) {
	const toOffset = `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group 'skipped' --topic orders:0 --reset-offsets --to-offset `
	for name, c := range map[string]struct {
		edit      func(*forecast.Pair, *losses.Record)
		want      string
		isAdvised bool
	}{
		"a skip": {func(*forecast.Pair, *losses.Record) {}, toOffset + "10 --dry-run", true},
		"the log start has risen": {func(f *forecast.Pair, r *losses.Record) {
			f.Log.Start, r.Readable.From = model.Known[model.Offset](25), 25
		}, toOffset + "25 --dry-run", true},
		"a job may have ignored a rewind": {func(_ *forecast.Pair, r *losses.Record) {
			r.Rewound, r.JumpedTo, r.DoubtedAt, r.RecentDoubt = true, 60, r.At, true
		}, toOffset + "10 --dry-run", false},
		"the group has read them again": {func(_ *forecast.Pair, r *losses.Record) {
			r.Rewound, r.JumpedTo, r.Rewind.ReadAgain = true, 60, r.Skipped
		}, "", false},
		"the group is there already": {func(f *forecast.Pair, _ *losses.Record) { f.Position.Offset = 10 }, "", false},
		"a share group":              {func(f *forecast.Pair, _ *losses.Record) { f.Standing.GroupKind = model.KindShare }, "", false},
		"external offsets": {func(f *forecast.Pair, r *losses.Record) {
			f.Standing.GroupKind, r.External = model.KindExternal, true
		}, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
				r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
					report := exportertest.DeadlinesReport(s, now)
					report.Pairs, report.Losses = report.Pairs[2:3], report.Losses[:1]
					c.edit(&report.Pairs[0], &report.Losses[0])
					return report
				}
				r.Start()
				synctest.Wait()
				served := getJSON[servedLosses](r, "/api/v1/losses")
				if got := served.Losses[0].Skipped.Command; got != c.want {
					t.Errorf("the command is %q, want %q", got, c.want)
				}
				if isAdvised := len(served.Rewinds) > 0; isAdvised != c.isAdvised || isAdvised && served.Rewinds[0].Command != c.want {
					t.Errorf("the group's rewinds are %q", served.Rewinds)
				}
				_, logged, isLogged := strings.Cut(r.Log.String(), "rewind_command=")
				if isLogged != (c.want != "") || isLogged && !strings.HasPrefix(logged, strconv.Quote(c.want)) {
					t.Errorf("want the command %q in the log:\n%s", c.want, r.Log)
				}
			})
		})
	}
}

func TestRewindCommandOfALossMovesOnlyItsPartition(t *testing.T) {
	withDeadlines(t, func(r *exportertest.Rig) {
		served := getJSON[servedLosses](r, "/api/v1/losses")
		if len(served.Losses) != 2 {
			t.Fatalf("the losses are %+v, want two", served.Losses)
		}
		for _, l := range served.Losses {
			if want := "'skipped' --topic " + l.Topic + ":0 --reset-offsets --to-offset 10 --dry-run"; !strings.HasSuffix(l.Skipped.Command, want) {
				t.Errorf("%q does not end in %q", l.Skipped.Command, want)
			}
		}
	})
}
