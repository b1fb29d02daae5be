package report

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
	"kafka-retention-exporter/test/docs"
)

// floorsPart names the section that WriteFloors replaces.
const floorsPart = "floors of very many episodes"

const seedHeading = "### Seed "

// WriteFloors adds or replaces one seed's floor results in an existing report.
func WriteFloors(path string, r score.Result, run Run) error {
	before, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read existing report: %w", err)
	}
	seeds := append(otherSeeds(string(before), run.Seed), Floors(r, run))
	slices.SortFunc(seeds, func(a, b string) int { return cmp.Compare(seedOf(a), seedOf(b)) })
	p := &document{}
	p.title("Floors under time retention")
	p.paragraph("Only episodes with time retention. No floor may be late without an excused cause.")
	text, err := docs.Replace(string(before), floorsPart, p.String()+strings.Join(seeds, ""))
	if err != nil {
		return err
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return nil
}

// otherSeeds returns a report's sections on floors for all seeds but the given one.
func otherSeeds(document string, seed int64) (parts []string) {
	for i, part := range strings.Split(docs.Part(document, floorsPart), seedHeading) {
		if i > 0 && seedOf(seedHeading+part) != seed { // Part 0 is the text before the first seed.
			parts = append(parts, seedHeading+part)
		}
	}
	return parts
}

func seedOf(part string) (seed int64) {
	_, _ = fmt.Sscanf(part, seedHeading+"%d", &seed) // A malformed heading leaves the seed at 0.
	return seed
}

// Floors returns one seed's results for floors under time retention.
func Floors(r score.Result, run Run) string {
	p := &document{Result: r}
	fmt.Fprintf(p, "%s%d\n\n", seedHeading, run.Seed)
	p.paragraph("Written by `%s`.", run.Command)
	var rows [][]string
	var breaks []score.Break
	for _, half := range []struct {
		name string
		of   *score.Half
	}{{"held out", &r.Held}, {"development", &r.Tuned}} {
		sheet := &half.of.ByRule[track.ByTime]
		if len(sheet.Floors) == 0 {
			continue
		}
		f := sheet.Floors[ours]
		excused := int64(0)
		for _, n := range f.Excused {
			excused += n
		}
		breaks = append(breaks, f.Breaks...)
		rows = append(rows, []string{
			half.name, fmt.Sprint(sheet.Episodes), fmt.Sprint(f.Labelled), fmt.Sprint(excused), fmt.Sprint(f.Late), fmt.Sprint(f.Broken),
			percent(f.Limit), format(percent).value(f.Tight), format(percent).value(f.Warm),
		})
	}
	p.table([]string{"set", "episodes", "floors", "late, excused", "late, unexcused", "in episodes", "95 % limit of episodes", "median tightness", "warm"}, rows)
	for _, b := range breaks {
		fmt.Fprintf(p, "- %s/%d: late by %.5f of the retention, reported %.3f retentions after the start\n", b.Family, b.Episode, b.By, b.After)
	}
	return p.String()
}
