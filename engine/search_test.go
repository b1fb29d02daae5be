package engine

import (
	"context"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
)

// recorder is a predictor that needs a number of batches and records its calls.
type recorder struct {
	Predictor
	batches int
	calls   []string
}

func (r *recorder) Observe(*model.Snapshot, predictor.Rules) { r.calls = append(r.calls, "observe") }

func (r *recorder) Lookups(int) []model.TimestampLookup {
	return make([]model.TimestampLookup, min(r.batches, 1))
}

func (r *recorder) Learn([]model.LookupResult) {
	r.batches--
	r.calls = append(r.calls, "learn")
}

func (r *recorder) Report(now model.Instant) *forecast.Report {
	r.calls = append(r.calls, "report")
	return &forecast.Report{At: now}
}

func TestStepReportsHoweverTheSearchEnds(t *testing.T) {
	for name, c := range map[string]struct {
		limit, results, problems int
		cancel                   bool
		want                     string
		wantProblems             int
	}{
		"done":            {limit: Unlimited, results: 1, want: "observe lookup learn lookup learn report"},
		"at the limit":    {limit: 1, results: 1, want: "observe lookup learn report"},
		"context ends":    {limit: 9, results: 1, cancel: true, want: "observe lookup learn report"},
		"no results":      {limit: 9, problems: 1, want: "observe lookup report", wantProblems: 1},
		"partial results": {limit: 9, results: 1, problems: 1, want: "observe lookup learn lookup learn report", wantProblems: 2},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			p := &recorder{batches: 2}
			var now model.Instant
			lookup := func(context.Context, func() model.Instant, []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
				p.calls = append(p.calls, "lookup")
				now++
				if c.cancel {
					cancel()
				}
				return make([]model.LookupResult, c.results), make([]model.Problem, c.problems)
			}
			e := New(Config{Predictor: p, Lookup: lookup, Now: func() model.Instant { return now }})

			result := e.Step(ctx, Input{Snapshot: &model.Snapshot{Reached: true}, Searches: []Search{e.ForecastSearch(c.limit)}})
			report, problems := result.Report, result.Snapshot.Problems
			if got := strings.Join(p.calls, " "); got != c.want || len(problems) != c.wantProblems {
				t.Errorf("got %q and %d problems, want %q and %d", got, len(problems), c.want, c.wantProblems)
			}
			if report.At != now {
				t.Errorf("report at %d, want the time after the lookups, %d", report.At, now)
			}
		})
	}
}

func TestBudget(t *testing.T) {
	for _, c := range []struct {
		polls            int64
		partitions, want int
	}{{0, 0, 16}, {4, 10_000, 16}, {4, 10_001, 32}, {5, 1, 3}, {5, 25_000, 9}} {
		if got := batchesPerPoll(c.polls, c.partitions); got != c.want {
			t.Errorf("batchesPerPoll(%d, %d) = %d, want %d", c.polls, c.partitions, got, c.want)
		}
	}
}
