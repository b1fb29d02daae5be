package report

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
	"kafka-retention-exporter/test/docs"
)

// Run identifies a backtest run.
type Run struct {
	Command string
	Seed    int64
}

// document is a Markdown report under construction, with the result that it describes.
type document struct {
	strings.Builder
	score.Result
}

// Write writes the report to a file. It keeps the sections that [WriteFloors] and the runs on a real broker have added
// to that file.
func Write(path string, r score.Result, run Run) error {
	before, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read existing report: %w", err)
	}
	if err := os.WriteFile(path, []byte(Text(r, run)+preservedSections(string(before))), 0o644); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return nil
}

// Text returns the full report.
func Text(r score.Result, run Run) string {
	p := &document{Result: r}
	p.introduction(run)
	p.behind()
	p.goals("Held-out families against the targets", &p.Held, &p.Tuned)
	p.details("Held-out families", &p.Held)
	p.events()
	p.goals("Development families against the targets", &p.Tuned, &p.Held)
	p.details("Development families", &p.Tuned)
	if p.Surges.Episodes > 0 {
		p.details("Surges", &p.Surges)
	}
	return p.String()
}

// Brief returns one row per family and the episodes with late floors.
func Brief(r score.Result) string {
	p := &document{Result: r}
	for _, half := range []struct {
		name string
		of   *score.Half
	}{{"Held-out families", &p.Held}, {"Development families", &p.Tuned}, {"Surges", &p.Surges}} {
		if half.of.Episodes > 0 {
			p.title(half.name)
			p.families(half.of)
			p.breaks(half.of)
		}
	}
	return p.String()
}

// preservedSections returns the sections of the previous report that WriteFloors and the runs on a real broker wrote.
// A section that is missing becomes an empty placeholder.
func preservedSections(before string) string {
	var parts strings.Builder
	for _, name := range []string{floorsPart, "real broker"} {
		parts.WriteString(docs.Place(name, docs.Part(before, name)))
	}
	return parts.String()
}

func (p *document) title(text string) {
	fmt.Fprintf(p, "## %s\n\n", text)
}

func (p *document) paragraph(text string, args ...any) { fmt.Fprintf(p, text+"\n\n", args...) }

func (p *document) table(head []string, rows [][]string) {
	if len(rows) == 0 {
		p.paragraph("Nothing was measured.")
		return
	}
	p.WriteString(docs.Table(head, rows))
	p.WriteString("\n")
}

// details writes all tables of one set of families.
func (p *document) details(name string, h *score.Half) {
	p.title(name + ": error")
	p.errors(h)
	p.title(name + ": floors")
	p.floors(h)
	p.title(name + ": prediction intervals")
	p.intervals(h)
	p.title(name + ": probabilities")
	p.briers(h)
	p.title(name + ": pages")
	p.pages(h)
	p.title(name + ": start, states, lost records, cost")
	p.exporterOnly(h)
	p.title(name + ": by family")
	p.families(h)
}

// rules returns the retention rules that have episodes.
func rules(h *score.Half) []track.Rule {
	var some []track.Rule
	for rule := track.ByTime; rule <= track.ByBoth; rule++ {
		if h.ByRule[rule].Episodes > 0 {
			some = append(some, rule)
		}
	}
	return some
}

func ruleName(r track.Rule) string {
	switch r {
	case track.ByTime:
		return "time"
	case track.BySize:
		return "size"
	case track.ByBoth:
		return "both"
	}
	return "all"
}
