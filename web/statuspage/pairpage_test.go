package statuspage_test

import (
	"html"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func TestPairPage(t *testing.T) {
	withStatusPage(t, withInputs, func(r *exportertest.Rig) {
		exportertest.CompareGolden(t, "testdata/pair.golden.html", r.Get("/pair?group=billing&topic=orders&partition=0").Body.String())
	})
}

// The committed offset is 4, the log start 10 and the high watermark 100.
func TestLostPairShowsDeletedRange(t *testing.T) {
	withStatusPage(t, withInputs, func(r *exportertest.Rig) {
		page := r.Get("/pair?group=reports&topic=orders&partition=0").Body.String()
		for _, want := range []string{
			"Offsets 4 to 9, 6 offsets, were deleted before the group read them",
			"with auto.offset.reset=earliest, it resumes at offset 10",
			"Otherwise it also skips up to 90 offsets",
			"kafka-retention-exporter recover &#39;reports&#39;",
			`<a href="./group?name=reports">All steps for this group</a>`,
		} {
			if !strings.Contains(strings.ToLower(page), strings.ToLower(want)) {
				t.Errorf("the page lacks %q", want)
			}
		}
		if strings.Contains(page, "Projected offsets") {
			t.Error("a lost pair has a projection chart")
		}
	})
}

// Any client can choose a group ID, and an operator runs the command.
func TestCommandsQuoteGroupIDs(t *testing.T) {
	const name = "it's; rm -r /"
	named := func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		report := withInputs(s, now)
		for i := range report.Pairs {
			if report.Pairs[i].Key.Group == "reports" {
				report.Pairs[i].Key.Group = name
			}
		}
		return report
	}
	withStatusPage(t, named, func(r *exportertest.Rig) {
		page := html.UnescapeString(r.Get("/group?name=" + url.QueryEscape(name)).Body.String())
		for _, want := range []string{`--group 'it'\''s; rm -r /' --topic orders:0 --reset-offsets`, `recover 'it'\''s; rm -r /' `} {
			if !strings.Contains(page, want) {
				t.Errorf("the page lacks %s:\n%s", want, page)
			}
		}
	})
}

func TestUnknownPairShowsNoForecast(t *testing.T) {
	withStatusPage(t, withInputs, func(r *exportertest.Rig) {
		for _, group := range []string{"fresh", "billing"} { // no committed offset; stale inputs
			topic := map[string]string{"fresh": "orders", "billing": "secret"}[group]
			page := r.Get("/pair?partition=0&group=" + group + "&topic=" + topic).Body.String()
			if !strings.Contains(page, `<p class="left">unknown</p>`) || strings.Contains(page, "Projected offsets") || strings.Contains(page, "s-unread") || strings.Contains(page, "s-read") || strings.Contains(page, "Raise the retention") {
				t.Errorf("%s on %s: got %s", group, topic, page)
			}
		}
	})
}

func TestPairsThatDoNotExistAreNotFound(t *testing.T) {
	withStatusPage(t, withInputs, func(r *exportertest.Rig) {
		for _, query := range []string{"", "?group=billing&topic=orders", "?group=billing&topic=orders&partition=1", "?group=none&topic=orders&partition=0", "?group=<b>x&topic=orders&partition=0"} {
			w := r.Get("/pair" + query)
			if w.Code != http.StatusNotFound || strings.Contains(w.Body.String(), "<b>") {
				t.Errorf("%s: status %d: %s", query, w.Code, w.Body)
			}
		}
	})
}

// kafka-consumer-groups.sh would create a group of that name, which the external consumer ignores.
func TestExternalConsumerGetsNoResetCommand(t *testing.T) {
	job := func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		report := withInputs(s, now)
		for i := range report.Pairs {
			if report.Pairs[i].Key.Group == "reports" {
				report.Pairs[i].Key.Group, report.Pairs[i].Standing.GroupKind = "stream-job", model.KindExternal
			}
		}
		return report
	}
	withStatusPage(t, job, func(r *exportertest.Rig) {
		page := r.Get("/pair?group=stream-job&topic=orders&partition=0").Body.String()
		if !strings.Contains(page, "set its stored offset to 10.") || strings.Contains(page, "--reset-offsets") || strings.Contains(page, "auto.offset.reset=earliest") {
			t.Errorf("got %s", page)
		}
	})
}

func TestPairPageNamesTheStateOnce(t *testing.T) {
	for state, sentence := range map[forecast.State]string{
		forecast.Stalled: "has made no progress", forecast.Empty: "has no members",
		forecast.Rebalancing: "is rebalancing", forecast.Progressing: "is lagging but making progress",
	} {
		for _, left := range []time.Duration{time.Hour, never} {
			withPairs(t, func(now model.Instant) []forecast.Pair {
				f := pairForecast("g", "t", 0, now, left)
				f.State = model.Known(state)
				return []forecast.Pair{f}
			}, func(get func(string) string) {
				_, partition, _ := strings.Cut(get("pair?group=g&topic=t&partition=0"), "This partition")
				if n := strings.Count(partition, sentence); n != 1 {
					t.Errorf("%v with %v left: %q occurs %d times", state, left, sentence, n)
				}
			})
		}
	}
}

// A surge has used too little of retention.bytes for an alert, and the history predicts no loss.
func TestPagesShowTheLossIfASurgeLasts(t *testing.T) {
	inSurge := func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		report := withInputs(s, now)
		isOther := func(f forecast.Pair) bool {
			return f.Key != model.PairKey{Group: "billing", Topic: "orders"}
		}
		report.Pairs, report.Losses = slices.DeleteFunc(report.Pairs, isOther), nil
		f := &report.Pairs[0]
		f.Status, f.State, f.Backlog.Used = forecast.StatusActive, model.Known(forecast.Progressing), model.Known(0.36)
		f.Log.RetentionBytes, f.Backlog.Bytes = model.Known[model.Bytes](1000), model.Known[model.Bytes](360)
		f.AtItsRate.At, f.IfStopped.At, f.IfStopped.Floor = model.Known(model.Forever), model.Known(now.Add(200*60_000)), model.Known(now)
		f.AtItsRate.IfSurgeLasts = model.Known(now.Add(14 * 60_000))
		f.Backlog.FailoverExposed = model.Known[model.Offset](0)
		return report
	}
	withStatusPage(t, inSurge, func(r *exportertest.Rig) {
		page := r.Get("/pair?group=billing&topic=orders&partition=0").Body.String()
		for _, want := range []string{"no alert", "deletion in 14m", "The time left assumes that this traffic lasts."} {
			if !strings.Contains(page, want) {
				t.Errorf("the pair's page lacks %q", want)
			}
		}
		list := r.Get("/").Body.String()
		if strings.Contains(strings.ToLower(page+list), "no loss expected") || strings.Contains(page, "3h 20m") || !strings.Contains(list, "14m") {
			t.Errorf("the pages do not go by the surge:\n%s\n%s", list, page)
		}
	})
}

func TestNextDeletionIsRedOnlyForARisk(t *testing.T) {
	withStatusPage(t, withInputs, func(r *exportertest.Rig) {
		for group, atRisk := range map[string]bool{"billing": true, "archive": false} {
			page := r.Get("/pair?topic=orders&partition=0&group=" + group).Body.String()
			if !strings.Contains(page, "being read") || strings.Contains(page, "s-next") != atRisk || strings.Contains(page, "deleted next") != atRisk {
				t.Errorf("%s: want a log whose next deletion is marked: %t", group, atRisk)
			}
		}
	})
}
