package stories

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/player"
)

func TestTheStorySaysWhoIsNeeded(t *testing.T) {
	tier.Run(t)
	const policy = "policy [{topic: orders, group: billing, max_retention_ms: 14d, max_duration: 1d}]\n"
	for _, test := range []struct {
		group, commands string
		want            bool
	}{
		{"billing", "1m stop billing", true},
		{"billing", "1m retire billing", false},
		{"billing", "1m retire billing/orders", false},
		{"billing", "1m retire billing/refunds", true},
		{"billing", "1m delete billing", false},
		{"billing", "1m delete billing\n2m read billing 10", true},
		{"billing", "overrides [{group: billing, required: true}]\n1m delete billing", true},
		{"billing", "overrides [{group: [audit, 'bill.*'], required: false}]", false},
		{"billing", "overrides {overrides: [{topic: orders, required: false}]}", false},
		{"billing", "overrides [{group: bill, required: false}, {topic: refunds, required: false}]", true},
		{"billing", "overrides [{group: billing, required: true}, {topic: orders, required: false}]", true},
		{"billing", "overrides [{group: billing, required: false}]\n1m overrides []", true},
		{"billing", policy + "overrides [{group: 'bill.*', required: false}]", true},
		{"billing", policy + "overrides [{group: billing, required: false}]", false},
		{"console-consumer-7", "1m stop console-consumer-7", false},
		{"console-consumer-7", "1m read console-consumer-7 0", true},
		{"test-group-1", "1m stop test-group-1", true},
	} {
		s := player.New()
		text := "topic orders\ntopic refunds\ngroup " + test.group + " orders\ngroup " + test.group + " refunds\n" + test.commands + "\n3m end\n"
		if _, err := s.Play(text); err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		if got := s.IsNeeded(s.Consumer(test.group, "orders")); got != test.want {
			t.Errorf("isNeeded on orders is %t, want %t:\n%s", got, test.want, text)
		}
	}
}

// Files that decide who is needed and what could be seen must not import these packages of the product.
var (
	independentFiles = []string{"judges/needs.go", "judges/sight.go", "judges/exceptions.go", "judges/exception_counts.go"}
	guessingPackages = regexp.MustCompile(`^"kafka-retention-exporter/(predictor|verdict|advice|engine|query|model/threshold)[/"]`)
)

// The product has these names for its guesses about who must read.
var guesses = []string{
	"Readers", "Requirement", "Requirements", "MustRead", "IsExempt", "IsRequired", "Retired", "Expected", "UseOf", "Reads",
	"GroupOf", "IsOfVisitor", "OnlyVisits", "IsVisitor", "OnSchedule", "StatusAbandoned", "StatusLeft", "StatusRemainder",
}

// testsOfGuesses has the files that may use such a name, because they test the guess itself.
var testsOfGuesses = map[string]string{
	"random/calm_test.go": "Readers", "status_test.go": "StatusAbandoned",
	// These compare the readers that an answer names with those of the other answers, and with those of the story.
	"player/figures_agree.go": "Readers", "random/promise_figures_test.go": "Readers", "random/promise_judge_test.go": "Readers",
}

func TestTheJudgeSharesNoGuessWithTheProduct(t *testing.T) {
	written, writtenErr := filepath.Glob("*.go")
	others, err := filepath.Glob("*/*.go")
	if err := errors.Join(writtenErr, err); err != nil {
		t.Fatal(err)
	}
	positions := token.NewFileSet()
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(written, others, independentFiles)))) {
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if guess := guessIn(name, node); guess != "" {
				t.Errorf("%v: the judge must not use %s of the product", positions.Position(node.Pos()), guess)
			}
		}
	}
}

// guessIn returns the import or the name by which a node of a file asks the product who must read, or "".
func guessIn(file string, node ast.Node) string {
	switch node := node.(type) {
	case *ast.ImportSpec:
		path := node.Path.Value
		if slices.Contains(independentFiles, file) && guessingPackages.MatchString(path) || strings.HasSuffix(path, `/verdict/unread"`) {
			return path
		}
	case *ast.SelectorExpr:
		if name := node.Sel.Name; slices.Contains(guesses, name) && testsOfGuesses[file] != name {
			return name
		}
	}
	return ""
}

// The judge must refuse an exporter that lists nothing, also where the product guesses that a group has stopped for good.
func TestTheJudgeWantsTheLossOfEachNeededGroup(t *testing.T) {
	tier.Run(t)
	const cluster = "topic orders retention.ms=1h segment.ms=10m\ntopic refunds\n"
	for name, commands := range map[string]string{
		"stopped":   "group billing orders\n1m stop billing\n",
		"visitor":   "1m group billing orders latest\n2m stop billing\n",
		"abandoned": "group billing orders\n1m stop billing\n90m exporter start\n",
		"left":      "group billing orders\ngroup billing refunds\n1m stop billing/orders\n",
	} {
		for retire, want := range map[string]int{"": 1, "2h retire billing\n": 0} {
			s := player.New()
			if _, err := s.Play(cluster + commands + retire + "3h end\n"); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if got := s.Out.Judge.PairOf(s.Consumer("billing", "orders"), 0).Missed(nil); len(got) != want {
				t.Errorf("%s with %q: the judge wants %d ranges, not %d", name, retire, len(got), want)
			}
		}
	}
}
