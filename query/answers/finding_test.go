package answers_test

import (
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
)

func TestCommandOfAFindingHasNoComment(t *testing.T) {
	quoted := "alter " + human.ShellWord(`it's # a\`) + " " + human.ShellWord("\t' # b")
	for _, c := range []struct {
		line, command string
		notes         []string
	}{
		{"alter", "alter", nil},
		{"alter 'retention.ms=1' # keeps 1 day", "alter 'retention.ms=1'", []string{"keeps 1 day"}},
		{"describe # it's read-only: delete # deletes all", "describe", []string{"it's read-only: delete # deletes all"}},
		{quoted, quoted, nil},
		{quoted + " # note", quoted, []string{"note"}},
		{"# add a disk # or two", "# add a disk # or two", nil},
	} {
		got := answers.Findings([]advice.Finding{{Cure: []string{c.line}, Strimzi: []string{c.line}}})[0]
		if got.Cure[0] != c.command || got.Strimzi[0] != c.command || !slices.Equal(got.Notes, c.notes) {
			t.Errorf("%s became %+v, want the command %s and the notes %q", c.line, got, c.command, c.notes)
		}
	}
}

// The client of 40f5f17 prints a finding's consequence and fixes, but does not know its notes.
func TestConsequenceOfAFindingEndsWithItsNotes(t *testing.T) {
	finding := advice.Finding{Consequence: "It grows.", Cure: []string{"unset", "alter # deletes old records"}}
	const want = "It grows. Note on fix 2: deletes old records."
	if got := answers.Findings([]advice.Finding{finding})[0].Consequence; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTextOfAFindingKeepsItsNotes(t *testing.T) {
	finding := advice.Finding{
		Topic: "orders", Kind: advice.InertRetention,
		Cure:    []string{"unset", "alter # deletes old records", "restart # takes a minute"},
		Strimzi: []string{"unpatch", "patch # deletes old records", ""},
	}
	check := newCheck(nil, &forecast.Report{At: noon}, []advice.Finding{finding}, 60_000)
	roundTrip(t, check)
	var text strings.Builder
	if err := check.Table(&text); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"fix: unset\n", "or:  alter # deletes old records\n", "or:  restart # takes a minute\n", " unpatch\n", " patch # deletes old records\n"} {
		if strings.Count(text.String(), want) != 1 {
			t.Errorf("want %q once in:\n%s", want, &text)
		}
	}
	if strings.Count(text.String(), "takes a minute") != 1 {
		t.Errorf("a fix without a patch has its note twice:\n%s", &text)
	}
}
