package layout

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
)

// Imports cannot show that a guess about a group has crept into the judgement of a lower retention.
func TestAdviceAndProtectAskOnlyUnreadWhoIsRetired(t *testing.T) {
	tier.Run(t)
	guesses := []string{
		"Retired", "StatusAbandoned", "StatusLeft", "KeptUp", "IfStartedAgain", "IsReader", "IsOfVisitor", "UseOf", "UsedFor",
		"SeemsAbandoned", "OnlyVisited", "WasReplaced", "HasLeft",
	}
	forbidSelectors(t, guesses, "advice", "protect")
}

func TestAPlanAsksOnlyUnreadWhatAGroupNeeds(t *testing.T) {
	tier.Run(t)
	forbidSelectors(t, []string{"Status", "IfStartedAgain", "IsReader"}, "verdict/plan")
}

// forbidSelectors fails for each use of one of some names, or of Unconsumed.Replaced, in the packages within roots.
func forbidSelectors(t *testing.T, guesses []string, roots ...string) {
	files := 0
	for pkg := range productImports(t) {
		if !within(pkg, roots...) {
			continue
		}
		paths, _ := filepath.Glob(filepath.Join("../../..", pkg, "*.go"))
		for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			files++
			for node := range ast.Preorder(file) {
				use, isSelector := node.(*ast.SelectorExpr)
				if !isSelector {
					continue
				}
				owner, isField := use.X.(*ast.SelectorExpr)
				asksIfReplaced := isField && owner.Sel.Name == "Unconsumed" && use.Sel.Name == "Replaced"
				if asksIfReplaced || slices.Contains(guesses, use.Sel.Name) {
					t.Errorf("%s uses %s: ask verdict/unread", path, use.Sel.Name)
				}
			}
		}
	}
	if files == 0 {
		t.Fatal("no file was read")
	}
}
