package statuspage_test

import (
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// withLosses reports a loss for each group, the latest first. The group "old" is abandoned, "sink" may have skipped
// records, and "scaled" may have read them while no exporter watched it. "late" was rewound after a further deletion, and
// "upgraded" under an older exporter.
func withLosses(t *testing.T, groups []string, test func(get func(path string) string)) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := &reporttest.Draft{At: now}
			for _, group := range groups {
				f := pairForecast(group, "orders", 0, now, time.Hour)
				if group == "old" {
					f.Status = forecast.StatusAbandoned
				}
				report.Pairs = append(report.Pairs, f)
				record := losses.Record{Group: group, Topic: "orders", At: now, Updated: now}
				if group == "sink" {
					record.Skipped, record.MaybeRead = losses.OffsetRange{From: 10, To: 30}, true
				}
				if group == "scaled" {
					record.Deleted, record.Skipped = losses.OffsetRange{From: 5, To: 10}, losses.OffsetRange{From: 10, To: 30}
					record.MaybeRead, record.Unwatched = true, true
				}
				if group == "late" || group == "upgraded" {
					record.Deleted, record.Skipped = losses.OffsetRange{From: 1092, To: 1179}, losses.OffsetRange{From: 1179, To: 1994}
					record.Lost, record.Rewound, record.Readable = 87, true, losses.OffsetRange{From: 1700, To: 1994}
					report.Pairs[len(report.Pairs)-1].Losses.Last = model.Known(now)
				}
				if group == "late" {
					record.JumpedTo, record.Rewind.ReadAgain = 2000, losses.OffsetRange{From: 1484, To: 2000}
				}
				report.Losses = append(report.Losses, record)
			}
			return report
		}
		r.Start()
		synctest.Wait()
		test(func(path string) string { return r.Get(path).Body.String() })
	})
}

func TestRecentLossesOmitAbandonedGroups(t *testing.T) {
	withLosses(t, []string{"old", "shop"}, func(get func(string) string) {
		for path, want := range map[string]string{
			"/": "Latest: shop on", "/?q=shop": "Latest: shop on", "/?group=old": "Latest: old on", "/api/v1/losses": `"old"`,
		} {
			if !strings.Contains(get(path), want) {
				t.Errorf("%s lacks %q", path, want)
			}
		}
	})
}

func TestASkipThatMayBeReadingIsMarked(t *testing.T) {
	withLosses(t, []string{"sink"}, func(get func(string) string) {
		for path, want := range map[string]string{"/": "<strong>up to 20 records</strong>", "/api/v1/losses": `"records":20,"uncertain":true`} {
			if !strings.Contains(get(path), want) {
				t.Errorf("%s lacks %q", path, want)
			}
		}
	})
}

func TestALossThatMayBeCatchingUpIsMarked(t *testing.T) {
	withLosses(t, []string{"scaled"}, func(get func(string) string) {
		page, api := get("/"), get("/api/v1/losses")
		for _, want := range []string{`"Deleted unread"></td>`, "may have read them while the exporter could not watch it", "<strong>up to 25 records</strong>"} {
			if !strings.Contains(page, want) {
				t.Errorf("the page lacks %q", want)
			}
		}
		if strings.Count(api, `"uncertain":true`) != 2 {
			t.Errorf("both ranges should be uncertain in %s", api)
		}
	})
}

func TestLossesAreFoundByGroupIDOrLabelValue(t *testing.T) {
	label := view.LabelValue("a\xff")
	withLosses(t, []string{"a\xfe", "a\xff"}, func(get func(string) string) {
		for _, name := range []string{"a\xff", label} {
			query := "?group=" + url.QueryEscape(name)
			if body := get("/api/v1/losses" + query); strings.Count(body, `"consumergroup"`) != 1 || !strings.Contains(body, label) {
				t.Errorf("%q: got %s, want one loss of %s", name, body, label)
			}
			if !strings.Contains(get("/"+query), "Latest: "+label) {
				t.Errorf("%q: the status page lacks the loss", name)
			}
		}
	})
}

func TestEveryOutputHasTheWholeBackfill(t *testing.T) {
	withLosses(t, []string{"late", "upgraded"}, func(get func(string) string) {
		for path, phrases := range map[string][]string{
			"/group?name=late":              {"Offsets 1,092 to 1,178<", "Offsets 1,179 to 1,483<", "rewound to offsets 1,484 to 1,999."},
			"/api/v1/losses?group=late":     {`"deleted":{"from":1092,"to":1179,"records":87`, `"backfill":{"from":1092,"to":1484,"records":392`, `"growing":false`},
			"/api/v1/losses":                {`"certain":{"from":1092,"to":1179,"records":87`, `"in_doubt":{"from":1179,"to":1484,"records":305},"doubt":"read_or_skipped"`},
			"/api/v1/check":                 {`"backfill_records":392,"backfill_records_in_doubt":305`, "or up to 392 if you count those that it may have skipped."},
			"/group?name=upgraded":          {"Offsets 1,092 to 1,178<", "Offsets 1,179 to 1,699<", "until retention deletes them", "did not record how far it went"},
			"/api/v1/losses?group=upgraded": {`"doubt":"rewind_unknown"`},
		} {
			body := get(path)
			for _, phrase := range phrases {
				if !strings.Contains(body, phrase) {
					t.Errorf("%s lacks %q", path, phrase)
				}
			}
		}
	})
}

func TestAGroupThatIsNotRequiredGetsNoAllClear(t *testing.T) {
	withLosses(t, []string{"console-consumer-1"}, func(get func(string) string) {
		page := get("/group?name=console-consumer-1")
		if !strings.Contains(page, `<p class="left">not required</p>`) || strings.Contains(page, "card level-safe") {
			t.Errorf("want a card that says \"not required\", and is not green:\n%s", page)
		}
	})
}

// The group has expired long ago, and has lost records on more partitions than its page shows.
func TestTheAccountOfAnExpiredGroup(t *testing.T) {
	at := func(second, milli int) model.Instant {
		return model.InstantOf(time.Date(1999, 12, 1, 3, 48, second, milli*1e6, time.UTC))
	}
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := &reporttest.Draft{At: now, DroppedLosses: []losses.Dropped{{Topic: "orders", At: now}}}
			for partition := range int32(2100) {
				report.Losses = append(report.Losses, losses.Record{
					Group: "retired", Topic: "orders", Partition: partition, At: now, Updated: now, Unfollowed: true,
					Deleted: losses.OffsetRange{From: 10, To: 50}, Lost: 40, Uncounted: 40, FromTime: at(10, 900), ToTime: at(55, 668),
				})
			}
			return report
		}
		r.Start()
		synctest.Wait()
		get := func(path string) string { return r.Get(path).Body.String() }
		for path, phrases := range map[string][]string{
			"/group?name=retired": {
				"Offsets 10 to 49<", "03:48:10 UTC", "03:48:56 UTC", "no longer followed", "timestamps are in order",
				"leaves out 2,050 older loss records, with 82,000 offsets", "api/v1/losses?group=retired", "This list is incomplete",
			},
			"/api/v1/losses": {`"partition":2099`, `"unfollowed":true`, `"incomplete":true`, "03:48:10.000", "03:48:56.000"},
			"/api/v1/check":  {`"exit":0`, `"risks":[]`, `"partition":2099,"from":10,"to":50,"records":40`, `"losses_incomplete":true`},
		} {
			body := get(path)
			for _, phrase := range phrases {
				if !strings.Contains(body, phrase) {
					t.Errorf("%s lacks %q", path, phrase)
				}
			}
		}
		for _, path := range []string{"/", "/api/v1/check?group=other"} {
			if strings.Contains(get(path), "retired") {
				t.Errorf("%s names the group", path)
			}
		}
	})
}
