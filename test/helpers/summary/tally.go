package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// event is one line of go test -json (cmd/test2json).
type event struct {
	Action, Package, Test, Output, ImportPath string
	Elapsed                                   float64
}

// name identifies a test, or a package if test is empty.
type name struct{ pkg, test string }

// tally counts test results. Whatever starts and reports no result counts as failed.
type tally struct {
	passed, failed, skipped int
	running                 map[name][]string // output of the tests and packages without a result yet
	failedIn                map[string]int    // failed tests by package
	recap                   []string          // failure messages to repeat at the end
}

func newTally() *tally {
	return &tally{running: map[name][]string{}, failedIn: map[string]int{}}
}

// line takes one line of input. Plain text is passed on; a damaged event is a failure.
func (t *tally) line(out io.Writer, line string) {
	var e event
	if err := json.Unmarshal([]byte(line), &e); err != nil {
		fmt.Fprintln(out, strings.TrimSuffix(line, "\n"))
		if strings.HasPrefix(line, "{") {
			t.fail("the output of go test is damaged")
		}
		return
	}
	n := name{e.Package, e.Test}
	switch e.Action {
	case "start", "run":
		t.running[n] = nil
	case "output":
		if _, ok := t.running[n]; !ok {
			n.test = "" // printed after the test's result, as a panic is
		}
		t.running[n] = append(t.running[n], e.Output)
	case "build-output":
		fmt.Fprint(out, e.Output)
	case "pass", "fail", "skip":
		if e.Test == "" {
			t.endPackage(out, e)
		} else {
			t.endTest(out, e)
		}
	}
}

// fail counts a failure that belongs to no test.
func (t *tally) fail(why string) {
	t.failed++
	t.recap = append(t.recap, why)
}

// unfinished lists the tests and packages without a result, sorted.
func (t *tally) unfinished() []name {
	return slices.SortedFunc(maps.Keys(t.running), func(a, b name) int {
		return cmp.Or(cmp.Compare(a.pkg, b.pkg), cmp.Compare(a.test, b.test))
	})
}

func (t *tally) endTest(out io.Writer, e event) {
	n := name{e.Package, e.Test}
	lines := t.running[n]
	delete(t.running, n)
	switch e.Action {
	case "pass":
		t.passed++
	case "fail":
		t.failed++
		t.failedIn[e.Package]++
		fmt.Fprint(out, strings.Join(lines, ""))
		t.recap = append(t.recap, testMessages(e, lines)...)
	case "skip":
		t.skipped++
		fmt.Fprintf(out, "skipped: %s.%s: %s\n", e.Package, e.Test, reason(lines))
	}
}

// Limits on what the recap repeats of each failed test.
const (
	recapLines = 20 // leaves room for log lines before the failure
	recapWidth = 240
)

// testMessages returns the first lines that the test itself wrote, without the logs of child
// processes.
func testMessages(e event, lines []string) (all []string) {
	for _, l := range lines {
		l = strings.TrimSpace(l)
		if place, text, ok := strings.Cut(l, ": "); ok && text != "" && strings.Contains(place, "_test.go:") && len(all) < recapLines {
			all = append(all, fmt.Sprintf("%s.%s: %.*s", e.Package, e.Test, recapWidth, l))
		}
	}
	return all
}

// finish fails the packages that reported no result, and repeats the messages of all failures.
func (t *tally) finish(out io.Writer) {
	for len(t.running) > 0 {
		t.endPackage(out, event{Action: "fail", Package: t.unfinished()[0].pkg})
	}
	if t.passed+t.failed+t.skipped == 0 {
		t.fail("no test ran")
	}
	if len(t.recap) > 0 {
		fmt.Fprintf(out, "\nfailed:\n%s\n", strings.Join(t.recap, "\n"))
	}
}

// reason is the text that a test gave to t.Skip.
func reason(lines []string) string {
	for _, l := range lines {
		if l = strings.TrimSpace(l); l != "" && !strings.HasPrefix(l, "=== ") && !strings.HasPrefix(l, "--- ") {
			return l
		}
	}
	return "no reason given"
}

// endPackage fails the package's unfinished tests and prints its line. A package that fails
// without a failed test, for example because it did not build, counts as one failure.
func (t *tally) endPackage(out io.Writer, e event) {
	lines := t.running[name{pkg: e.Package}]
	delete(t.running, name{pkg: e.Package})
	for _, n := range t.unfinished() {
		if n.pkg == e.Package {
			t.endTest(out, event{Action: "fail", Package: n.pkg, Test: n.test})
			t.recap = append(t.recap, n.pkg+"."+n.test+": did not finish")
		}
	}
	switch {
	case e.Action == "fail" || t.failedIn[e.Package] > 0:
		if t.failedIn[e.Package] == 0 {
			t.failed++
		}
		fmt.Fprintf(out, "%sFAIL  %s %.1fs\n", strings.Join(lines, ""), e.Package, e.Elapsed)
	case e.Action == "pass":
		fmt.Fprintf(out, "ok    %s %.1fs\n", e.Package, e.Elapsed)
	}
}
