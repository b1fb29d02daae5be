package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/helpers/tier"
)

var update = flag.Bool("update", false, "rewrite "+scoresFile)

const scoresFile = "testdata/scores.json"

// scores maps "family: measure" to a value. Lower is better for every measure.
type scores map[string]float64

// TestFixedSeedScores fails when a floor of the time rule is late, and when any score differs from
// the committed one. It uses generated traffic only, so it needs no files outside the repository.
func TestFixedSeedScores(t *testing.T) {
	tier.Full(t)
	result, _ := scoreAll(options{Seed: 20261130, Short: true, episodes: 6, log: io.Discard}, sim.Families())
	if err := checkTimeFloors(result); err != nil {
		t.Fatal(err)
	}
	if runtime.GOARCH != "amd64" {
		t.Skip("the scores were recorded on amd64; fused multiply-add changes the episodes elsewhere")
	}
	var committed scores
	text, err := os.ReadFile(scoresFile)
	if err == nil {
		err = json.Unmarshal(text, &committed)
	}
	if err != nil {
		t.Fatal(err)
	}
	current := scoresOf(result)
	changes := current.changesFrom(committed)
	if changes == "" {
		return
	}
	if !*update {
		t.Fatalf("scores changed (lower is better); if that is intended, run again with -update:\n%s", changes)
	}
	t.Logf("updated:\n%s", changes)
	if text, err = json.MarshalIndent(current, "", " "); err == nil {
		err = os.WriteFile(scoresFile, append(text, '\n'), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func scoresOf(result score.Result) scores {
	all := scores{}
	all.add("ALL held out", &result.Held.All)
	all.add("ALL tuned on", &result.Tuned.All)
	all.add("ALL surges", &result.Surges.All)
	for _, f := range slices.Concat(result.Held.Families, result.Tuned.Families, result.Surges.Families) {
		all.add(f.Name, &f.All)
	}
	return all
}

func (s scores) add(family string, sheet *score.Sheet) {
	const ours = 0 // index in score.Players
	complement := func(share score.Figure) score.Figure { return score.Figure{Value: 1 - share.Value, N: share.N} }
	floors, pages := sheet.Floors[ours], sheet.Pages[ours]
	for measure, f := range map[string]score.Figure{
		"late floors":           {Value: float64(floors.Late), N: sheet.Episodes},
		"polls without a floor": complement(floors.Present),
		"floor slack":           complement(floors.Tight),
		"error if stopped":      sheet.Deadline[score.Mid][ours].Median,
		"loss time error":       sheet.Loss[score.Mid][ours].Median,
		"Brier score":           score.MeanBrier(sheet, ours),
		"missed pages":          complement(pages.Recall),
		"false pages":           complement(pages.Precision),
		"wrong states":          complement(sheet.States),
		"lost count error":      sheet.Lost.Off,
	} {
		if f.Known() {
			s[family+": "+measure] = math.Round(f.Value*1e4) / 1e4
		}
	}
}

// changesFrom returns one line for each score that differs.
func (s scores) changesFrom(old scores) string {
	both := maps.Clone(s)
	maps.Copy(both, old)
	var out strings.Builder
	for _, name := range slices.Sorted(maps.Keys(both)) {
		before, had := old[name]
		now, has := s[name]
		switch {
		case !had:
			fmt.Fprintf(&out, "new     %s %v\n", name, now)
		case !has:
			fmt.Fprintf(&out, "GONE    %s %v\n", name, before)
		case now > before:
			fmt.Fprintf(&out, "WORSE   %s %v -> %v\n", name, before, now)
		case now < before:
			fmt.Fprintf(&out, "better  %s %v -> %v\n", name, before, now)
		}
	}
	return out.String()
}

func TestScoreChangesAreListed(t *testing.T) {
	got := scores{"a": 1, "b": 2, "c": 0, "e": 0}.changesFrom(scores{"a": 1, "b": 1, "c": 1, "d": 0})
	if want := "WORSE   b 1 -> 2\nbetter  c 1 -> 0\nGONE    d 0\nnew     e 0\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
