package statuspage_test

import (
	"html"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// withStatusPage calls check after one poll of the varied cluster with the given report.
func withStatusPage(t *testing.T, report func(*model.Snapshot, model.Instant) *reporttest.Draft, check func(r *exportertest.Rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.VariedCluster)
		r.Predictor.ReportFunc = report
		r.Predictor.LogsFunc = threeSegments
		r.Start()
		synctest.Wait()
		check(r)
	})
}

// threeSegments returns a log of "orders" that matches the varied report.
func threeSegments(topic string, now model.Instant) []forecast.Log {
	if topic != "orders" {
		return nil
	}
	return []forecast.Log{{
		Key: model.PartitionKey{Topic: "orders"}, Settings: exportertest.DayOrGigabyte(), Sized: true, Laid: true,
		Marks: model.Marks{Start: 10, HighWatermark: 100, End: 100}, Check: 300_000, NextCheck: now + 60_000,
		Segments: []model.Segment{
			{Base: 10, Size: 3000, Largest: now - 3_000_000, HasTimestamp: true},
			{Base: 40, Size: 3000, Largest: now - 2_000_000, HasTimestamp: true},
			{Base: 70, Size: 3000, Largest: now - 1_000_000, HasTimestamp: true},
		},
		Goes: []model.Instant{now + 900_000, now + 3_600_000, model.Forever},
	}}
}

// withInputs adds the inputs that the charts need to the varied report.
func withInputs(s *model.Snapshot, now model.Instant) *reporttest.Draft {
	report := exportertest.VariedReport(s, now)
	for i := range report.Pairs {
		f := &report.Pairs[i]
		if f.Key.Topic != "orders" || !f.Position.IsCommitted() {
			continue
		}
		f.Log = logs.Facts{
			Start: model.Known(model.Offset(10)), End: model.Known(model.Offset(100)), Size: model.Known(model.Bytes(9000)),
			RetentionMs: model.Known(model.Millis(86_400_000)), RetentionBytes: model.Known(model.Bytes(1 << 30)),
			CheckInterval: model.Known(model.Millis(300_000)), ProduceRate: model.Known(0.01), ByteRate: model.Known(1.0),
			Leader: model.Known(model.BrokerID(1)),
		}
		f.Standing.GroupState, f.Backlog.Bytes = "Stable", model.Known(model.Bytes(600<<20))
		f.Pace = forecast.Pace{Rate: model.Known(0.001), RecentRead: model.Known(0.001), RecentWritten: model.Known(0.01)}
		f.IfStopped.SegmentBase, f.IfStopped.SegmentEnd = model.Known(model.Offset(40)), model.Known(model.Offset(70))
	}
	return report
}

// withPairs calls check with a function that fetches a relative URL.
func withPairs(t *testing.T, pairs func(model.Instant) []forecast.Pair, check func(get func(string) string)) {
	t.Helper()
	withStatusPage(t, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
		return &reporttest.Draft{At: now, Pairs: pairs(now)}
	}, func(r *exportertest.Rig) {
		check(func(link string) string { return r.Get("/" + strings.TrimPrefix(link, "./")).Body.String() })
	})
}

const never = time.Duration(-1)

// pairForecast returns a progressing pair with the given time left.
func pairForecast(group, topic string, partition int, now model.Instant, left time.Duration) forecast.Pair {
	f := forecast.Pair{
		Key:       model.PairKey{Group: group, PartitionKey: model.PartitionKey{Topic: topic, Partition: int32(partition)}},
		AtItsRate: forecast.Loss{At: model.Known(model.Forever)}, State: model.Known(forecast.Progressing),
		Quality: forecast.Quality{InputsAt: model.Known(now)}, Position: forecast.Position{ReadAt: model.Known(now)},
	}
	if left != never {
		f.AtItsRate.At = model.Known(now.Add(model.Millis(left.Milliseconds())))
	}
	return f
}

// captures returns the first submatch of each match.
func captures(page, pattern string) (out []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(page, -1) {
		out = append(out, html.UnescapeString(m[1]))
	}
	return out
}

func groupsOf(page string) []string { return captures(page, `"row" class="c-group"><a [^>]*>([^<]*)`) }

func partitionsOf(page string) []string {
	return captures(page, `"row" class="c-partitions" [^>]*><a [^>]*>Partition (\d+)`)
}

// verdictsOf returns the severity and time left of each group and topic in the tables.
func verdictsOf(page string) (out []string) {
	for _, cell := range captures(page, `<td class="c-time"><span class="severity">(.*?)</td>`) {
		out = append(out, strings.TrimSuffix(withoutTags(cell), " left"))
	}
	return out
}

// topCard returns the level and the headline of the first card.
func topCard(page string) string {
	return captures(page, `<section class="card (?:brief )?([^"]*)`)[0] + " " + captures(page, `(?:<p class="left">|: <strong>)([^<]*)`)[0]
}
