package layout

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
	"testing"
)

// A type with more methods has more than one job.
const maxMethods = 30

func TestCollectorTypesStaySmall(t *testing.T) {
	paths, err := filepath.Glob("../../../collector/*.go")
	if err != nil {
		t.Fatal(err)
	}
	methods := map[string]int{}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv != nil {
				methods[strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")]++
			}
		}
	}
	if methods["Collector"] == 0 {
		t.Fatalf("found no method of Collector: %v", methods)
	}
	for name, n := range methods {
		if n > maxMethods {
			t.Errorf("collector.%s has %d methods, want at most %d", name, n, maxMethods)
		}
	}
}
