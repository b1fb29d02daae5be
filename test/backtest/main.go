// Command backtest simulates episodes of every scenario family, runs the predictor on them and
// scores its forecasts. test/backtest/README.md describes the method and the commands.
package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime/pprof"

	"kafka-retention-exporter/test/backtest/sim"
)

// options holds the command's flags and its two outputs.
type options struct {
	sim.Options
	episodes int
	families string
	episode  string
	verbose  bool
	traces   string
	profile  string
	report   string
	floors   bool
	out, log io.Writer
}

func main() {
	s := options{out: os.Stdout, log: os.Stderr}
	flag.Int64Var(&s.Seed, "seed", 1, "random seed; the same seed gives the same episodes")
	flag.IntVar(&s.episodes, "episodes", 0, "episodes per family (default 30, or 6 with -short)")
	flag.BoolVar(&s.Short, "short", false, "simulate two retentions instead of three, with fewer polls")
	flag.StringVar(&s.families, "families", ".", "regular expression of the families to run")
	flag.StringVar(&s.episode, "episode", "", "replay one episode, as family/number")
	flag.BoolVar(&s.verbose, "v", false, "with -episode: print every poll")
	flag.StringVar(&s.traces, "traces", "", "folder of CSV traffic traces (timestamp,value) to mix with the generated traffic")
	flag.StringVar(&s.report, "report", "", "write the full tables to this Markdown file")
	flag.BoolVar(&s.floors, "floors", false, "run only episodes with time retention, and add their floor results to an existing -report file")
	flag.StringVar(&s.profile, "cpuprofile", "", "write a CPU profile to this file")
	flag.Parse()
	if s.episodes <= 0 {
		s.episodes = 30
		if s.Short {
			s.episodes = 6
		}
	}
	if err := run(s); err != nil {
		fmt.Fprintln(os.Stderr, "backtest:", err)
		os.Exit(1)
	}
}

func run(s options) error {
	if s.profile != "" {
		file, err := os.Create(s.profile)
		if err != nil {
			return fmt.Errorf("create profile: %w", err)
		}
		if err := pprof.StartCPUProfile(file); err != nil {
			return fmt.Errorf("start profile: %w", err)
		}
		defer pprof.StopCPUProfile()
	}
	if s.traces != "" {
		var err error
		if s.Traces, err = sim.Traces(s.traces); err != nil {
			return err
		}
	}
	if s.episode != "" {
		return replay(s)
	}
	pattern, err := regexp.Compile(s.families)
	if err != nil {
		return fmt.Errorf("parse -families: %w", err)
	}
	var chosen []sim.Family
	for _, f := range sim.Families() {
		if pattern.MatchString(f.Name) {
			chosen = append(chosen, f)
		}
	}
	return playAll(s, chosen)
}
