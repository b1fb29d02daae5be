package statuspage_test

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// withTeams has three groups, each with its own topic, owner, severity, state and loss record.
func withTeams(t *testing.T, check func(get func(string) string)) {
	path := filepath.Join(t.TempDir(), "overrides.yml")
	if err := os.WriteFile(path, []byte("[{group: '.*', owner: 'team-{{ $labels.consumergroup }}'}]"), 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Build(exporter.Config{PollInterval: 30 * time.Second, Alerts: exporter.Alerts{OverridesFile: path}}, time.Now)
		r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := &reporttest.Draft{At: now, Pairs: []forecast.Pair{
				pairForecast("ads", "clicks", 0, now, never),
				pairForecast("bank", "loans", 0, now, time.Hour),
				pairForecast("shop", "orders", 0, now, 12*time.Hour),
			}}
			report.Pairs[0].State = model.Known(forecast.CaughtUp)
			report.Pairs[1].State = model.Known(forecast.Stalled)
			for _, f := range report.Pairs {
				report.Losses = append(report.Losses, losses.Record{Group: f.Key.Group, Topic: f.Key.Topic, At: now, Updated: now})
			}
			return report
		}
		r.Start()
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		check(func(link string) string { return r.Get("/" + strings.TrimPrefix(link, "./")).Body.String() })
	})
}

func sortedGroupsOf(page string) string {
	return strings.Join(slices.Sorted(slices.Values(groupsOf(page))), " ")
}

func TestARepeatedFilterMatchesAnyOfItsValues(t *testing.T) {
	withTeams(t, func(get func(string) string) {
		for _, params := range []string{
			"owner=team-ads&owner=team-bank", "group=bank&group=&group=ads&group=bank", "topic=clicks&topic=loans", "q=ads+cli&q=LOAN",
			"severity=none&severity=critical", "state=caught_up&state=stalled", "risk=safe&risk=now",
		} {
			if got := sortedGroupsOf(get("?" + params)); got != "ads bank" {
				t.Errorf("%s lists %q", params, got)
			}
		}
		if got := sortedGroupsOf(get("?cause=x&cause=stalled")); got != "bank" {
			t.Errorf("a second cause lists %q", got)
		}
		for _, params := range []string{"owner=team-ads&owner=team-bank", "group=bank&group=&group=ads", "topic=clicks&topic=loans"} {
			if got := captures(get("api/v1/losses?"+params), `"consumergroup":"(\w+)"`); !slices.Equal(got, []string{"ads", "bank"}) {
				t.Errorf("%s has the losses of %q", params, got)
			}
		}
	})
}

func TestLinksAndTheFormKeepAllValues(t *testing.T) {
	withTeams(t, func(get func(string) string) {
		page := get("?owner=team-bank&owner=team-ads&severity=none&severity=critical")
		form := url.Values{"owner": captures(page, `<option value="(team-\w+)" selected`)}
		for _, input := range captures(page, `<input type="hidden" name="(\w+" value="[^"]*)`) {
			name, value, _ := strings.Cut(input, `" value="`)
			form.Add(name, value)
		}
		if got, want := form.Encode(), "owner=team-bank&owner=team-ads&severity=none&severity=critical"; got != want {
			t.Errorf("the form sends %s, want %s", got, want)
		}
		links := append(captures(page, `href="(\./\?[^"]*sort=[^"]*)"`), toggles(page)...)
		if len(links) < 4 {
			t.Fatalf("too few links: %q", links)
		}
		for _, link := range links {
			if got := sortedGroupsOf(get(link)); got != "ads bank" {
				t.Errorf("%s lists %q", link, got)
			}
		}
		var withoutChip []string
		for _, link := range captures(page, `class="chip" href="([^"]*)"`) {
			withoutChip = append(withoutChip, sortedGroupsOf(get(link)))
		}
		if want := []string{"bank", "bank", "ads"}; !slices.Equal(withoutChip, want) {
			t.Errorf("removing each chip lists %q, want %q", withoutChip, want)
		}
	})
}

func TestSomeCalmGroupsGiveNoAllClearForTheCluster(t *testing.T) {
	withTeams(t, func(get func(string) string) {
		if strings.Contains(get("?group=ads&group=other"), `aria-label="Verdict"`) {
			t.Error("the page has a headline, although it leaves out groups with alerts")
		}
	})
}

func TestChipsAreLimitedButTheFormIsWhole(t *testing.T) {
	withTeams(t, func(get func(string) string) {
		params := url.Values{}
		for i := range 500 {
			params.Add("group", fmt.Sprint("g", i))
		}
		page := get("?" + params.Encode())
		chips, inputs := strings.Count(page, `class="chip"`), strings.Count(page, `type="hidden" name="group"`)
		if chips != 21 || inputs != 500 || !strings.Contains(page, "Group and 480 more") {
			t.Errorf("%d chips and %d hidden inputs", chips, inputs)
		}
	})
}
