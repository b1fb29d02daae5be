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
	"sync"
	"syscall"
	"time"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout); err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// workspace is what the trials of a run share.
type workspace struct {
	temp     string // binaries and data
	kept     string // logs, scrapes and results
	quick    bool   // The clusters are too small for the limits to apply.
	out      io.Writer
	versions func() (versions, error) // builds them on first use
}

// trial is a measurement that fills in its own part of the results, as far as it gets.
type trial struct {
	name    string
	measure func(context.Context, workspace, *results) error
}

func brokerTrials(busy scenario, idle idleScenario, protect protectScenario) []trial {
	keepUp := func(i int) trial {
		return trial{"keep-up " + keepUpScenes[i].name, func(ctx context.Context, w workspace, r *results) error {
			return compareKeepUp(ctx, busy, keepUpScenes[i], w, &r.KeepUp[i])
		}}
	}
	shape := func(i int) trial {
		return trial{"shape " + shapes[i].name, func(ctx context.Context, w workspace, r *results) error {
			s := busy
			if !w.quick {
				s.size = shapes[i].size
			}
			return compareShape(ctx, s, shapes[i].name, w, &r.Shapes[i])
		}}
	}
	return []trial{
		{"kafka " + busy.String(), func(ctx context.Context, w workspace, r *results) error { return compare(ctx, busy, w, &r.Cluster) }},
		keepUp(0), keepUp(1), shape(0), shape(1), shape(2),
		{fmt.Sprint("idle ", idle.groups), func(ctx context.Context, w workspace, r *results) error { return compareIdle(ctx, idle, w, &r.Idle) }},
		{"protect " + protect.String(), func(ctx context.Context, w workspace, r *results) error {
			return compareProtect(ctx, protect, w, &r.Protect)
		}},
	}
}

func trials() []trial {
	return append(brokerTrials(fullScenario(), fullIdleScenario(), fullProtectScenario()), trial{predictorTrial, func(ctx context.Context, _ workspace, r *results) (err error) {
		r.Predictor, err = measurePredictor(ctx)
		return err
	}})
}

func run(ctx context.Context, args []string, out io.Writer) error {
	flags := flag.NewFlagSet("bench", flag.ContinueOnError)
	only := flags.String("only", "", "run only the trials whose name matches this regular expression")
	write := flags.Bool("write", false, "update the figures in the docs, and "+resultsFile)
	list := flags.Bool("list", false, "print the names of the trials")
	quick := flags.Bool("quick", false, "run only small clusters with short intervals, to check the benchmark itself")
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
		chosen = brokerTrials(quickScenario(), quickIdleScenario(), quickProtectScenario())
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
	built := sync.OnceValues(func() (versions, error) { return buildVersions(ctx, temp) })
	return measureAll(ctx, chosen, workspace{temp: temp, kept: cmp.Or(*keep, temp), quick: *quick, out: out, versions: built}, *write)
}

// measureAll runs the trials in order, and prints and saves the figures of each when it ends. With
// write, it also publishes those of a trial that did not fail.
func measureAll(ctx context.Context, chosen []trial, w workspace, write bool) error {
	if err := os.MkdirAll(w.kept, 0o755); err != nil {
		return err
	}
	if write {
		if err := publish(results{}); err != nil { // fail before minutes of measuring
			return err
		}
	}
	var all results
	var failures []error
	for _, t := range chosen {
		var measured results
		start := time.Now()
		err := t.measure(ctx, w, &measured)
		if err == nil && write {
			err = publish(measured)
		}
		if !w.quick {
			err = errors.Join(err, measured.checkLimits())
		}
		all.merge(measured)
		if err := errors.Join(err, all.save(filepath.Join(w.kept, "results.json"))); err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", t.name, err))
			fmt.Fprintf(w.out, "\n%s failed: %v\n", t.name, err)
		}
		for _, s := range measured.sections() {
			fmt.Fprint(w.out, "\n"+s.text)
		}
		fmt.Fprintf(w.out, "%s\n%s took %v\n\n", all.ratios(), t.name, time.Since(start).Round(time.Second))
		if ctx.Err() != nil {
			break
		}
	}
	return errors.Join(failures...)
}
