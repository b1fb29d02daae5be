package endtoend

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/wait"
)

// Page is one scrape. Keys are series without the kafka_retention_ prefix and with sorted labels:
//
//	page[`up`], page[`topic_retention_seconds{topic="orders"}`]
type Page map[string]float64

// FullDetail is the flag with which the exporter serves series by partition, such as those of Of and OfPartition.
const FullDetail = "--metrics.detail=full"

// Patience is the usual timeout for Await. Only a hung exporter should reach it.
const Patience = time.Minute

// Keep is how long the exporter serves a value it cannot refresh, at a poll interval of one second.
const Keep = 10 * time.Second

// Commonly used metric names (for Of) and series.
const (
	FloorMetric   = "group_stopped_loss_floor_timestamp_seconds"
	StoppedMetric = "group_stopped_loss_timestamp_seconds"
	LossMetric    = "group_loss_timestamp_seconds"
	StaleSeries   = `forecasts_unknown{reason="stale"}`
)

// Scrape reads /metrics and checks the invariants. It returns nil if the request fails.
func (p *Program) Scrape() Page {
	body, ok := p.Get("/metrics")
	if !ok {
		return nil
	}
	if err := p.check.Check(bytes.NewReader(body)); err != nil {
		p.t.Errorf("scraped page: %v", err)
	}
	page := Page{}
	for line := range strings.Lines(string(body)) {
		series, value, found := strings.CutLast(strings.TrimSpace(line), " ")
		name, ours := strings.CutPrefix(series, "kafka_retention_")
		if number, err := strconv.ParseFloat(value, 64); found && ours && err == nil {
			page[name] = number
		}
	}
	return page
}

// Await scrapes until a page satisfies expected, and returns it. On timeout it fails the test with
// the last page.
func (p *Program) Await(t testing.TB, what string, timeout time.Duration, expected func(Page) bool) Page {
	t.Helper()
	var page Page
	isExpected := func() bool {
		page = p.Scrape()
		return page != nil && expected(page)
	}
	if !wait.Holds(timeout, isExpected) {
		t.Fatalf("timed out waiting for %s after %v; last scrape:\n%s", what, timeout, page)
	}
	return page
}

// AwaitPolls waits until n more polls have completed.
func (p *Program) AwaitPolls(t testing.TB, n float64) Page {
	t.Helper()
	before := p.Scrape()["polls_total"]
	return p.Await(t, fmt.Sprintf("%g more polls", n), Patience, func(page Page) bool { return page["polls_total"] >= before+n })
}

// Has reports whether all the series are present.
func (p Page) Has(series ...string) bool {
	return !slices.ContainsFunc(series, func(s string) bool { _, there := p[s]; return !there })
}

// Any reports whether any of the series is present.
func (p Page) Any(series ...string) bool {
	return slices.ContainsFunc(series, func(s string) bool { _, there := p[s]; return there })
}

// Lost returns the sum of group_lost_records_total.
func (p Page) Lost() (sum float64) {
	for series, v := range p {
		if strings.HasPrefix(series, "group_lost_records_total{") {
			sum += v
		}
	}
	return sum
}

// Mentioning returns the series that contain text, sorted.
func (p Page) Mentioning(text string) (series []string) {
	for s := range p {
		if strings.Contains(s, text) {
			series = append(series, s)
		}
	}
	slices.Sort(series)
	return series
}

// String lists the series in order, without histogram buckets and request counters.
func (p Page) String() string {
	var b strings.Builder
	for _, s := range slices.Sorted(maps.Keys(p)) {
		if !strings.Contains(s, "_bucket{") && !strings.HasPrefix(s, "kafka_requests_total") {
			fmt.Fprintf(&b, "%s %s\n", s, strconv.FormatFloat(p[s], 'f', -1, 64))
		}
	}
	return b.String()
}

// Of returns the key of a pair's series, such as Of("group_lag_records", "readers", "orders", 0).
func Of(metric, group, topic string, partition int) string {
	return fmt.Sprintf(`%s{consumergroup=%q,partition="%d",topic=%q}`, metric, group, partition, topic)
}

// OfPartition returns the key of a partition's series.
func OfPartition(metric, topic string, partition int) string {
	return fmt.Sprintf(`%s{partition="%d",topic=%q}`, metric, partition, topic)
}

// ForecastSeries returns the keys of a pair's forecast series.
func ForecastSeries(group, topic string, partition int) []string {
	var all []string
	for _, metric := range []string{
		"group_loss_timestamp_seconds", "group_loss_earliest_timestamp_seconds", "group_loss_latest_timestamp_seconds",
		"group_stopped_loss_timestamp_seconds", "group_stopped_loss_floor_timestamp_seconds", "group_time_to_loss_seconds",
		"group_retention_used_ratio", "group_next_record_timestamp_seconds",
	} {
		all = append(all, Of(metric, group, topic, partition))
	}
	return all
}

// LogSeries returns the keys of a pair's series that need fresh log offsets.
func LogSeries(group, topic string, partition int) []string {
	return append(ForecastSeries(group, topic, partition), Of("group_lag_records", group, topic, partition),
		OfPartition("partition_log_start_offset", topic, partition), OfPartition("partition_end_offset", topic, partition))
}
