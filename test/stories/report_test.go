package stories

import (
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/report"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/player"
)

func reportOn(t *testing.T, v *view.View, period model.Millis) *report.Report {
	t.Helper()
	r, err := report.New(v, selector.Selector{}, period.Duration())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAnIncidentFromBeforeThePeriodHasItsWholeLoss(t *testing.T) {
	tier.Run(t)
	s := player.New()
	_, err := s.Play(`topic orders retention.ms=2h segment.ms=10m
topic refunds retention.ms=2h segment.ms=10m
group billing orders
group billing refunds

10m stop billing
3h read billing/orders 100
6h end
`)
	if err != nil {
		t.Fatal(err)
	}
	var lost int64
	for _, loss := range s.View().Losses("billing", "") {
		lost += loss.Lost
	}
	for _, period := range []model.Millis{sim.Hour, sim.Day} {
		r := reportOn(t, s.View(), period)
		if len(r.Incidents) != 1 || r.Incidents[0].Deleted != lost || len(s.View().Losses("billing", "orders")) == 0 {
			t.Errorf("want one incident with %d deleted records in:\n%s", lost, r.Markdown())
		}
	}
}

func TestAClockThatWasAheadLeavesNoFigureInTheReport(t *testing.T) {
	tier.Run(t)
	s := player.New()
	clock := func() model.Instant {
		if since := s.Elapsed() - 2*sim.Hour; 0 <= since && since < 35*sim.Second {
			return s.Now.Add(4 * sim.Day)
		}
		return s.Now
	}
	collector := &sim.Collector{Cluster: s.Cluster, Now: clock}
	wrong := collector.NewEngine()
	s.Exporter.Polled = append(s.Exporter.Polled, func(*engine.Result) {
		wrong.Step(t.Context(), engine.Input{Snapshot: collector.Poll(sim.Gaps{}), Settings: s.Exporter.Settings})
	})
	_, err := s.Play(`topic orders retention.ms=3d segment.ms=1h
group steady orders
group slow orders
group stopped orders

10m read slow 0.5
20m stop stopped
3h end
`)
	if err != nil {
		t.Fatal(err)
	}
	state := view.NewState(0).With(wrong.Last())
	r := reportOn(t, new(view.Cache).At(state, view.Freshness{Now: s.Now, MaxAge: engine.MaxAge(s.Poll)}), 7*sim.Day)
	t.Log(r.Markdown())
	for _, g := range r.Groups {
		if model.Millis(g.LargestLagMs) > 3*sim.Hour || g.LargestLagAt.Or(0) > s.Now || g.BehindSince.Or(0) > s.Now {
			t.Errorf("%s has a lag from the wrong clock", g.Group)
		}
	}
	for _, in := range r.Incidents {
		if in.Began.Or(0) > s.Now || in.Ended.Or(model.Forever) > s.Now {
			t.Errorf("the incident of %s has not ended", in.Group)
		}
	}
	if len(r.Groups) != 3 || len(r.Alerts) > 0 || !strings.Contains(r.Notes[0], "for 2h 5") {
		t.Error("want three groups without an alert, which were watched for nearly three hours")
	}
}
