package statuspage_test

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func TestEveryPageShowsTheEarliestDeadline(t *testing.T) {
	withStatusPage(t, exportertest.DeadlinesReport, func(r *exportertest.Rig) {
		list := r.Get("/").Body.String()
		if got, want := groupsOf(list), []string{"skipped", "expiring", "unseen", "tombstones", "retention"}; !slices.Equal(got, want) || topCard(list) != "level-critical records may be lost" {
			t.Errorf("groups %q under the card %q, want %q", got, topCard(list), want)
		}
		for group, c := range map[string]struct {
			card, step string
			safeFor    time.Duration
		}{
			"skipped":    {"level-critical records may be lost", "orders,0,10 payments,0,10 >reset.csv", time.Hour},
			"expiring":   {"level-critical 2h", "Start the consumers before", 2 * time.Hour},
			"unseen":     {"level-warning 30m", "Start the consumers", 30 * time.Minute},
			"tombstones": {"level-warning 3h", "A higher delete.retention.ms does not keep", 3 * time.Hour},
			"retention":  {"level-none 3d", "Start the consumers before", 71 * time.Hour},
		} {
			pair := "/pair?topic=orders&partition=0&group=" + group
			for _, path := range []string{"/?group=" + group, "/group?name=" + group, pair} {
				page := html.UnescapeString(r.Get(path).Body.String())
				if topCard(page) != c.card {
					t.Errorf("%s: card %q, want %q:\n%s", path, topCard(page), c.card, page)
				}
			}
			if page := words(r.Get("/group?name=" + group).Body.String()); !strings.Contains(page, c.step) {
				t.Errorf("the page of %s lacks %q:\n%s", group, c.step, page)
			}
			got := captures(r.Get(pair).Body.String(), `Safe until</dt><dd><time datetime="([^"]*)`)
			if want := model.InstantOf(time.Now().Add(c.safeFor)).String(); !slices.Equal(got, []string{want}) {
				t.Errorf("%s is safe until %q, want %s", group, got, want)
			}
		}
	})
}

// If it stopped now, its offsets would expire before retention deletes anything.
func TestRunningGroupIsSafeForAtMostTheRetentionOfOffsets(t *testing.T) {
	withStatusPage(t, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
		f := pairForecast("g", "t", 0, now, never)
		f.IfStopped.Floor, f.Expiry.At = model.Known(now.Add(30*86_400_000)), model.Known(model.Forever)
		return &reporttest.Draft{At: now, Pairs: []forecast.Pair{f}, Groups: map[string]forecast.GroupOutlook{"g": {OffsetsRetention: 86_400_000}}}
	}, func(r *exportertest.Rig) {
		got := captures(r.Get("/pair?group=g&topic=t&partition=0").Body.String(), `Safe until</dt><dd><time datetime="([^"]*)`)
		if want := model.InstantOf(time.Now().Add(24 * time.Hour)).String(); !slices.Equal(got, []string{want}) {
			t.Errorf("safe until %q, want %s", got, want)
		}
	})
}

func TestSeverityFollowsTheAlertSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Build(exporter.Config{PollInterval: 30 * time.Second, Alerts: exporter.Alerts{Page: 10 * time.Minute}}, time.Now)
		r.Start()
		synctest.Wait()
		for _, path := range []string{"/", "/?severity=warning", "/?group=billing&topic=orders", "/group?name=billing", "/pair?group=billing&topic=orders&partition=0"} {
			page := r.Get(path).Body.String()
			if got := slices.Compact(captures(page, `class="severity">([^<]*)`)); !slices.Equal(got, []string{"warning"}) {
				t.Errorf("%s shows the severities %q", path, got)
			}
		}
	})
}

// withCluster calls check after one poll of the edited healthy cluster.
func withCluster(t *testing.T, edit func(*model.Snapshot), check func(r *exportertest.Rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, nil)
		r.Source.PollFunc = func(_ context.Context, now func() model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now())
			edit(s)
			return s
		}
		r.Start()
		synctest.Wait()
		check(r)
	})
}

func TestGroupPageListsMembers(t *testing.T) {
	many := make([]model.Member, 5000)
	for i := range many {
		many[i] = model.Member{Host: "h", ClientID: fmt.Sprint(i)}
	}
	a, b := model.Member{Host: "10.0.0.1", ClientID: "a"}, model.Member{Host: "10.0.0.2", ClientID: "b"}
	for want, members := range map[string][]model.Member{
		`10.0.0.1</th><td>a <span class="dim">(2 members)`: {a, a, b},
		"10.0.0.2</th><td>b<":                              {a, a, b},
		"The group has no members.":                        {},
		"The members could not be read.":                   nil,
		"4800 more members":                                many,
	} {
		withCluster(t, func(s *model.Snapshot) {
			g := s.Groups["billing"]
			g.Members = members
			s.Groups["billing"] = g
		}, func(r *exportertest.Rig) {
			if page := strings.ReplaceAll(r.Get("/group?name=billing").Body.String(), ",", ""); !strings.Contains(page, want) {
				t.Errorf("the page lacks %q", want)
			}
		})
	}
}

func TestUnknownGroupIsExplained(t *testing.T) {
	withCluster(t, func(s *model.Snapshot) { s.GroupsUnwatched, s.GroupsHidden = []string{"test"}, []string{"secret"} }, func(r *exportertest.Rig) {
		for name, want := range map[string]string{"": "names no group", "test": "filters exclude it", "secret": "Describe ACL", "biling": "another shard"} {
			w := r.Get("/group?name=" + name)
			if w.Code != http.StatusNotFound || !strings.Contains(w.Body.String(), want) {
				t.Errorf("%q: status %d, want 404 and %q", name, w.Code, want)
			}
		}
	})
}

func TestGroupPageHasEveryCommandOnce(t *testing.T) {
	withPairs(t, func(now model.Instant) (pairs []forecast.Pair) {
		for _, topic := range []string{"a", "b", "old"} {
			for p := range 2 {
				f := pairForecast("g", topic, p, now, time.Hour)
				f.Log.RetentionMs = model.Known[model.Millis](86_400_000)
				if topic == "old" {
					f.Status, f.Unconsumed.Deadline = forecast.StatusLeft, f.AtItsRate.At
				}
				pairs = append(pairs, f)
			}
		}
		return pairs
	}, func(get func(string) string) {
		if !strings.Contains(get(""), "also has alerts on 1 other topic.") {
			t.Error("the top card hides the alert on old")
		}
		page := get("group?name=g")
		for _, want := range []string{"--entity-name a ", "--entity-name b ", "--delete-offsets --topic old", `class="card level-critical"`} {
			if n := strings.Count(page, want); n != 1 {
				t.Errorf("%q occurs %d times", want, n)
			}
		}
	})
}

func TestFindingsAreFoldedAndFollowTheFilter(t *testing.T) {
	withCluster(t, func(s *model.Snapshot) {
		inert := exportertest.DayOrGigabyte()
		inert.Policy, inert.RetentionMsSource = model.PolicyCompact, model.SourceTopic
		orders := s.Partitions.Get(model.PartitionKey{Topic: "orders"})
		for i := range 30 {
			name := fmt.Sprintf("table-%02d", i)
			orders.Key.Topic = name
			s.Partitions.Put(orders.Key, orders)
			s.Topics[name] = model.Topic{Name: name, Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(inert, s.At)}}
		}
	}, func(r *exportertest.Rig) {
		for query, want := range map[string]string{
			"":                           "inert_retention on 30 topics",
			"q=table-1":                  "inert_retention on 10 topics",
			"topic=table-07":             "inert_retention on 1 topic",
			"group=billing":              "",
			"severity=critical":          "",
			"group=billing&findings=all": "broker_default on 1 topic",
			"q=nothing&findings=all":     "",
		} {
			page := r.Get("/?" + query).Body.String()
			got := strings.ReplaceAll(strings.Join(captures(page, `<summary><code>([^:]*):`), ", "), "</code>", "")
			if got != want || strings.Count(page, "<li><p><strong>") > 10 {
				t.Errorf("%q: findings %q, want %q", query, got, want)
			}
		}
	})
}

func TestAVisitorComesLastAndIsAskedWhetherItMustRead(t *testing.T) {
	withStatusPage(t, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
		peek := pairForecast("peek", "orders", 0, now, time.Minute)
		peek.Standing.UsedFor = model.Known[model.Millis](1000)
		peek.Log.RetentionMs = model.Known[model.Millis](86_400_000)
		finished := pairForecast("shop", "orders", 0, now, never)
		finished.Losses.Last = model.Known(now)
		return &reporttest.Draft{At: now, Pairs: []forecast.Pair{peek, finished, pairForecast("slow", "refunds", 0, now, 10*time.Hour)}}
	}, func(r *exportertest.Rig) {
		if got, want := groupsOf(r.Get("/").Body.String()), []string{"shop", "slow", "peek"}; !slices.Equal(got, want) {
			t.Errorf("groups %q, want %q", got, want)
		}
		if card := topCard(r.Get("/?topic=orders").Body.String()); card != "level-critical records lost" {
			t.Errorf("the first card is %q, want the finished loss", card)
		}
		for path, wantRaise := range map[string]bool{"/?group=peek": false, "/group?name=peek": true} {
			page := words(r.Get(path).Body.String())
			_, afterQuestion, asks := strings.Cut(page, "If it need not read,")
			if !asks || strings.Contains(afterQuestion, "--add-config") != wantRaise {
				t.Errorf("%s: want the question first, and a raise is %t:\n%s", path, wantRaise, page)
			}
		}
	})
}
