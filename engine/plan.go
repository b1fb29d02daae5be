package engine

import (
	"errors"
	"fmt"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/remembered"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

// ErrNoPoll means that there is no plan, because no poll has reached a broker yet.
var ErrNoPoll = errors.New("no poll has reached a broker yet")

// GroupPlan returns the plan for a group as of the last poll that reached a broker. Any error but ErrNoPoll means that the
// exporter does not watch the group.
func (r *Result) GroupPlan(group string) (verdict.GroupPlan, error) {
	if r.Report == nil {
		return verdict.GroupPlan{}, ErrNoPoll
	}
	p, err := r.Planner().Plan(group)
	if err != nil {
		return p, fmt.Errorf("no plan for the group %s: %w", human.ShellQuote(human.Escape(group)), err)
	}
	if r.LastPollFailed() {
		p.AddGap(plan.StalePoll)
	}
	return p, nil
}

// LastPollFailed reports whether the last poll reached no broker, or read no offsets.
func (r *Result) LastPollFailed() bool { return !r.Snapshot.Reached || r.Obstacle.IsKnown() }

// Planner returns the planner for r's verdicts. r.Report must not be nil.
func (r *Result) Planner() verdict.Planner {
	in := r.verdictInput()
	in.ForecastRemembered = r.ForecastRemembered
	return verdict.NewPlanner(in, r.Verdicts)
}

// ForecastRemembered returns the forecasts for a group of r.Report.Remembered.
func (r *Result) ForecastRemembered(g *remembered.Group, now model.Instant) []forecast.Pair {
	if r.predictor == nil {
		return nil
	}
	return r.predictor.ForecastRemembered(g, now)
}

// verdictInput returns what r's verdicts are made from.
func (r *Result) verdictInput() verdict.Input {
	raised := make([]string, len(r.Raises))
	for i := range r.Raises {
		raised[i] = r.Raises[i].Topic
	}
	return verdict.Input{
		Snapshot: r.Snapshot, Report: r.Report, Part: r.Part, Settings: r.Settings, Poll: r.Interval, MaxAge: r.MaxAge,
		Changes: plan.Changes{Extensions: r.Protection.Extensions(), Lowered: r.lowered, Raised: raised, EndedRaises: r.endedRaises},
		Traffic: r.Habits.Traffic,
		// These say which groups protect looks after, and what it will do for them.
		Protected: r.Protection.Protects, Cover: r.Protection.CoverOf,
	}
}
