package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

// sampleModule has one package after each "== PATH". A package follows those that it imports.
const sampleModule = `
== internal/hidden
package hidden
type Poll struct{ Readers []*Readers; private Private }
type Readers struct{}
func (Readers) Of() Requirement { return 0 }
func (Readers) ByField() {}
type Requirement int
func (Requirement) ByResult() {}
type Private int
func (Private) Unreachable() {}
== api
package api
import "` + module + `/internal/hidden"
func LastPoll() hidden.Poll { return hidden.Poll{} }
func Take(first Key, rest ...string) {}
func Generic[T any](T) {}
const Limit = 1
var Events chan int
type Key struct{ Direct int; inner }
type inner struct{ Promoted int }
func (Key) OnValue() {}
func (*Key) OnPointer() {}
type Source interface{ Read() }
type Old struct{ Next *Old }
== empty
package empty
== test/suite
package suite
== test/helper
package helper
func Help() {}
`

func TestWhichChangesBreakTheGoAPI(t *testing.T) {
	released := features(typeCheck(t, sampleModule), nil)
	// lost is the start of a line that the guard must report. It is empty for a compatible change.
	for _, c := range []struct{ name, from, to, lost string }{
		{"method reachable through a field", "func (Readers) ByField() {}", "", "internal/hidden.Readers.ByField"},
		{"method reachable through a result", "func (Requirement) ByResult() {}", "", "internal/hidden.Requirement.ByResult"},
		{"underlying type", "Requirement int", "Requirement uint8", "internal/hidden.Requirement type"},
		{"parameter type", "first Key", "first Old", "api.Take"},
		{"variadic parameter", "...string", "[]string", "api.Take"},
		{"constraint", "T any", "T comparable", "api.Generic"},
		{"value of a constant", "Limit = 1", "Limit = 2", "api.Limit"},
		{"direction of a channel", "chan int", "<-chan int", "api.Events"},
		{"promoted field", "Promoted int", "", "api.Key.Promoted"},
		{"field becomes promoted", "Direct int; inner }\ntype inner struct{", "inner }\ntype inner struct{ Direct int;", "api.Key.Direct is a key"},
		{"no longer comparable", "Direct int", "Direct int; list []int", "api.Key is comparable"},
		{"receiver becomes a pointer", "(Key) OnValue", "(*Key) OnValue", "api.Key.OnValue"},
		{"interface gains a method", "Read()", "Read(); Close()", "api.Source type"},
		{"type is renamed", "Old", "New", "api.Old"},
		{"package moves", "== empty", "== moved", "package " + module + "/empty"},
		{"test helper moves", "test/helper", "test/moved", "test/helper.Help"},

		{"unreachable method", "func (Private) Unreachable() {}", "", ""},
		{"parameter name", "first Key", "key Key", ""},
		{"new field", "Direct int", "Direct, Added int", ""},
		{"receiver becomes a value", "(*Key) OnPointer", "(Key) OnPointer", ""},
		{"renamed type leaves an alias", "type Old struct", "type Old = New\ntype New struct", ""},
		{"internal package moves", "internal/hidden", "internal/engine/hidden", ""},
		{"test package without exports moves", "test/suite", "test/moved", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !strings.Contains(sampleModule, c.from) {
				t.Fatalf("the sample has no %q", c.from)
			}
			changed := typeCheck(t, strings.ReplaceAll(sampleModule, c.from, c.to))
			lost := strings.Join(lostFeatures(released, changed), "\n")
			if (lost == "") != (c.lost == "") || !strings.Contains("\n"+lost, "\n"+c.lost) {
				t.Errorf("the guard reports %q, want %q", lost, c.lost)
			}
		})
	}
}

type packagesByPath map[string]*types.Package

func (p packagesByPath) Import(path string) (*types.Package, error) { return p[path], nil }

// typeCheck returns the packages of a module in the format of sampleModule.
func typeCheck(t *testing.T, text string) (packages []*types.Package) {
	t.Helper()
	files, checked := token.NewFileSet(), packagesByPath{}
	for _, section := range strings.Split(text, "== ")[1:] {
		path, source, _ := strings.Cut(section, "\n")
		file, err := parser.ParseFile(files, path, source, 0)
		must(t, err)
		pkg, err := (&types.Config{Importer: checked}).Check(module+"/"+path, files, []*ast.File{file}, nil)
		must(t, err)
		checked[pkg.Path()] = pkg
		packages = append(packages, pkg)
	}
	return packages
}
