package answers_test

import (
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/topicconfig"
)

func TestCommandOfAFindingHasNoComment(t *testing.T) {
	fixes := []topicconfig.Command{{Shell: shell.Text("unset")}, {Shell: shell.Text("alter"), Strimzi: "patch", Comment: "keeps 1 day"}}
	got := answers.Findings([]findings.Finding{{Cure: findings.Fixes(fixes...)}, {Cure: findings.Fixes(fixes[:1]...)}}, shell.NoLogin)
	if f := got[0]; !slices.Equal(f.Cure, []string{"unset", "alter"}) || !slices.Equal(f.Strimzi, []string{"", "patch"}) || !slices.Equal(f.Notes, []string{"", "keeps 1 day"}) {
		t.Errorf("got %+v", f)
	}
	if f := got[1]; f.Strimzi != nil || f.Notes != nil {
		t.Errorf("a finding without patches and notes became %+v", f)
	}
}

// The client of 40f5f17 prints a finding's consequence and fixes, but does not know its notes.
func TestConsequenceOfAFindingEndsWithItsNotes(t *testing.T) {
	finding := findings.Finding{Consequence: "It grows.", Cure: findings.Fixes(topicconfig.Command{Shell: shell.Text("unset")}, topicconfig.Command{Shell: shell.Text("alter"), Comment: "deletes old records"})}
	const want = "It grows. Note on fix 2: deletes old records."
	if got := answers.Findings([]findings.Finding{finding}, shell.NoLogin)[0]; got.Consequence != want || got.Effect != "It grows." {
		t.Errorf("got %+v, want %q", got, want)
	}
}

func TestTextOfAFindingKeepsItsNotes(t *testing.T) {
	finding := findings.Finding{
		Topic: "orders", Kind: findings.InertRetention,
		Consequence: "It grows.",
		Cure: findings.Fixes(
			topicconfig.Command{Shell: shell.Text("unset"), Strimzi: "unpatch"},
			topicconfig.Command{Shell: shell.Text("alter"), Strimzi: "patch", Comment: "deletes old records"},
			topicconfig.Command{Shell: shell.Text("restart"), Comment: "takes a minute"},
		),
	}
	check := newCheck(nil, &forecast.Report{At: noon}, []findings.Finding{finding}, 60_000)
	roundTrip(t, check)
	var text strings.Builder
	if err := check.Table(&text); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"It grows.\n", "fix: unset\n", "or:  alter # deletes old records\n", "or:  restart # takes a minute\n", " unpatch\n", " patch # deletes old records\n"} {
		if strings.Count(text.String(), want) != 1 {
			t.Errorf("want %q once in:\n%s", want, &text)
		}
	}
	if strings.Count(text.String(), "takes a minute") != 1 {
		t.Errorf("a fix without a patch has its note twice:\n%s", &text)
	}
}
