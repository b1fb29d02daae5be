package random

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/prometheus/common/expfmt"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
)

// TestCalmTwins requires that the sums of calm groups change no verdict, total or metric. One twin's reports have no such sums.
func TestCalmTwins(t *testing.T) {
	judgeSeeds(t, quarterOf(200, 2, 68, 70, 122), func(seed uint64) judgement {
		text := newCalmScript(seed).text()
		calmPolls, err := compareWithoutCalm(text)
		if calmPolls == 0 {
			return judgement{"", text, err}
		}
		return judgement{"calm groups", text, err}
	})
}

func TestACalmGroupWarnsOfTheExpiryOnAllItsPartitions(t *testing.T) {
	tier.Run(t)
	const story = "offsets.retention 6h\ntopic orders partitions=4\ngroup a orders assign lazy\n1h topic orders rate=0\n5h end\n"
	results, err := resultsOf(story, nil)
	if err != nil {
		t.Fatal(err)
	}
	last := results[len(results)-1]
	if v := last.Verdicts[0]; v.Risk != verdict.OffsetsExpire || !hasCalmGroup(last.Report) {
		t.Errorf("the story ends with the risk %q, and calm is %t", v.Risk, hasCalmGroup(last.Report))
	}
	if _, err := compareWithoutCalm(story); err != nil {
		t.Error(err)
	}
}

// newCalmScript draws groups on uneven partitions, which keep up between short failures.
func newCalmScript(seed uint64) *script {
	s := new(newScript(seed))
	s.end = 10 * sim.Hour
	partitions := 2 + s.random.IntN(5)
	s.describe("offsets.retention %s", s.oneOf("7d", "30h", "6h"))
	s.describe("topic orders partitions=%d rate=%.3f segment.ms=10m %s", partitions, s.logBetween(0.01, 5),
		s.oneOf("retention.ms=1h", "retention.ms=2d", "retention.ms=2d delay=10m", "retention.ms=1d retention.bytes=20MiB segment.bytes=1MiB"))
	s.describe("hot orders %d %.2f", s.random.IntN(partitions), s.between(0.1, 3))
	s.describe("overrides %s", s.oneOf("[{group: a, owner: team}]", "[{group: b, required: true}]", "[{group: a, max_lag: 5m}]", "[{group: b, used: 0.001}]"))
	for _, group := range []string{"a", "b", "c"} {
		s.describe("group %s orders %s", group, s.oneOf("", "latest", "assign", "assign lazy", "kip848"))
		s.add(0, "commit %s %s", group, s.oneOf("10s", "20s", "50s"))
		failsAt := s.moment(sim.Hour, 6*sim.Hour)
		s.add(failsAt, s.oneOf("stop %s", "read %s 0", "pause %s 1", "replay %s", "delete %s"), group)
		s.add(failsAt+s.duration(5*sim.Minute, 3*sim.Hour), "read %s 100", group)
	}
	s.add(s.moment(sim.Hour, s.end), "%s", s.oneOf("exporter restart", "failover orders", "purge orders"))
	if s.oneIn(3) {
		s.add(sim.Hour/2, "topic orders rate=0")
	}
	return s
}

// withoutCalm is a predictor whose reports sum up no group.
type withoutCalm struct{ engine.Predictor }

func (p withoutCalm) Report(now model.Instant) *forecast.Report {
	return p.Predictor.Report(now).Map(func(f *forecast.Pair) *forecast.Pair { return f })
}

// compareWithoutCalm plays a story twice. calmPolls counts the polls in which some group was calm.
func compareWithoutCalm(text string) (calmPolls int, err error) {
	summed, summedErr := resultsOf(text, nil)
	whole, wholeErr := resultsOf(text, func(p engine.Predictor) engine.Predictor { return withoutCalm{p} })
	if err := errors.Join(summedErr, wholeErr); err != nil || len(summed) != len(whole) {
		return 0, cmp.Or(err, fmt.Errorf("the twins have %d and %d polls", len(summed), len(whole)))
	}
	for i, got := range summed {
		want := whole[i]
		switch {
		case !reflect.DeepEqual(got.Verdicts, want.Verdicts):
			return 0, fmt.Errorf("poll %d has the verdicts\n%+v\nwant\n%+v", i, got.Verdicts, want.Verdicts)
		case !reflect.DeepEqual(got.Totals, want.Totals):
			return 0, fmt.Errorf("poll %d has the totals\n%+v\nwant\n%+v", i, got.Totals, want.Totals)
		case !hasCalmGroup(got.Report):
			continue
		}
		const pollsPerScrape = 7 // A scrape takes longer than many polls.
		if calmPolls++; calmPolls%pollsPerScrape != 1 {
			continue
		}
		if got, want := summaryOf(got), summaryOf(want); got != want || got == "" {
			return 0, fmt.Errorf("poll %d has the metrics\n%s\nwant\n%s", i, got, want)
		}
	}
	return calmPolls, nil
}

func resultsOf(text string, wrap func(engine.Predictor) engine.Predictor) (results []*engine.Result, err error) {
	s := player.New()
	s.Exporter.AlertsUnchecked, s.Exporter.Wrap = true, wrap // The other tests of these stories check the alerts.
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		if r.Report != nil {
			results = append(results, r)
		}
	})
	_, err = s.Play(text)
	return results, err
}

func hasCalmGroup(report *forecast.Report) bool {
	for reader := range report.Readers() {
		if report.Calm(reader.From, reader.To) != nil {
			return true
		}
	}
	return false
}

// summaryOf returns the default metrics of a result, or "" if they cannot be encoded.
func summaryOf(r *engine.Result) string {
	encoder, err := metrics.NewEncoder(metrics.Options{ByTopic: true, Detail: metrics.Summary}, metrics.NewPollDuration(), nil)
	current := new(view.Cache).At(view.NewState(0).With(r), view.Freshness{Now: r.Report.At, MaxAge: r.MaxAge})
	var page strings.Builder
	if err != nil || encoder.Encode(&page, current, expfmt.NewFormat(expfmt.TypeTextPlain)) != nil {
		return ""
	}
	return page.String()
}
