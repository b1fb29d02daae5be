package statuspage_test

import (
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter/internal/exportertest"
	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// withLosses reports a loss for each group, the latest first. The group "old" is abandoned, "sink" may have skipped
// records, and "scaled" may have caught up while no exporter watched it.
func withLosses(t *testing.T, groups []string, test func(get func(path string) string)) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *predictor.Report {
			report := &predictor.Report{At: now}
			for _, group := range groups {
				f := forecast(group, "orders", 0, now, time.Hour)
				if group == "old" {
					f.Status = predictor.StatusAbandoned
				}
				report.Pairs = append(report.Pairs, f)
				record := predictor.LossRecord{Group: group, Topic: "orders", At: now}
				if group == "sink" {
					record.Skipped, record.MaybeRead = predictor.OffsetRange{From: 10, To: 30}, true
				}
				if group == "scaled" {
					record.Deleted, record.Skipped = predictor.OffsetRange{From: 5, To: 10}, predictor.OffsetRange{From: 10, To: 30}
					record.MaybeRead, record.Unwatched = true, true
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
		for path, want := range map[string]string{"/": "uncertain: 20 records or none", "/api/v1/losses": `"records":20,"uncertain":true`} {
			if !strings.Contains(get(path), want) {
				t.Errorf("%s lacks %q", path, want)
			}
		}
	})
}

func TestALossThatMayBeCatchingUpIsMarked(t *testing.T) {
	withLosses(t, []string{"scaled"}, func(get func(string) string) {
		page, api := get("/"), get("/api/v1/losses")
		for _, want := range []string{"uncertain: possibly none", "may have caught up while the exporter could not watch it", "uncertain: 20 records or none"} {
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
