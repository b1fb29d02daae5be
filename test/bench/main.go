package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout); err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// trial is a measurement that fills in its own part of the results.
type trial struct {
	name    string
	measure func(context.Context, workspace, *results) error
}

func clusterTrial(s scenario) trial {
	return trial{"kafka " + s.String(), func(ctx context.Context, w workspace, r *results) error { return compare(ctx, s, w, &r.Cluster) }}
}

func trials() []trial {
	return []trial{
		clusterTrial(fullScenario()),
		rulesTrial(fullScenario()),
		{predictorTrial, func(ctx context.Context, _ workspace, r *results) (err error) {
			r.Predictor, err = measurePredictor(ctx)
			return err
		}},
	}
}

func run(ctx context.Context, args []string, out io.Writer) error {
	flags := flag.NewFlagSet("bench", flag.ContinueOnError)
	only := flags.String("only", "", "run only the trials whose name matches this regular expression")
	write := flags.Bool("write", false, "update docs/performance.md, README.md and "+resultsFile)
	list := flags.Bool("list", false, "print the names of the trials")
	quick := flags.Bool("quick", false, "run only a small cluster with short intervals, to check the benchmark itself")
	keep := flags.String("keep", "", "save scrapes, logs and results in this `directory`")
	if err := flags.Parse(args); err != nil {
		return err
	}
	pattern, err := regexp.Compile(*only)
	if err != nil {
		return err
	}
	chosen := trials()
	if *quick {
		if *write {
			return errors.New("-quick cannot be combined with -write")
		}
		chosen = []trial{clusterTrial(quickScenario()), rulesTrial(quickScenario())}
	}
	chosen = slices.DeleteFunc(chosen, func(t trial) bool { return !pattern.MatchString(t.name) })
	if *list {
		for _, t := range chosen {
			fmt.Fprintln(out, t.name)
		}
		return nil
	}
	if len(chosen) == 0 {
		fmt.Fprintf(out, "no trial matches %q; see -list\n", *only)
	}
	temp, err := os.MkdirTemp("", "kafka-retention-bench-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	return measureAll(ctx, chosen, workspace{temp: temp, kept: cmp.Or(*keep, temp), out: out}, *write)
}

// measureAll runs the trials in order. With write, it publishes each valid result immediately.
func measureAll(ctx context.Context, chosen []trial, w workspace, write bool) (err error) {
	if err := os.MkdirAll(w.kept, 0o755); err != nil {
		return err
	}
	var all results
	if write {
		if all, err = readResults(); err != nil {
			return err
		}
		if err := all.publish(); err != nil { // fail before minutes of measuring
			return err
		}
	}
	for _, t := range chosen {
		if err = t.measure(ctx, w, &all); err == nil && write {
			err = all.publish()
		}
		if err != nil {
			err = fmt.Errorf("%s: %w", t.name, err)
			break
		}
	}
	for _, s := range all.sections() {
		fmt.Fprint(w.out, "\n"+s.text)
	}
	return errors.Join(err, all.save(filepath.Join(w.kept, "results.json")))
}
