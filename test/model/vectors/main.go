// Command vectors compares the model with Kafka. It runs test/model/oracle to record random operations on
// Kafka's UnifiedLog and replays them on kafkalog.Log. With -mistakes it also runs the mutation test.
//
//	go run ./test/model/vectors -logs 100000 -jar 4.4.0,4.3.1:5000,4.1.2:5000 -mistakes -write model/VECTORS.md
//
// Run it from the repository root. It works in batches that need less than 20 MB of temporary
// space, and exits 1 if a log differs or a mutant is not caught.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	failed, err := run(ctx, os.Args[1:], os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "vectors:", err)
		os.Exit(2)
	}
	if failed {
		os.Exit(1)
	}
}

type options struct {
	jars     []jar
	seed     int64
	batch    int
	threads  int
	mistakes bool
	write    string
}

func parse(arguments []string) (options, error) {
	var o options
	flags := flag.NewFlagSet("vectors", flag.ContinueOnError)
	logs := flags.Int("logs", 2000, "number of logs per Kafka release, unless -jar gives one")
	jars := flags.String("jar", "", "Kafka releases to compare with, as VERSION[:LOGS],...")
	flags.Int64Var(&o.seed, "seed", 1, "seed of the first batch; incremented for each later batch")
	flags.IntVar(&o.batch, "batch", 10_000, "logs on disk at a time")
	flags.IntVar(&o.threads, "threads", 2, "threads of the oracle")
	flags.BoolVar(&o.mistakes, "mistakes", false, "check that the committed vectors catch each mutant of the model")
	flags.StringVar(&o.write, "write", "", "Markdown file in which to update the result tables")
	if err := flags.Parse(arguments); err != nil {
		return o, err
	}
	if flags.NArg() > 0 || o.batch < 1 || o.threads < 1 {
		return o, fmt.Errorf("invalid arguments: %s", strings.Join(arguments, " "))
	}
	var err error
	o.jars, err = parseJars(*jars, *logs)
	return o, err
}

func run(ctx context.Context, arguments []string, out io.Writer) (failed bool, err error) {
	o, err := parse(arguments)
	if err != nil {
		return false, err
	}
	if _, err := os.Stat("model/retention.go"); err != nil {
		return false, fmt.Errorf("find the model; run in the root of the repository: %w", err)
	}
	r := newReport(arguments)
	for _, j := range o.jars {
		result, err := o.compare(ctx, j, out)
		if err != nil {
			return false, err
		}
		r.results = append(r.results, result)
		failed = failed || result.differences > 0
	}
	if o.mistakes {
		if r.outcomes, err = runMutants(ctx); err != nil {
			return false, err
		}
		failed = failed || r.uncaught() > 0
	}
	fmt.Fprint(out, r)
	if o.write != "" {
		err = r.write(o.write)
	}
	return failed, err
}
