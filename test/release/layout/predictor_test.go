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

func TestLogsImportNothingAboutGroups(t *testing.T) {
	tier.Run(t)
	aboutGroups := []string{
		"predictor/readers", "predictor/forecast", "predictor/losses", "predictor/remembered",
		"predictor/remembered", "predictor/internal/consumer", "predictor/internal/expiry",
		"predictor/internal/pairstate", "predictor/internal/replacement", "predictor/internal/reset",
	}
	imports := productImports(t)
	for _, pkg := range aboutGroups {
		if imports[pkg] == nil {
			t.Errorf("there is no package %s", pkg)
		}
	}
	reached := []string{"predictor/logs"}
	for i := 0; i < len(reached); i++ {
		for _, path := range imports[reached[i]] {
			pkg, isOurs := strings.CutPrefix(path, module+"/")
			if within(pkg, aboutGroups...) {
				t.Errorf("predictor/logs depends on %s, through %s", pkg, reached[i])
			} else if isOurs && !slices.Contains(reached, pkg) {
				reached = append(reached, pkg)
			}
		}
	}
	if !slices.Contains(reached, "predictor/internal/history") {
		t.Errorf("the search misses imports: it finds %v", reached)
	}
}

func TestResultsOfThePredictorStaySmall(t *testing.T) {
	const maxFields = 15
	fields := map[string]int{}
	for _, pkg := range []string{"forecast", "logs", "logs/audit", "losses", "remembered"} {
		paths, err := filepath.Glob("../../../predictor/" + pkg + "/*.go")
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range paths {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for node := range ast.Preorder(file) {
				if spec, isType := node.(*ast.TypeSpec); isType && spec.Name.IsExported() {
					if body, isStruct := spec.Type.(*ast.StructType); isStruct {
						fields[pkg+"."+spec.Name.Name] = body.Fields.NumFields()
					}
				}
			}
		}
	}
	if fields["forecast.Pair"] == 0 {
		t.Fatalf("found no forecast.Pair: %v", fields)
	}
	delete(fields, "losses.Record") // It is also the stored format.
	for name, n := range fields {
		if n > maxFields {
			t.Errorf("%s has %d fields, want at most %d", name, n, maxFields)
		}
	}
}
