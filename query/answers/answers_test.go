package answers_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

const noon = model.Instant(1_700_000_000_123)

var key = model.PartitionKey{Topic: "orders", Partition: 3}

func pairForecast(group string, loss model.Maybe[model.Instant]) forecast.Pair {
	return forecast.Pair{
		Key: model.PairKey{Group: group, PartitionKey: key}, AtItsRate: forecast.Loss{At: loss},
		Backlog:   forecast.Backlog{Offsets: model.Known(model.Offset(40))},
		IfStopped: logs.Deletion{Rule: model.Known(logs.BySize)},
	}
}

// newCheck returns the result of check for a report, with the verdicts under the default settings.
func newCheck(s *model.Snapshot, report *forecast.Report, found []findings.Finding, within model.Millis) answers.Check {
	c := answers.NewCheckStream(s, report, found, within, true)
	if report == nil {
		return c.Collect()
	}
	return c.WithVerdicts(new(verdict.Judge).Evaluate(verdict.Input{Report: report}), report.Pair, noon).Collect()
}

func TestExitCodeOfACheck(t *testing.T) {
	risk := pairForecast("late", model.Known(noon.Add(1000)))
	safe := pairForecast("healthy", model.Known(model.Forever))
	unknown := forecast.Pair{Key: risk.Key, Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)}}
	for name, c := range map[string]struct {
		report *forecast.Report
		want   int
	}{
		"no broker responded":     {nil, answers.ExitUnsure},
		"nothing at risk":         {reporttest.Draft{At: noon, Pairs: []forecast.Pair{safe}}.Pack(), answers.ExitSafe},
		"one at risk":             {reporttest.Draft{At: noon, Pairs: []forecast.Pair{safe, risk}}.Pack(), answers.ExitRisk},
		"one unknown":             {reporttest.Draft{At: noon, Pairs: []forecast.Pair{safe, unknown}}.Pack(), answers.ExitUnsure},
		"a risk wins over unsure": {reporttest.Draft{At: noon, Pairs: []forecast.Pair{unknown, risk}}.Pack(), answers.ExitRisk},
		"a group that is unknown": {&forecast.Report{At: noon, UnknownGroups: map[string]forecast.Reason{"s": forecast.UnsupportedGroup}}, answers.ExitUnsure},
	} {
		t.Run(name, func(t *testing.T) {
			if got := newCheck(nil, c.report, nil, 60_000).Exit; got != c.want {
				t.Errorf("exit %d, want %d", got, c.want)
			}
		})
	}
}

func TestExitCodeOfAPlan(t *testing.T) {
	full := func(m model.Maybe[model.Instant]) capacity.Need {
		return capacity.Need{Topics: []capacity.TopicNeed{{Topic: "t"}}, Volumes: []capacity.Volume{{Broker: 1, Full: m}}}
	}
	unsure := full(model.Known(model.Forever))
	unsure.Unsure = []string{"t/0"}
	for name, c := range map[string]struct {
		need        capacity.Need
		singleTopic bool
		want        int
	}{
		"room everywhere":         {full(model.Known(model.Forever)), true, answers.ExitSafe},
		"a volume fills up":       {full(model.Known(noon)), false, answers.ExitRisk},
		"a volume is unknown":     {full(model.Maybe[model.Instant]{}), false, answers.ExitUnsure},
		"the topic is unknown":    {unsure, true, answers.ExitUnsure},
		"some topic is unknown":   {unsure, false, answers.ExitSafe},
		"nothing is known at all": {capacity.Need{}, false, answers.ExitUnsure},
	} {
		t.Run(name, func(t *testing.T) {
			if got := answers.NewPlan(c.need, c.singleTopic).Exit; got != c.want {
				t.Errorf("exit %d, want %d", got, c.want)
			}
		})
	}
}

func outcome() whatif.Outcome {
	change, err := advice.ParseChange("retention.ms=1000")
	if err != nil {
		panic(err)
	}
	return whatif.Outcome{
		Topic: "orders", Changes: []advice.Change{change},
		Partitions: []whatif.RetentionCheck{{Key: key, At: noon, Latest: noon.Add(1000), Segments: 2, Start: 10, After: 50, Bytes: 4000, AllReplicas: 12_000, DiskBack: noon.Add(60_000), Rules: []model.Rule{model.RuleSize, model.RuleTime}}},
		Losing:     []whatif.Loss{{Group: "late", Key: key, From: 20, To: 50, Bytes: 3000, UpTo: model.Known(noon)}},
		Safe:       []string{"healthy"},
		Smallest:   whatif.Smallest{RetentionMs: model.Known(model.Millis(7200)), Lag: advice.Lag{Time: 3600, Group: "late"}},
	}
}

// --from depends on the round trip.
func TestJSONRoundTrip(t *testing.T) {
	report := reporttest.Draft{At: noon, Pairs: []forecast.Pair{pairForecast("late", model.Known(noon.Add(1000))), pairForecast("lost", model.Known(noon.Add(-1000)))}}.Pack()
	check := newCheck(nil, report, []findings.Finding{{Topic: "orders", Kind: findings.FutureTimestamp, Evidence: "e", Consequence: "c", Cure: findings.Fixes(topicconfig.Command{Shell: shell.Text("x")})}}, 60_000)
	check.Risks[0].Floor = answers.When{Maybe: model.Known(model.Forever)}
	roundTrip(t, check)
	roundTrip(t, answers.NewWhatIf([]whatif.Outcome{outcome()}, 2, false))
	roundTrip(t, answers.NewPlan(capacity.Need{
		Topics:  []capacity.TopicNeed{{Topic: "t", Partitions: []capacity.PartitionNeed{{Key: key, Rate: 1.5, Now: model.Known(model.Bytes(7)), Rule: model.RuleTime, Most: 9}}}},
		Volumes: []capacity.Volume{{Broker: 1, Dir: "/d", Growth: model.Known[model.Bytes](0), Full: model.Known(noon)}},
	}, true))
}

func roundTrip[T any](t *testing.T, answer T) {
	t.Helper()
	text, err := json.Marshal(answer)
	if err != nil {
		t.Fatal(err)
	}
	var back T
	if err := json.Unmarshal(text, &back); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(answer, back) {
		t.Errorf("read back %+v, was %+v, from %s", back, answer, text)
	}
}

func TestTables(t *testing.T) {
	report := reporttest.Draft{At: noon, Pairs: []forecast.Pair{
		pairForecast("late", model.Known(noon.Add(1000))), {
			Key: model.PairKey{Group: "new", PartitionKey: key}, Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)},
		},
	}}.Pack()
	check := newCheck(nil, report, []findings.Finding{{Topic: "orders", Kind: findings.Uncovered, Evidence: "seen", Consequence: "so", Cure: findings.Fixes(topicconfig.Command{Shell: shell.Text("first")}, topicconfig.Command{Shell: shell.Text("second")})}}, 60_000)
	for name, c := range map[string]struct {
		table func(*strings.Builder) error
		want  []string
	}{
		"check": {func(b *strings.Builder) error { return check.Table(b) }, []string{
			"2023-11-14 22:13:21.123", "late", "orders/3", "at risk", "size", "cannot tell: new orders/3: no commit", "orders: uncovered", "fix: first", "or:  second",
		}},
		"whatif": {func(b *strings.Builder) error {
			return answers.NewWhatIf([]whatif.Outcome{outcome()}, 2, false).Table(b)
		}, []string{
			"orders with retention.ms=1000", "10 -> 50", "size+time", "12000 bytes of disk are freed", "2023-11-14 22:14:20.123", "20 to 49", "Safe: healthy", "2 x the largest lag (3600 ms, late): retention.ms=7200 (about 7s), retention.bytes=unknown",
		}},
		"healthy check": {func(b *strings.Builder) error {
			return newCheck(nil, &forecast.Report{At: noon}, nil, 1).Table(b)
		}, []string{"No group is at risk."}},
		"plan": {func(b *strings.Builder) error {
			return answers.NewPlan(capacity.Need{Volumes: []capacity.Volume{{Broker: 7, Dir: "/d", Growth: model.Known[model.Bytes](0), Full: model.Known(model.Forever)}}}, false).Table(b)
		}, []string{"/d", "never", "unknown"}},
	} {
		t.Run(name, func(t *testing.T) {
			var b strings.Builder
			if err := c.table(&b); err != nil {
				t.Fatal(err)
			}
			for _, want := range c.want {
				if !strings.Contains(b.String(), want) {
					t.Errorf("lacks %q:\n%s", want, b.String())
				}
			}
		})
	}
}
