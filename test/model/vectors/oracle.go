package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// tally is the oracle's own summary of the logs it recorded.
type tally struct {
	logs, steps, checks, edgeChecks int
	edges, rolls                    namedCounts
}

// namedCounts keeps counts in order of first appearance.
type namedCounts struct {
	order  []string
	counts map[string]int
}

func (n *namedCounts) add(name string, count int) {
	if n.counts == nil {
		n.counts = map[string]int{}
	}
	if _, seen := n.counts[name]; !seen {
		n.order = append(n.order, name)
	}
	n.counts[name] += count
}

func (n *namedCounts) String() string {
	var parts []string
	for _, name := range n.order {
		parts = append(parts, name+" "+withCommas(n.counts[name]))
	}
	return strings.Join(parts, ", ")
}

func (t *tally) add(o tally) {
	t.logs += o.logs
	t.steps += o.steps
	t.checks += o.checks
	t.edgeChecks += o.edgeChecks
	for _, name := range o.edges.order {
		t.edges.add(name, o.edges.counts[name])
	}
	for _, name := range o.rolls.order {
		t.rolls.add(name, o.rolls.counts[name])
	}
}

// runOracle records logs of all families into a directory.
func runOracle(ctx context.Context, version, dir string, seed int64, logs, threads int) (tally, error) {
	command := exec.CommandContext(ctx, "test/model/oracle/run.sh", "--out", dir, "--seed", strconv.FormatInt(seed, 10),
		"--total", strconv.Itoa(logs), "--threads", strconv.Itoa(threads))
	command.Env = append(os.Environ(), "KAFKA_VERSION="+version)
	command.Stderr = os.Stderr
	// Interrupt instead of killing, so that the oracle removes its directory in /dev/shm.
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
	command.WaitDelay = 20 * time.Second
	out, err := command.Output()
	if err != nil {
		return tally{}, fmt.Errorf("run the oracle on Kafka %s: %w", version, err)
	}
	return parseTally(version, string(out))
}

// parseTally parses the last three lines of the oracle's output (boundaries, rolls, totals) and checks
// that the expected Kafka version ran.
func parseTally(version, output string) (tally, error) {
	var t tally
	sums := regexp.MustCompile(`(?m)^kafka (\S+), logs (\d+), steps (\d+), checks (\d+), boundary checks (\d+),`).FindStringSubmatch(output)
	if sums == nil {
		return t, fmt.Errorf("read the oracle's output: no totals line in %q", output)
	}
	if sums[1] != version {
		return t, fmt.Errorf("read the oracle's output: Kafka %s ran, not %s", sums[1], version)
	}
	for i, target := range []*int{&t.logs, &t.steps, &t.checks, &t.edgeChecks} {
		var err error
		if *target, err = strconv.Atoi(sums[i+2]); err != nil {
			return t, fmt.Errorf("read the oracle's output: %w", err)
		}
	}
	for line := range strings.SplitSeq(output, "\n") {
		var err error
		if rest, ok := strings.CutPrefix(line, "boundaries: "); ok {
			err = parseCounts(&t.edges, rest)
		} else if rest, ok := strings.CutPrefix(line, "rolls: "); ok {
			err = parseCounts(&t.rolls, rest)
		}
		if err != nil {
			return t, fmt.Errorf("read the oracle's output %q: %w", line, err)
		}
	}
	return t, nil
}

// parseCounts reads "time 715, high watermark 575".
func parseCounts(n *namedCounts, text string) error {
	for item := range strings.SplitSeq(text, ", ") {
		name, number, ok := strings.CutLast(item, " ")
		if !ok {
			return fmt.Errorf("no number in %q", item)
		}
		count, err := strconv.Atoi(number)
		if err != nil {
			return err
		}
		n.add(name, count)
	}
	return nil
}
