package main

import (
	"errors"
	"fmt"
	"iter"
	"os"
	"runtime"
	"strings"
	"time"

	"kafka-retention-exporter/test/backtest/report"
	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/backtest/track"
)

// workers is the number of episodes simulated concurrently.
const workers = 2

// pendingTrack delivers the track of one episode when its simulation has finished.
type pendingTrack chan *track.Track

// scoreAll plays and scores every episode of the families, and also returns the worst episodes.
// Episodes are scored in a fixed order, so the result depends on the seed alone.
func scoreAll(s options, families []sim.Family) (score.Result, []excessError) {
	runtime.GOMAXPROCS(workers)
	began := time.Now()
	queue := make(chan pendingTrack, workers)
	go func() {
		defer close(queue)
		slots := make(chan struct{}, workers)
		for _, f := range families {
			for p := range plans(s, f) {
				out := make(pendingTrack, 1)
				slots <- struct{}{}
				queue <- out
				go func() {
					out <- sim.Play(p)
					<-slots
				}()
			}
		}
	}()
	scores := score.New(s.Seed)
	var outliers []excessError
	done, family := 0, ""
	for out := range queue {
		t := <-out
		scores.Add(t)
		outliers = worst(append(outliers, excessErrorOf(t)))
		done++
		if t.Family != family {
			family = t.Family
			fmt.Fprintf(s.log, "%v: %d episodes, now %s\n", time.Since(began).Round(time.Second), done, family)
		}
	}
	return scores.Result(), outliers
}

// playAll scores the families, prints a summary and writes the report.
func playAll(s options, families []sim.Family) error {
	began := time.Now()
	result, outliers := scoreAll(s, families)
	fmt.Fprint(s.out, report.Brief(result))
	for _, g := range outliers {
		fmt.Fprintln(s.out, g)
	}
	if err := writeReport(s, result); err != nil {
		return err
	}
	fmt.Fprintf(s.log, "%d episodes in %v\n", result.Episodes, time.Since(began).Round(time.Second))
	return errors.Join(checkTimeFloors(result), checkFalseAlarms(s, result))
}

// The run whose figures are published may have a quarter more false alarms than it had with release 0.10.0.
const (
	publishedSeed, publishedEpisodes = 20261225, 50
	releasedFalseAlarms              = 3.8 // per 1000 healthy partition-days
	maxFalseAlarms                   = 1.25 * releasedFalseAlarms
)

// checkFalseAlarms returns an error if the published run has too many. Other episodes cannot be compared with the release's.
func checkFalseAlarms(s options, result score.Result) error {
	hasAllFamilies := s.families == "." && !s.floors
	isPublishedRun := hasAllFamilies && s.Short && s.traces == "" && s.Seed == publishedSeed && s.episodes == publishedEpisodes
	if !isPublishedRun {
		return nil
	}
	if rate := result.Tuned.All.Pages[0].FalseAlarms.Value; rate > maxFalseAlarms {
		return fmt.Errorf("%.1f false alarms in 1000 healthy partition-days, where release 0.10.0 had %.1f", rate, releasedFalseAlarms)
	}
	return nil
}

// plans yields s.episodes plans of a family. With -floors, it passes over the plans that have retention.bytes.
func plans(s options, f sim.Family) iter.Seq[*sim.Plan] {
	return func(yield func(*sim.Plan) bool) {
		left, skipped := s.episodes, 0
		// Some families never draw time retention, so the search ends after 100 skipped plans in a row.
		for i := 0; left > 0 && skipped < 100; i++ {
			p := sim.Draw(f, s.Options, i)
			if s.floors && p.Rule != track.ByTime {
				skipped++
				continue
			}
			left, skipped = left-1, 0
			if !yield(p) {
				return
			}
		}
	}
}

// checkTimeFloors returns an error if a floor under time retention was later than the true deletion, and no
// unpredictable event excuses that.
func checkTimeFloors(result score.Result) error {
	var late []string
	for _, half := range []*score.Half{&result.Held, &result.Tuned} {
		for _, f := range half.ByRule[track.ByTime].Floors {
			for _, b := range f.Breaks {
				late = append(late, fmt.Sprintf("\n%s/%d of seed %d, by %.5f of the retention", b.Family, b.Episode, b.Seed, b.By))
			}
		}
	}
	if len(late) == 0 {
		return nil
	}
	return fmt.Errorf("late floors under time retention: %s", strings.Join(late, ""))
}

// writeReport writes the full tables to the -report file, if one is set.
func writeReport(s options, result score.Result) error {
	if s.report == "" {
		return nil
	}
	run := report.Run{Command: "go run ./test/backtest " + strings.Join(os.Args[1:], " "), Seed: s.Seed}
	if s.floors {
		return report.WriteFloors(s.report, result, run)
	}
	return report.Write(s.report, result, run)
}
