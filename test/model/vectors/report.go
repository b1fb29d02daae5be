package main

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"kafka-retention-exporter/test/docs"
	"kafka-retention-exporter/test/model/vectors/mistakes"
)

// report holds the results of one run. Its tables go between the markers "logs" and "mistakes" of a
// Markdown file.
type report struct {
	origin   string
	results  []result
	outcomes []mistakes.Outcome
}

func newReport(arguments []string) *report {
	return &report{origin: fmt.Sprintf("Measured on %s with %s on %s/%s, %d cores:\n\n    go run ./test/model/vectors %s\n\n",
		time.Now().UTC().Format(time.DateOnly), runtime.Version(), runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), strings.Join(arguments, " "))}
}

func (r *report) String() string { return r.logs() + "\n" + r.mistakes() }

// logs renders the comparison results and the coverage of the random schedules.
func (r *report) logs() string {
	if len(r.results) == 0 {
		return ""
	}
	head := []string{"jar", "logs", "steps", "retention checks", "at a boundary", "differences", "seconds to record", "seconds to replay"}
	var rows, coverage [][]string
	for _, x := range r.results {
		rows = append(rows, []string{
			"kafka-storage " + x.jar.version, withCommas(x.compared.Logs), withCommas(x.compared.Steps), withCommas(x.compared.Checks),
			withCommas(x.oracle.edgeChecks), withCommas(x.differences), seconds(x.recording), seconds(x.replaying),
		})
		coverage = append(coverage, []string{x.jar.version, x.oracle.edges.String(), x.oracle.rolls.String()})
	}
	return r.origin + docs.Table(head, rows) + "\n" + docs.Table([]string{"jar", "boundaries hit, by rule", "rolls by cause"}, coverage)
}

// mistakes renders the number of mutants per rule and names those that were not caught.
func (r *report) mistakes() string {
	if len(r.outcomes) == 0 {
		return ""
	}
	var total namedCounts
	uncaught := map[string][]string{}
	for _, o := range r.outcomes {
		total.add(o.Rule, 1)
		if !o.Caught() {
			uncaught[o.Rule] = append(uncaught[o.Rule], o.Name)
		}
	}
	var rows [][]string
	for _, rule := range total.order {
		rows = append(rows, []string{rule, strconv.Itoa(total.counts[rule]), cmp.Or(strings.Join(uncaught[rule], "; "), "none")})
	}
	return r.origin + fmt.Sprintf("%d mutants, %d caught.\n\n", len(r.outcomes), len(r.outcomes)-r.uncaught()) +
		docs.Table([]string{"rule", "mutants", "not caught"}, rows)
}

func (r *report) uncaught() (n int) {
	for _, o := range r.outcomes {
		if !o.Caught() {
			n++
		}
	}
	return n
}

// write replaces the tables that this run produced and keeps the others.
func (r *report) write(path string) error {
	document, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read report: %w", err)
	}
	text := string(document)
	for name, table := range map[string]string{"logs": r.logs(), "mistakes": r.mistakes()} {
		if table == "" {
			continue
		}
		if text, err = docs.Replace(text, name, table); err != nil {
			return fmt.Errorf("write report %s: %w", path, err)
		}
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return nil
}

func seconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', 1, 64) }

// withCommas formats n with thousands separators.
func withCommas(n int) string {
	text := strconv.Itoa(n)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}
