package verdict_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

func TestAVerdictIsTheSameAloneAndAmongSimilarGroups(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	together, alone := newCluster(t), make([]*cluster, 60)
	for i := range alone {
		alone[i] = newCluster(t)
	}
	for range 8 {
		together.report.Pairs = nil
		for i, c := range alone {
			c.report.Pairs = []forecast.Pair{caughtUp("orders", 0), caughtUp("orders", 1)}
			c.lag([]model.Maybe[model.Instant]{c.in(hour), c.in(12 * hour), never()}[random.IntN(3)]).Backlog.Used = model.Known([]float64{0.1, 0.6}[random.IntN(2)])
			if random.IntN(4) == 0 {
				c.hide(forecast.Stale)
			}
			for j := range c.report.Pairs {
				c.report.Pairs[j].Key.Group = fmt.Sprintf("group-%02d", i)
			}
			together.report.Pairs = append(together.report.Pairs, c.report.Pairs...)
		}
		together.after(4 * minute)
		for i, c := range alone {
			want := c.after(4 * minute)
			want.From, want.To = 2*i, 2*i+2
			if got := together.last[i]; !reflect.DeepEqual(got, want) {
				t.Fatalf("got  %+v\nwant %+v", got, want)
			}
		}
	}
}

func TestEqualGroupsStoreTheirDecisionAndAlertsOnce(t *testing.T) {
	c := newCluster(t)
	c.hide(forecast.Stale)
	twin := *c.pair()
	twin.Key.Group = "shipping"
	c.snapshot.Groups["shipping"] = c.snapshot.Groups["billing"]
	c.report.Pairs = []forecast.Pair{*c.pair(), twin}
	c.after(0)
	if a, b := c.last[0], c.last[1]; a.Decision != b.Decision || &a.Alerts[0] != &b.Alerts[0] {
		t.Errorf("%+v and %+v are stored apart", a, b)
	}
}

func TestSavedVerdictsMayComeInAnyOrder(t *testing.T) {
	c := newCluster(t)
	pair := *c.lag(c.in(hour))
	c.report.Pairs = nil
	for _, pair.Key.Group = range []string{"a", "b", "c"} {
		c.report.Pairs = append(c.report.Pairs, pair)
	}
	c.expect(0, critical)
	saved := verdict.Save(c.last, wording.ToSave)
	slices.Reverse(saved)
	c.last, c.report.Pairs = c.judge.Restore(saved), nil
	c.after(minute)
	if len(c.last) != 3 || slices.ContainsFunc(c.last, func(v verdict.Verdict) bool { return v.Severity != critical }) {
		t.Errorf("within the grace the verdicts are %+v, want three pages", c.last)
	}
}

func TestDeadlinesIgnoreTheLossesOfOtherGroups(t *testing.T) {
	c := newCluster(t)
	record := c.skip(c.pair(), 0, hour)
	v := c.after(0)
	for group, want := range map[string]verdict.Risk{"billing": verdict.Skipped, "shipping": verdict.NoRisk} {
		record.Group = group
		v.Risk = want
		if got := v.Deadlines(c.report.Pack(), *c.pair())[0]; len(got) != 1 || got[0].Risk != want {
			t.Errorf("with a loss of %s: %+v, want the risk %q", group, got, want)
		}
	}
}

func TestEachPartitionKeepsItsOwnDeadlines(t *testing.T) {
	c := newCluster(t)
	later := *c.lag(c.in(2 * hour))
	sooner := *c.lag(c.in(hour))
	v := c.after(0)
	got := v.Deadlines(c.report.Pack(), sooner, later)
	if got[0][0].At != c.in(hour) || got[1][0].At != c.in(2*hour) {
		t.Errorf("the deadlines are %+v, want them in one and in two hours", got)
	}
}
