package statuspage_test

import (
	"html"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// alertSettingsOf returns the section about the settings of billing, which reads topics with these retentions.
func alertSettingsOf(t *testing.T, alerts exporter.Alerts, overrides string, retentions map[string]time.Duration) (section string) {
	t.Helper()
	alerts.OverridesFile = filepath.Join(t.TempDir(), "overrides.yml")
	if err := os.WriteFile(alerts.OverridesFile, []byte(overrides), 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.VariedCluster)
		r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := &reporttest.Draft{At: now}
			for _, topic := range slices.Sorted(maps.Keys(retentions)) {
				f := pairForecast("billing", topic, 0, now, never)
				f.Log.Lifetime = model.Known(model.MillisOf(retentions[topic]))
				report.Pairs = append(report.Pairs, f)
			}
			return report
		}
		r.Build(exporter.Config{PollInterval: 30 * time.Second, Alerts: alerts}, time.Now)
		r.Start()
		synctest.Wait()
		_, section, _ = strings.Cut(r.Get("/group?name=billing").Body.String(), `<section id="thresholds"`)
		section, _, _ = strings.Cut(section, "</section>")
		links := captures(section, `href="([^"#]*)`)
		if len(links) != 1 || r.Get("/"+links[0]).Code != http.StatusOK {
			t.Errorf("the links %q do not lead to the manual", links)
		}
	})
	return section
}

func TestGroupPageShowsEachSettingWithItsSource(t *testing.T) {
	const day = 24 * time.Hour
	const defaultUsed = "used | 50% | the default of --alerts.used"
	for name, c := range map[string]struct {
		flags      exporter.Alerts
		overrides  string
		retentions map[string]time.Duration
		want       []string
	}{
		"flags": {
			exporter.Alerts{Page: 6 * time.Hour}, "[{group: other, page: 1h}]", map[string]time.Duration{"orders": day},
			[]string{
				"warn | 12h | the default of --alerts.warn | It is set to 1d, but the retention limits it.",
				"page | 4h | --alerts.page | It is set to 6h, but the retention limits it.",
				defaultUsed,
			},
		},
		"several entries and topics": {
			exporter.Alerts{},
			`[{topic: clicks, used: 0.9}, {group: billing, required: true, owner: payments}, {topic: orders, page: 8h},
			  {group: '.*', severity: warning, max_lag: 15m, auto_offset_reset: earliest}]`,
			map[string]time.Duration{"orders": 2 * day, "clicks": 7 * day, "stock": 7 * day},
			[]string{
				"warn | 1d | the default of --alerts.warn",
				"page | 4h on clicks, stock | the default of --alerts.page",
				"page | 8h on orders | entry 3 (topic: orders)",
				"used | 90% on clicks | entry 1 (topic: clicks)",
				"used | 50% on orders, stock | the default of --alerts.used",
				"severity | no limit on clicks | entry 1 (topic: clicks)",
				"severity | no limit on orders, stock | entry 2 (group: billing)",
				"owner | payments | entry 2 (group: billing)",
				"required | true | entry 2 (group: billing)",
				"max_lag | 15m | entry 4 (group: .*)",
				"auto_offset_reset | earliest | entry 4 (group: .*)",
			},
		},
		"warn rises": {
			exporter.Alerts{}, "[{group: billing, warn: 6h}, {group: billing, topic: '.*', page: 2d}]",
			map[string]time.Duration{"orders": 7 * day, "stock": day},
			[]string{
				"warn | 2d on orders | entry 1 (group: billing) | It is set to 6h, and rises to page.",
				"warn | 18h on stock | entry 1 (group: billing) | It is set to 6h and rises to the 2d of page, but the retention limits it.",
				"page | 2d on orders | entry 2 (group: billing, topic: .*)",
				"page | 12h on stock | entry 2 (group: billing, topic: .*) | It is set to 2d, but the retention limits it.",
				defaultUsed,
			},
		},
		"a long pattern and markup": {
			exporter.Alerts{}, "[{group: 'billing|" + strings.Repeat("x", 100) + "', owner: '<b>{{ $labels.topic }}'}]",
			map[string]time.Duration{"orders": 7 * day},
			[]string{
				"warn | 1d | the default of --alerts.warn", "page | 4h | the default of --alerts.page", defaultUsed,
				"owner | <b>orders | entry 1 (group: billing|" + strings.Repeat("x", 32) + "…)",
			},
		},
	} {
		section := alertSettingsOf(t, c.flags, c.overrides, c.retentions)
		var got []string
		for _, row := range regexp.MustCompile(`<th scope="row">.*`).FindAllString(section, -1) {
			cells := strings.NewReplacer("<td>", " | ", "<br>", " | ").Replace(row)
			got = append(got, html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(cells, "")))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the rows are\n%s\nwant\n%s", name, strings.Join(got, "\n"), strings.Join(c.want, "\n"))
		}
	}
}
