package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/helpers/tier"
)

func smallRun(out io.Writer) options {
	return options{Seed: 5, Short: true, episodes: 2, families: "^(time|stop)$", out: out, log: io.Discard}
}

func TestRunIsDeterministic(t *testing.T) {
	tier.Run(t)
	var first, second strings.Builder
	for _, out := range []*strings.Builder{&first, &second} {
		if err := run(smallRun(out)); err != nil {
			t.Fatal(err)
		}
	}
	if first.String() != second.String() {
		t.Errorf("two runs differ:\n%s\n%s", &first, &second)
	}
	for _, family := range []string{"\n| time |", "\n| stop |"} {
		if strings.Count(first.String(), family) != 1 {
			t.Errorf("want one row%s in\n%s", family, &first)
		}
	}
}

func TestReplay(t *testing.T) {
	var out strings.Builder
	s := smallRun(&out)
	s.episode, s.verbose = "stop/1", true
	if err := run(s); err != nil {
		t.Fatal(err)
	}
	text := out.String()
	if !strings.HasPrefix(text, "stop/1 seed 5: ") || strings.Count(text, "| floor ") < 100 || !strings.Contains(text, " correct [lost]") {
		t.Errorf("unexpected output:\n%.2000s", text)
	}
	for _, unknown := range []string{"nothing/1", "stop", "stop/x"} {
		s.episode = unknown
		if err := run(s); err == nil {
			t.Errorf("episode %q: want an error", unknown)
		}
	}
}

func TestFloorsOnlyRun(t *testing.T) {
	tier.Run(t)
	file := filepath.Join(t.TempDir(), "report.md")
	s := smallRun(io.Discard)
	s.report, s.families = file, "^(size|stop)$"
	if err := run(s); err != nil {
		t.Fatal(err)
	}
	before, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	s.floors, s.episodes = true, 7
	if err := run(s); err != nil {
		t.Fatal(err)
	}
	s.Seed = 6
	if err := run(s); err != nil { // adds a section
		t.Fatal(err)
	}
	if err := run(s); err != nil { // replaces that section
		t.Fatal(err)
	}
	after, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	begin, end := "<!-- generated: floors of very many episodes -->\n", "<!-- end of floors of very many episodes -->\n"
	head, rest, _ := strings.Cut(string(after), begin)
	part, tail, _ := strings.Cut(rest, end)
	// The size family has no episodes with time retention.
	if strings.Count(part, "| development | 7 |") != 2 || strings.Contains(part, "held out |") || strings.Count(part, "### Seed 6\n") != 1 {
		t.Errorf("unexpected floors section:\n%s", part)
	}
	if head+begin+end+tail != string(before) {
		t.Error("another part has changed")
	}
}

func TestLateFloorRegressions(t *testing.T) {
	for _, c := range []struct {
		episode string
		seed    int64
		why     string
	}{
		{"delete_records/373", 1, "a timestamp lookup between DeleteRecords and the next log start read must not define a segment base"},
	} {
		s := smallRun(io.Discard)
		s.episode, s.Seed, s.traces = c.episode, c.seed, t.TempDir()
		if err := run(s); err != nil {
			t.Errorf("%s of seed %d (%s): %v", c.episode, c.seed, c.why, err)
		}
	}
}

func TestThePublishedRunFailsWithAQuarterMoreFalseAlarms(t *testing.T) {
	published := options{Seed: publishedSeed, Short: true, episodes: publishedEpisodes, families: "."}
	other := published
	other.Seed++
	for _, c := range []struct {
		run         options
		falseAlarms float64
		fails       bool
	}{{published, 4.7, false}, {published, 4.8, true}, {other, 4.8, false}} {
		var result score.Result
		result.Tuned.All.Pages = []score.Pages{{FalseAlarms: score.Figure{Value: c.falseAlarms}}}
		if err := checkFalseAlarms(c.run, result); (err != nil) != c.fails {
			t.Errorf("seed %d with %.1f false alarms gives the error %v", c.run.Seed, c.falseAlarms, err)
		}
	}
}
