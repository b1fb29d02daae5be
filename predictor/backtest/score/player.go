package score

import (
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/backtest/baseline"
	"kafka-retention-exporter/predictor/backtest/track"
)

// Player describes an estimator that is scored.
type Player struct {
	Name  string
	Means string
	Kind  Kind

	Estimates bool // gives a loss time
	Frozen    bool // gives the loss time if the group stopped now
	Promises  bool // gives a floor
}

// Kind is the type of a Player.
type Kind uint8

// Kinds of players.
const (
	Ours Kind = iota + 1
	Oracle
	Baseline
)

// Players returns the exporter, the oracle and the baselines, in the order that indexes a Sheet.
func Players() []Player {
	players := []Player{
		{Name: "this exporter", Means: "the forecast as served", Kind: Ours, Estimates: true, Frozen: true, Promises: true},
		{Name: "oracle", Means: "also knows the true segments, the times of retention checks and past batch runs, but not the future", Kind: Oracle, Estimates: true, Frozen: true, Promises: true},
	}
	for _, r := range baseline.Rules() {
		players = append(players, Player{
			Name: r.Name, Means: r.Means, Kind: Baseline,
			Estimates: r.Estimates, Frozen: r.Frozen, Promises: r.Promises,
		})
	}
	return players
}

type instant = model.Maybe[model.Instant]

// prediction is a player's output at one poll.
type prediction struct {
	loss, earliest, latest instant // loss time and its prediction interval
	hasInterval            bool
	stopped, floor         instant
	page                   bool
	warn                   bool // warning severity; equal to page for baselines
}

// estimator evaluates a player on successive polls of one episode.
type estimator func(*track.Poll) prediction

// estimators returns a new estimator for each player.
func estimators(t *track.Track) []estimator {
	all := []estimator{exporter(t), oracle(t)}
	terms := baseline.TermsOf(*t)
	for _, r := range baseline.Rules() {
		all = append(all, baselineEstimator(r, r.Start(terms)))
	}
	return all
}

func exporter(t *track.Track) estimator {
	predict, judge := newForecaster(t), judgeAlone(t.Retention)
	return func(p *track.Poll) prediction {
		severity, recorded := p.Severity.Get()
		j := judgement{verdict.Severity(severity), p.Deadline}
		if !recorded {
			j = judge(p.At, p.Said)
		}
		out := predict(p.At, &p.Said, j)
		out.hasInterval = true
		return out
	}
}

// oracle is judged by the exporter's forecast with its own times.
func oracle(t *track.Track) estimator {
	predict, judge := newForecaster(t), judgeAlone(t.Retention)
	return func(p *track.Poll) prediction {
		f := p.Said
		f.Loss, f.Stopped = p.Knowing.Loss, p.Knowing.Stopped
		return predict(p.At, &p.Knowing, judge(p.At, f))
	}
}

// newForecaster returns a function that turns each forecast and its verdict into a prediction.
func newForecaster(t *track.Track) func(model.Instant, *predictor.Forecast, judgement) prediction {
	page, warn := newPager(t.Retention, pageWait), newPager(t.Retention, warnWait)
	return func(now model.Instant, f *predictor.Forecast, j judgement) prediction {
		return prediction{
			loss: f.Loss, earliest: f.Earliest, latest: f.Latest, stopped: f.Stopped, floor: f.Floor,
			page: page.pageAt(now, j), warn: warn.at(now, j.severity != ""),
		}
	}
}

func baselineEstimator(r baseline.Rule, evaluate baseline.Judge) estimator {
	return func(p *track.Poll) prediction {
		answer := evaluate(p.Seen)
		s := prediction{loss: answer.Loss, page: answer.Page, warn: answer.Page}
		// Without lag there is no record whose deletion the rule could forecast.
		if r.Frozen && p.Seen.Next.IsKnown() {
			s.stopped = answer.Loss
		}
		if r.Promises && p.Seen.Next.IsKnown() {
			s.floor = answer.Loss
		}
		return s
	}
}
