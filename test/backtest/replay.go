package main

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/report"
	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/backtest/track"
)

// replay plays the one episode that -episode names, and prints its plan and its scores.
func replay(s options) error {
	name, number, _ := strings.Cut(s.episode, "/")
	n, err := strconv.Atoi(number)
	if err != nil {
		return fmt.Errorf("parse -episode %q: %w", s.episode, err)
	}
	for _, f := range sim.Families() {
		if f.Name != name {
			continue
		}
		p := sim.Draw(f, s.Options, n)
		t := sim.Play(p)
		describe(s.out, p, t)
		if s.verbose {
			for i := range t.Polls {
				fmt.Fprintln(s.out, pollLine(p.Start, &t.Polls[i]))
			}
		}
		scores := score.New(s.Seed)
		scores.Add(t)
		result := scores.Result()
		fmt.Fprintf(s.out, "%s%v\n", report.Brief(result), excessErrorOf(t))
		return checkTimeFloors(result)
	}
	return fmt.Errorf("unknown family %q", name)
}

// describe prints the parameters of an episode, and how many offsets were lost and counted.
func describe(w io.Writer, p *sim.Plan, t *track.Track) {
	fmt.Fprintf(w, "%s/%d seed %d: drawn %v, %v, R %v, check %v, poll %v, takes %v, missed %.3f, skew %v\n", p.Family, p.Episode, p.Seed, p.Draws, p.Regime,
		p.Retention.Duration(), p.Check.Duration(), p.Exporter.Poll.Duration(), p.Exporter.Takes.Duration(), p.Exporter.Missed, p.Exporter.Skew.Duration())
	fmt.Fprintf(w, "settings %+v\n", p.Settings)
	fmt.Fprintf(w, "producer every %v, %.5g records a second, %d bytes, noise %.2f; group %.5g a second, commit interval %v, protocol %q, behind %v\n",
		p.Producer.Every.Duration(), p.Producer.PerMs*1000, p.Producer.Record, p.Producer.Noise, p.Reader.PerMs*1000, p.Reader.Gap.Duration(), p.Reader.Protocol, p.Reader.Behind.Duration())
	if onset, ok := p.Onset.Get(); ok {
		fmt.Fprintf(w, "onset %v\n", onset.Sub(p.Start).Duration())
	}
	for _, e := range p.Events {
		fmt.Fprintf(w, "event %d at %v\n", e.Cause, e.At.Sub(p.Start).Duration())
	}
	for _, i := range p.Incidents {
		fmt.Fprintf(w, "incident %+v at %v\n", i, i.At.Sub(p.Start).Duration())
	}
	fmt.Fprintf(w, "lost %d, counted %d\n", t.LostTrue, t.LostSaid)
}

// pollLine formats one poll. Times are in seconds after from.
func pollLine(from model.Instant, p *track.Poll) string {
	at := func(m model.Maybe[model.Instant]) string {
		t, ok := m.Get()
		switch {
		case !ok:
			return "?"
		case t == model.Forever:
			return "inf"
		}
		return fmt.Sprintf("%.1f", float64(t.Sub(from))/1000)
	}
	state, reason := "-", ""
	if s, ok := p.Said.State.Get(); ok {
		state = s.String()
	}
	if r, ok := p.Said.Quality.Reason.Get(); ok {
		reason = " " + r.String()
	}
	rule := "-"
	if r, ok := p.Said.IfStopped.Rule.Get(); ok {
		rule = r.String()
	}
	return fmt.Sprintf("%.1f start %d committed %d end %d size %d | floor %s stopped %s (oracle %s) deleted %s | loss %s [%s %s] (oracle %s) true %s | %s%s %s correct %v, segment %v..%v rate %.4g",
		float64(p.At.Sub(from))/1000, p.Seen.Start, p.Seen.Committed, p.Seen.End, p.Seen.Size,
		at(p.Said.IfStopped.Floor), at(p.Said.Stopped()), at(p.Knowing.Stopped()), at(p.Gone),
		at(p.Said.AtItsRate.At), at(p.Said.AtItsRate.Earliest), at(p.Said.AtItsRate.Latest), at(p.Knowing.AtItsRate.At), at(p.Loss), state, reason, rule, p.States,
		offset(p.Said.IfStopped.SegmentBase), offset(p.Said.IfStopped.SegmentEnd), consumptionRate(p.Said))
}

func offset(m model.Maybe[model.Offset]) string {
	o, ok := m.Get()
	if !ok {
		return "?"
	}
	return fmt.Sprint(o)
}

// consumptionRate returns the forecast's consumption rate in records per second, or 0 if it is unknown.
func consumptionRate(f forecast.Pair) float64 {
	p, _ := f.Pace.Rate.Get()
	return p
}
