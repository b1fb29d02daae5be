package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"kafka-retention-exporter/test/model/vectors/replay"
)

// shownDifferences is the number of differences printed. All are counted.
const shownDifferences = 3

// result is the comparison with one jar.
type result struct {
	jar         jar
	oracle      tally
	compared    replay.Counts
	differences int
	recording   time.Duration
	replaying   time.Duration
}

// compare records and replays a jar's logs in batches.
func (o options) compare(ctx context.Context, j jar, out io.Writer) (result, error) {
	r := result{jar: j}
	for seed, left := o.seed, j.logs; left > 0; seed, left = seed+1, left-o.batch {
		if err := o.compareBatch(ctx, &r, seed, min(left, o.batch), out); err != nil {
			return r, err
		}
		fmt.Fprintf(out, "kafka %s, seed %d: %s of %s logs, %d differences\n",
			j.version, seed, withCommas(r.compared.Logs), withCommas(j.logs), r.differences)
	}
	return r, nil
}

// compareBatch records one batch into a temporary directory and replays it.
func (o options) compareBatch(ctx context.Context, r *result, seed int64, logs int, out io.Writer) error {
	dir, err := os.MkdirTemp("", "vectors-")
	if err != nil {
		return fmt.Errorf("create the vector directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	start := time.Now()
	recorded, err := runOracle(ctx, r.jar.version, dir, seed, logs, o.threads)
	if err != nil {
		return err
	}
	made := time.Now()
	r.recording += made.Sub(start)
	before := r.compared
	if err := r.replay(dir, out); err != nil {
		return err
	}
	r.replaying += time.Since(made)
	r.oracle.add(recorded)
	if got := r.compared.Logs - before.Logs; got != recorded.logs {
		return fmt.Errorf("compare with Kafka %s, seed %d: %d logs in the files, the oracle recorded %d", r.jar.version, seed, got, recorded.logs)
	}
	if r.differences == 0 && (r.compared.Steps != r.oracle.steps || r.compared.Checks != r.oracle.checks) {
		return fmt.Errorf("compare with Kafka %s, seed %d: replayed %d steps and %d retention checks, the oracle recorded %d and %d",
			r.jar.version, seed, r.compared.Steps, r.compared.Checks, r.oracle.steps, r.oracle.checks)
	}
	return nil
}

func (r *result) replay(dir string, out io.Writer) error {
	files, err := replay.Files(dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		counts, err := replay.File(file, func(difference error) bool {
			if r.differences++; r.differences <= shownDifferences {
				fmt.Fprintf(out, "DIFFERENCE, kafka %s: %v\n", r.jar.version, difference)
			}
			return true
		})
		if err != nil {
			return err
		}
		r.compared.Add(counts)
	}
	return nil
}
