package score

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/baseline"
	"kafka-retention-exporter/test/backtest/track"
	"kafka-retention-exporter/verdict"
)

// Player describes an estimator that is scored.
type Player struct {
	Name  string
	Means string // A description of the player for the report.
	Kind  Kind

	Estimates bool // The player gives a loss time.
	Frozen    bool // The player gives the loss time if the group stopped now.
	Promises  bool // The player gives a floor, a lower bound on the deletion time.
}

// Kind is the type of a Player.
type Kind uint8

// Kinds of players.
const (
	Ours Kind = iota + 1
	Oracle
	Baseline
)

// exporterIndex is the exporter's index in Players.
const exporterIndex = 0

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
	loss, earliest, latest instant // The loss time and the bounds of its prediction interval.
	hasInterval            bool    // The player gives prediction intervals, even if this one lacks a bound.
	stopped, floor         instant // The loss time if the group stopped now, and a lower bound on that time.
	page                   bool    // The player's critical alert fires.
	warn                   bool    // An alert of any severity fires. For a baseline, this equals page.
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

// exporter returns the estimator that replays the exporter's recorded forecasts and verdicts. For a poll without a
// recorded verdict, it makes one from the forecast.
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

// oracle returns the estimator that replays the oracle's forecasts. To decide whether the oracle pages, it makes a
// verdict on the exporter's forecast with the oracle's loss times put in.
func oracle(t *track.Track) estimator {
	predict, judge := newForecaster(t), judgeAlone(t.Retention)
	return func(p *track.Poll) prediction {
		f := p.Said
		f.AtItsRate.At, f.IfStopped.At = p.Knowing.AtItsRate.At, p.Knowing.Stopped()
		return predict(p.At, &p.Knowing, judge(p.At, f))
	}
}

// newForecaster returns a function that turns each forecast and its verdict into a prediction.
func newForecaster(t *track.Track) func(model.Instant, *forecast.Pair, judgement) prediction {
	page, warn := newPager(t.Retention, pageWait), newPager(t.Retention, warnWait)
	return func(now model.Instant, f *forecast.Pair, j judgement) prediction {
		return prediction{
			loss: f.AtItsRate.At, earliest: f.AtItsRate.Earliest, latest: f.AtItsRate.Latest, stopped: f.Stopped(), floor: f.IfStopped.Floor,
			page: page.pageAt(now, j), warn: warn.at(now, j.severity != ""),
		}
	}
}

// baselineEstimator returns the estimator of a baseline rule. The rule's one loss time also serves as its deletion
// time and its floor, if the rule claims to give those.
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
