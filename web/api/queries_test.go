package api_test

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// hourlyLog is a log of ten segments of 10 offsets, one an hour, the last one active.
func hourlyLog(topic string, now model.Instant) []forecast.Log {
	if topic != "orders" {
		return nil
	}
	l := forecast.Log{
		Key: model.PartitionKey{Topic: topic}, Settings: exportertest.DayOrGigabyte(), Sized: true, Laid: true, NextCheck: now,
		Marks:   model.Marks{HighWatermark: 100, End: 100},
		Readers: []forecast.GroupOnLog{{Group: "billing", Position: 60, Before: 600, Lag: model.Known(model.Millis(4 * 3_600_000))}},
	}
	for i := range 10 {
		l.Segments = append(l.Segments, model.Segment{Base: model.Offset(10 * i), Size: 100, Largest: now.Add(-model.Millis(9-i) * 3_600_000), HasTimestamp: true})
	}
	return []forecast.Log{l}
}

// withQueries calls f after one poll of the varied cluster.
func withQueries(t *testing.T, f func(*exportertest.Rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.VariedCluster)
		r.Predictor.LogsFunc = hourlyLog
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report, orders := exportertest.VariedReport(s, now), model.PartitionKey{Topic: "orders"}
			outlook := report.Partitions[orders]
			outlook.Rose = model.Known(now) // A log of an hour has a rate only if a poll has seen it grow.
			report.Partitions[orders] = outlook
			return report
		}
		r.Start()
		synctest.Wait()
		f(r)
	})
}

func getJSON[T any](r *exportertest.Rig, path string) (body T) {
	r.T.Helper()
	w := r.Get(path)
	if w.Code != http.StatusOK {
		r.T.Fatalf("%s: %d %s", path, w.Code, w.Body)
	}
	if err := json.Unmarshal(w.Body.Bytes(), &body); err != nil {
		r.T.Fatal(err)
	}
	return body
}

func TestCheckListsRisksAndFindings(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		c := getJSON[answers.Check](r, "/api/v1/check")
		if c.Exit != answers.ExitRisk || len(c.Risks) != 3 || c.Risks[0].Status != "left" || c.Risks[1].Group != "reports" || c.Risks[1].State != "lost" || c.Risks[2].Group != "billing" {
			t.Errorf("exit %d, risks %+v", c.Exit, c.Risks)
		}
		if len(c.Findings) != 5 || c.Findings[2].Finding != "future_stamp" || len(c.Findings[2].Cure) != 2 {
			t.Errorf("findings %+v", c.Findings)
		}
		if len(c.Unsure) != 4 { // never committed, expired, stale, and a share group
			t.Errorf("unsure %+v", c.Unsure)
		}
		if near := getJSON[answers.Check](r, "/api/v1/check?within=1s"); len(near.Risks) != 2 {
			t.Errorf("within a second: %+v", near.Risks)
		}
	})
}

func TestWhatIfAppliesRetentionRules(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		var lookups []model.TimestampLookup
		r.Source.LookupFunc = func(q []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
			lookups = append(lookups, q...)
			return nil, nil
		}
		w := getJSON[answers.WhatIf](r, "/api/v1/whatif?topic=orders&set=retention.ms=5400000")
		if want := model.InstantOf(time.Now()).Add(-5_400_000); len(lookups) != 1 || lookups[0].At != want {
			t.Errorf("lookups %+v, want one for timestamp %v", lookups, want)
		}
		if w.Exit != answers.ExitRisk || len(w.Topics) != 1 {
			t.Fatalf("%+v", w)
		}
		o := w.Topics[0]
		if p := o.Partitions[0]; p.After != 80 || p.Bytes != 800 || p.Rules[0] != "time" {
			t.Errorf("partition %+v", p)
		}
		if len(o.Losing) != 1 || o.Losing[0].Records != 20 || o.Losing[0].Bytes != 200 {
			t.Errorf("losing %+v", o.Losing)
		}
		// Twice the lag is 8 hours, but no limit below the present day is safe for the topic's other readers.
		if ms, _ := o.Smallest.RetentionMs.Get(); ms != 24*3_600_000 || o.Smallest.LargestLagMs != 4*3_600_000 {
			t.Errorf("smallest %+v", o.Smallest)
		}
		if safe := getJSON[answers.WhatIf](r, "/api/v1/whatif?topic=orders&set=retention.ms=18000001"); safe.Exit != answers.ExitUnsure || safe.Topics[0].Safe[0] != "billing" || !slices.Contains(safe.Topics[0].Unsure, "group fresh: its committed offset on orders/0 is unknown (no_commit)") {
			t.Errorf("%+v", safe)
		}
		if none := getJSON[answers.WhatIf](r, "/api/v1/whatif?topic=missing&set=retention.ms=1"); none.Exit != answers.ExitUnsure {
			t.Errorf("a topic that does not exist: %+v", none)
		}
	})
}

func TestPlan(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		p := getJSON[answers.Plan](r, "/api/v1/plan?topic=orders")
		if len(p.Topics) != 1 || p.Topics[0].Partitions[0].Least != 86_400_000 || p.Exit != answers.ExitSafe || len(p.Volumes) != 1 {
			t.Errorf("%+v", p)
		}
		if twice := getJSON[answers.Plan](r, "/api/v1/plan?topic=orders&rate=2000"); twice.Topics[0].Partitions[0].Least != 172_800_000 {
			t.Errorf("%+v", twice)
		}
	})
}

func TestInvalidQueries(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		for _, path := range []string{
			"/api/v1/whatif", "/api/v1/whatif?topic=orders&set=retention.ms", "/api/v1/whatif?topic=orders&set=x=1&factor=2",
			"/api/v1/whatif?topic=orders&factor=-1", "/api/v1/check?within=soon", "/api/v1/plan?rate=NaN", "/api/v1/plan?set=a",
		} {
			if w := r.Get(path); w.Code != http.StatusBadRequest || strings.TrimSpace(w.Body.String()) == "" {
				t.Errorf("%s: %d %s", path, w.Code, w.Body)
			}
		}
	})
}

func TestStaleFindingsAreDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		polls := 0
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			if polls++; polls > 1 {
				return &model.Snapshot{Started: now, At: now}
			}
			return exportertest.VariedCluster(now)
		})
		r.Predictor.ReportFunc, r.Predictor.LogsFunc = exportertest.VariedReport, hourlyLog
		r.Start()
		synctest.Wait()
		exportertest.Has(t, r.Scrape(), `kafka_retention_topic_finding{finding="future_stamp",topic="orders"} 1`)
		time.Sleep(3 * time.Minute)
		synctest.Wait()
		exportertest.HasNot(t, r.Scrape(), "kafka_retention_topic_finding{", "kafka_retention_volume_")
		if c := getJSON[answers.Check](r, "/api/v1/check?within=24h"); c.Exit != answers.ExitUnsure || len(c.Findings) > 0 {
			t.Errorf("%+v", c)
		}
		if c := getJSON[answers.Check](r, "/api/v1/check"); c.Exit != answers.ExitRisk {
			t.Errorf("an outage mutes the critical verdict: %+v", c)
		}
	})
}

func TestCheckAndItsExitCodeFollowTheFilter(t *testing.T) {
	withQueries(t, func(r *exportertest.Rig) {
		r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
			s := exportertest.VariedCluster(now())
			s.TopicsHidden = []string{"payroll"}
			for _, name := range []string{"archive", "reports", "fresh"} {
				s.Groups[name] = model.Group{Name: name}
			}
			return s
		})
		time.Sleep(30 * time.Second)
		synctest.Wait()
		for params, want := range map[string]struct {
			exit   int
			groups string
		}{
			"group=billing":                                   {answers.ExitRisk, "billing"},
			"group=billing&group=reports":                     {answers.ExitRisk, "billing reports"},
			"group.include=^(b|r)&group.exclude=ing$":         {answers.ExitRisk, "reports"},
			"group.include=archive&group.name=billing":        {answers.ExitRisk, "billing"},
			"group=archive&topic.include=ord":                 {answers.ExitSafe, ""},
			"group=archive&topic.exclude=payroll":             {answers.ExitSafe, ""},
			"group=archive":                                   {answers.ExitUnsure, ""}, // it may read the hidden topic
			"group=fresh&topic=orders":                        {answers.ExitUnsure, ""},
			"group=archiv&topic=orders":                       {answers.ExitUnsure, ""},
			"group=archive&topic=order":                       {answers.ExitUnsure, ""},
			"group=archive&topic=orders&group.name=elsewhere": {answers.ExitUnsure, ""},
		} {
			c := getJSON[answers.Check](r, "/api/v1/check?"+params)
			var groups []string
			for _, risk := range c.Risks {
				groups = append(groups, risk.Group)
			}
			slices.Sort(groups)
			if c.Exit != want.exit || strings.Join(groups, " ") != want.groups {
				t.Errorf("%s: exit %d, groups %q, problems %q; want %+v", params, c.Exit, groups, c.Problems, want)
			}
		}
		c := getJSON[answers.Check](r, "/api/v1/check?topic=changes")
		if slices.ContainsFunc(c.Findings, func(f answers.Finding) bool { return f.Topic != "changes" }) {
			t.Errorf("findings %+v", c.Findings)
		}
	})
}
