package statuspage_test

import (
	"context"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func TestStatusPage(t *testing.T) {
	withStatusPage(t, withInputs, func(r *exportertest.Rig) {
		exportertest.CompareGolden(t, "testdata/status.golden.html", r.Get("/").Body.String())
	})
}

func TestStatusPagesEscapeNames(t *testing.T) {
	odd := []string{"<script>alert(1)</script>", `"><b>`, "a\xffb", "a&b=c", "日本"}
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			for _, name := range odd {
				s.Groups[name] = s.Groups["billing"]
			}
			s.Problems = []model.Problem{{Stage: model.StageEnds, Cause: "odd", Detail: "<b>bold</b>"}}
			return s
		})
		r.Start()
		synctest.Wait()
		page := r.Get("/").Body.String()
		if strings.Contains(page, "<script>") || strings.Contains(page, "<b>") {
			t.Error("a name is served as markup")
		}
		links := captures(page, `"c-group"><a href="\./(group\?[^"]+)"`)
		if len(links) != len(odd)+1 {
			t.Fatalf("%d links to groups, want %d", len(links), len(odd)+1)
		}
		for _, toggle := range toggles(page) {
			links = append(links, captures(r.Get(toggle[1:]).Body.String(), `href="\./(pair\?[^"]+)"`)[0])
		}
		for _, link := range links {
			w := r.Get("/" + link)
			if w.Code != http.StatusOK || strings.Contains(w.Body.String(), "<script>") || strings.Contains(w.Body.String(), "<b>") {
				t.Errorf("%s: status %d", link, w.Code)
			}
		}
	})
}

func TestInvisibleCharactersAreEscaped(t *testing.T) {
	const name, shown = "a\x1b[1m\n\u202eb\x00", `a\x1b[1m\n\u202eb\x00`
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			s.ClusterID, s.GroupsHidden, s.TopicsHidden = name, []string{name}, []string{name}
			s.Problems = []model.Problem{{Stage: model.StageEnds, Cause: "odd", Detail: name}}
			s.Groups[name] = model.Group{Members: []model.Member{{Host: name, ClientID: name}}}
			return s
		})
		r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			f := pairForecast(name, name, 0, now, time.Hour)
			f.Standing.GroupState, f.Log = name, logs.Facts{RetentionMs: model.Known[model.Millis](86_400_000)}
			abandoned := pairForecast(name, "old", 0, now, time.Hour)
			abandoned.Status = forecast.StatusAbandoned
			offsets := losses.OffsetRange{From: 1, To: 5}
			loss := losses.Record{Group: name, Topic: name, Skipped: offsets, Readable: offsets}
			return &reporttest.Draft{At: now, Pairs: []forecast.Pair{f, abandoned}, Losses: []losses.Record{loss}}
		}
		r.Start()
		synctest.Wait()
		for _, path := range []string{
			"/", "/?group=N&topic=N", "/?q=N&risk=N&state=N&sort=N&open=N&cause=N&severity=N&findings=N", "/group?name=N", "/group?name=Nx",
			"/pair?group=N&topic=N&partition=0", "/pair?group=N&topic=old&partition=0", "/pair?group=N&topic=N&partition=N",
		} {
			page := html.UnescapeString(r.Get(strings.ReplaceAll(path, "N", url.QueryEscape(name))).Body.String())
			if raw := captures(page, "(.*[\x1b\u202e\x00\ufffd].*)"); raw != nil || !strings.Contains(page, shown) {
				t.Errorf("%s: want %s, got %q", path, shown, raw)
			}
		}
		for _, parameter := range []string{"q", "group"} { // the form submits names as they are shown
			if got := groupsOf(r.Get("/?" + parameter + "=" + url.QueryEscape(shown)).Body.String()); len(got) != 1 {
				t.Errorf("%s finds %q", parameter, got)
			}
		}
	})
}

func TestTopCardWithoutARisk(t *testing.T) {
	safe := func(now model.Instant) forecast.Pair { return pairForecast("safe", "t", 0, now, never) }
	unknown := forecast.Pair{Key: model.PairKey{Group: "unknown"}}
	for want, pairs := range map[string]func(model.Instant) []forecast.Pair{
		"level-none No known risk":              func(now model.Instant) []forecast.Pair { return []forecast.Pair{safe(now), unknown} },
		"level-none Unknown":                    func(model.Instant) []forecast.Pair { return []forecast.Pair{unknown} },
		"level-none No committed offsets found": func(model.Instant) []forecast.Pair { return nil },
	} {
		withPairs(t, pairs, func(get func(string) string) {
			if got := topCard(get("")); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestAllIsWellOnlyIfTheWholeClusterWasRead(t *testing.T) {
	for want, cluster := range map[string]func(model.Instant) *model.Snapshot{
		"level-safe All is well": exportertest.HealthyCluster, "level-none No known risk": exportertest.VariedCluster,
	} {
		synctest.Test(t, func(t *testing.T) {
			r := exportertest.NewRig(t, 30*time.Second, time.Now, cluster)
			r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
				return &reporttest.Draft{At: now, Pairs: []forecast.Pair{pairForecast("job", "orders", 0, now, 167*time.Hour)}}
			}
			r.Start()
			synctest.Wait()
			if got := topCard(r.Get("/").Body.String()); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

// While no broker responds, an alert stays and its time runs out, and nothing passes for safe.
func TestListDuringAnOutage(t *testing.T) {
	withStatusPage(t, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
		return &reporttest.Draft{At: now, Pairs: []forecast.Pair{pairForecast("late", "t", 0, now, time.Hour), pairForecast("safe", "t", 0, now, never)}}
	}, func(r *exportertest.Rig) {
		r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
			return exportertest.Unreachable(now())
		})
		for _, want := range [][]string{{"critical 50m", "no alert unknown"}, {"no alert unknown", "no alert unknown"}} {
			time.Sleep(10 * time.Minute)
			synctest.Wait()
			if got := verdictsOf(r.Get("/").Body.String()); !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	})
}

// The cases lie on both sides of min(24 h, retention/2) and min(4 h, retention/6).
func TestSeverityMatchesAlertThresholds(t *testing.T) {
	const hour = model.Millis(3_600_000)
	for _, c := range []struct {
		left, retention model.Millis // retention 0 means unlimited
		want            string
	}{
		{4 * hour, 48 * hour, "critical"}, {4*hour + 1, 48 * hour, "warning"}, {24 * hour, 48 * hour, "warning"}, {24*hour + 1, 48 * hour, "none"},
		{hour, 6 * hour, "critical"}, {hour + 1, 6 * hour, "warning"}, {3 * hour, 6 * hour, "warning"}, {3*hour + 1, 6 * hour, "soon"},
		{4 * hour, 0, "critical"}, {24 * hour, 0, "warning"}, {25 * hour, 0, "none"}, {-hour, 48 * hour, "critical"},
	} {
		withStatusPage(t, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			f := forecast.Pair{
				Key: model.PairKey{Group: "g"}, AtItsRate: forecast.Loss{At: model.Known(now.Add(c.left))},
				Quality: forecast.Quality{InputsAt: model.Known(now)},
			}
			if c.retention > 0 {
				f.Log.Lifetime = model.Known(c.retention)
			}
			return &reporttest.Draft{At: now, Pairs: []forecast.Pair{f}}
		}, func(r *exportertest.Rig) {
			if page := r.Get("/").Body.String(); !strings.Contains(page, `<tr class="level-`+c.want+`">`) {
				t.Errorf("%d ms left of %d: not %s", c.left, c.retention, c.want)
			}
		})
	}
}

// An overdue pair shows no past floor, but does show its earlier losses.
func TestOverduePair(t *testing.T) {
	withStatusPage(t, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
		f := forecast.Pair{
			Key: model.PairKey{Group: "g"}, AtItsRate: forecast.Loss{At: model.Known(now.Add(150_000))},
			IfStopped: logs.Deletion{Floor: model.Known(now.Add(-1))}, Backlog: forecast.Backlog{Used: model.Known(1.01)},
			Quality: forecast.Quality{InputsAt: model.Known(now)}, Losses: forecast.LossCounts{Lost: 1365},
		}
		f.Log.CheckInterval = model.Known(model.Millis(300_000))
		return &reporttest.Draft{At: now, Pairs: []forecast.Pair{f}}
	}, func(r *exportertest.Rig) {
		page := r.Get("/pair?group=g&partition=0").Body.String()
		for _, words := range []string{"the next retention check deletes it within 5m", "not safe now", "It previously lost 1,365 offsets."} {
			if !strings.Contains(page, words) {
				t.Errorf("the page does not say %q", words)
			}
		}
	})
}

func TestTimeLeftAtUnitBoundaries(t *testing.T) {
	for left, want := range map[model.Millis]string{
		400: "at any time", 59_400: "59s", 59_600: "59s", 61_000: "1m 1s", 3_599_700: "59m",
		5_400_000: "1h 30m", 86_400_000: "1d", 90_000_000: "1d 1h", 86_399_999: "23h 59m",
		5 * 86_400_000: "5d", 0: "at any time", 365 * 5 * 86_400_000: "5y",
	} {
		withStatusPage(t, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			f := forecast.Pair{
				Key: model.PairKey{Group: "g"}, AtItsRate: forecast.Loss{At: model.Known(now.Add(left))},
				Quality: forecast.Quality{InputsAt: model.Known(now)},
			}
			return &reporttest.Draft{At: now, Pairs: []forecast.Pair{f}}
		}, func(r *exportertest.Rig) {
			if page := r.Get("/?group=g").Body.String(); !strings.Contains(page, `<p class="left">`+want+`</p>`) {
				t.Errorf("%d ms: %s", left, regexp.MustCompile(`<p class="left">[^<]*`).FindString(page))
			}
		})
	}
}

// Brokers omit resources that lack the Describe ACL without returning an error.
func TestHiddenResourcesAreListed(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*model.Snapshot)
		want   []string
	}{
		"nothing hidden": {func(*model.Snapshot) {}, []string{`<p class="good">The cluster is reachable.</p>`}},
		"hidden topics":  {func(s *model.Snapshot) { s.TopicsHidden = []string{"payments", "stock"} }, []string{"but some data could not be read", "hidden topics", "payments, stock"}},
		"hidden groups":  {func(s *model.Snapshot) { s.GroupsHidden = []string{"shipping"} }, []string{"but some data could not be read", "hidden groups", "shipping"}},
		"no groups":      {exportertest.NoGroups(0), []string{"but there is nothing to monitor", "0 groups visible"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
					s := exportertest.HealthyCluster(now)
					c.change(s)
					return s
				})
				r.Start()
				synctest.Wait()
				page := html.UnescapeString(r.Get("/").Body.String())
				for _, want := range c.want {
					if !strings.Contains(page, want) {
						t.Errorf("the page lacks %q", want)
					}
				}
			})
		})
	}
}
