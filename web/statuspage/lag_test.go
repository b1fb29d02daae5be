package statuspage_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func withoutTags(html string) string { return regexp.MustCompile(`<[^>]*>`).ReplaceAllString(html, "") }

func TestBehindBy(t *testing.T) {
	const m, unknown = time.Minute, -1
	pairs := func(now model.Instant) (all []forecast.Pair) {
		add := func(group, topic string, age, margin time.Duration, status forecast.Status) {
			f := pairForecast(group, topic, len(all), now, never)
			f.Backlog.Age, f.Backlog.AgeMargin, f.Status = model.MaybeOf(model.MillisOf(age), age != unknown), model.MillisOf(margin), status
			all = append(all, f)
		}
		add("by-polls", "orders", 3*m, 0, forecast.StatusActive)
		add("by-polls", "orders", 8*m, 0, forecast.StatusActive)
		add("by-timestamps", "orders", 130*m, 4*m+time.Second, forecast.StatusActive)
		add("idle", "left", 900*m, 0, forecast.StatusLeft)
		add("idle", "orders", 0, 0, forecast.StatusActive)
		add("idle", "orders", unknown, 0, forecast.StatusNeverCommitted)
		add("just-seen", "orders", m, 9*m, forecast.StatusActive)
		add("partly", "orders", unknown, 0, forecast.StatusActive)
		add("partly", "orders", 20*m, 0, forecast.StatusActive)
		add("undated", "orders", unknown, 0, forecast.StatusActive)
		return all
	}
	withPairs(t, pairs, func(get func(string) string) {
		page := get("?sort=-behind")
		got := groupsOf(page)
		for i, cell := range captures(page, `<td class="c-behind">(.*?)</td>`) {
			got[i] += " " + withoutTags(cell)
		}
		want := []string{"by-timestamps 2h 10m ± 5m", "partly ≥ 20m", "by-polls 8m", "just-seen under 10m", "idle 0s", "undated unknown"}
		if !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	})
}

func TestTopicViewBeginsWithWhatTheTopicKeeps(t *testing.T) {
	report := func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		r := exportertest.SimpleReport(s, now)
		r.Partitions = map[model.PartitionKey]logs.Outlook{{Topic: "orders"}: {Rose: model.Known(now), ByteRate: model.Known(1024.0 / 36)}}
		return r
	}
	withStatusPage(t, report, func(r *exportertest.Rig) {
		summary := func(topic string) string {
			html := captures(r.Get("/?topic="+topic).Body.String(), `(?s)<div id="topic" class="live">(.*?)<div id="next"`)[0]
			return strings.Join(strings.Fields(withoutTags(strings.ReplaceAll(html, "<dd>", ": "))), " ")
		}
		for topic, want := range map[string]string{
			"orders": "Topic orders retention.ms: 1d retention.bytes: 1 GiB per partition cleanup.policy: delete Partitions: 1 " +
				"Size without replicas: 8.79 KiB Written per hour: 100 KiB Age of the oldest record: 1h",
			"ordres": "Topic ordres The exporter has not found this topic, or does not watch it.",
		} {
			if got := summary(topic); got != want {
				t.Errorf("%q, want %q", got, want)
			}
		}
	})
}

func TestAGroupHasItsRatesAndTheTimeToCatchUp(t *testing.T) {
	withStatusPage(t, exportertest.CatchingUp, func(r *exportertest.Rig) {
		got := captures(r.Get("/group?name=billing").Body.String(), `(It reads [^<]*)`)
		if want := "It reads 3 offsets/s. Producers write 1 offsets/s. Catching up takes about 1 hour."; !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
