package compat

import (
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"kafka-retention-exporter/test/internal/releases"
	"kafka-retention-exporter/test/tier"
)

// TestNoNewInternalTypeIsExposed fails for an exported name whose signature has an internal type, unless the latest
// release has that name with that type. Other modules could use the type, so it could never change again.
func TestNoNewInternalTypeIsExposed(t *testing.T) {
	tier.Run(t)
	const file = "internal-types.txt"
	current := exposedInternalTypes(t, root)
	record(t, file, []byte(strings.Join(current, "\n")+"\n"))
	for _, line := range unreleased(current, string(read(t, releases.Latest().File(file)))) {
		t.Errorf("%s, which is internal; use a public type, or move the name to an internal package", line)
	}
}

func TestEveryKindOfSignatureIsCheckedForInternalTypes(t *testing.T) {
	tier.Run(t)
	dir := t.TempDir()
	must(t, os.CopyFS(dir, fstest.MapFS{
		"go.mod": {Data: []byte("module " + module + "\n\ngo 1.26.0\n")},
		"api/internal/hidden/hidden.go": {Data: []byte(`package hidden
			type T int
			type I interface{ M() }
			func Internal(T) {}`)},
		"api/api.go": {Data: []byte(`package api
			import "` + module + `/api/internal/hidden"

			func Released(hidden.T) {}
			func Parameter(...hidden.T) {}
			func Result() func() map[string][]*hidden.T { return nil }
			func Constrained[P hidden.I](P) {}
			func Union[P int | hidden.T](P) {}
			func Indirect() *result { return nil }
			var Variable chan struct{ F [1]hidden.T }
			var Instance List[hidden.T]
			const Constant = hidden.T(1)
			type Alias = hidden.T
			type Set map[hidden.T]bool
			type Interface interface{ Method() hidden.T }
			type Struct struct {
				hidden.I
				embedded
				Field   hidden.T
				Next    *Struct
				private hidden.T
			}
			func (*Struct) Method(hidden.T) {}
			type embedded struct{ Promoted hidden.T }
			type result struct{ Field hidden.T }

			type List[E any] []E
			type Unreachable struct{ private struct{ F hidden.T } }
			func Public(Struct, error) {}
			func (Struct) unexported(hidden.T) {}`)},
	}))
	want := []string{
		"api.Alias has T",
		"api.Constant has T",
		"api.Constrained has I",
		"api.Instance has T",
		"api.Interface.Method has T",
		"api.Parameter has T",
		"api.Result has T",
		"api.Set has T",
		"api.Struct.Field has T",
		"api.Struct.I has I",
		"api.Struct.Method has T",
		"api.Union has T",
		"api.Variable.F has T",
		"api.embedded.Promoted has T",
		"api.result.Field has T",
	}
	got := unreleased(exposedInternalTypes(t, dir), "api.Released has T\n")
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// unreleased returns the lines that a release's file lacks.
func unreleased(lines []string, released string) []string {
	allowed := strings.Split(released, "\n")
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(allowed, line) })
}

// exposedInternalTypes returns a sorted line for each exported name of the module in dir and each internal type in
// its signature. A line omits the type's package, because an internal package may move.
func exposedInternalTypes(t *testing.T, dir string) []string {
	t.Helper()
	walk := apiWalk{found: names{}, visited: map[types.Object]bool{}}
	for _, pkg := range loadPackages(t, dir) {
		if isInternal(pkg.Path()) {
			continue
		}
		for _, object := range exports(pkg) {
			walk.declaration(object)
		}
	}
	return slices.Sorted(maps.Keys(walk.found))
}

func isInternal(path string) bool { return slices.Contains(strings.Split(path, "/"), "internal") }

// apiWalk visits all that another module can reach from the exported names. That includes the exported fields and
// methods of an unexported type, if a function returns that type or a struct embeds it.
type apiWalk struct {
	found   names
	visited map[types.Object]bool
}

// declaration visits a package-level name once.
func (w apiWalk) declaration(object types.Object) {
	if w.visited[object] {
		return
	}
	w.visited[object] = true
	name := strings.TrimPrefix(object.Pkg().Path(), module+"/") + "." + object.Name()
	named, isNamed := object.Type().(*types.Named)
	definesType := isNamed && named.Obj() == object
	if !definesType {
		w.visit(name, object.Type())
		return
	}
	w.constraints(name, named.TypeParams())
	w.visit(name, named.Underlying())
	for method := range named.Methods() {
		w.member(name, method)
	}
}

// visit looks for internal types in a type that is part of the signature of name.
func (w apiWalk) visit(name string, t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		w.reference(name, t)
	case *types.Map:
		w.visit(name, t.Key())
		w.visit(name, t.Elem())
	case interface{ Elem() types.Type }: // The type is a pointer, slice, array or channel.
		w.visit(name, t.Elem())
	case *types.Signature:
		w.constraints(name, t.TypeParams())
		w.visit(name, t.Params())
		w.visit(name, t.Results())
	case *types.Tuple:
		for variable := range t.Variables() {
			w.visit(name, variable.Type())
		}
	case *types.Struct:
		for field := range t.Fields() {
			w.member(name, field)
		}
	case *types.Interface:
		for method := range t.ExplicitMethods() {
			w.member(name, method)
		}
		for embedded := range t.EmbeddedTypes() {
			w.visit(name, embedded)
		}
	case *types.Union:
		for term := range t.Terms() {
			w.visit(name, term.Type())
		}
	}
}

// reference records a named type if it is internal, and visits its declaration if it is public.
func (w apiWalk) reference(name string, t *types.Named) {
	for argument := range t.TypeArgs().Types() {
		w.visit(name, argument)
	}
	pkg := t.Obj().Pkg()
	if !inModule(pkg) {
		return
	}
	if isInternal(pkg.Path()) {
		w.found[name+" has "+t.Obj().Name()] = true
		return
	}
	w.declaration(t.Obj())
}

// member visits a field or method of owner, if another module can use it or what it promotes.
func (w apiWalk) member(owner string, member types.Object) {
	field, isField := member.(*types.Var)
	isEmbedded := isField && field.Embedded()
	if member.Exported() || isEmbedded {
		w.visit(owner+"."+member.Name(), member.Type())
	}
}

func (w apiWalk) constraints(name string, parameters *types.TypeParamList) {
	for parameter := range parameters.TypeParams() {
		w.visit(name, parameter.Constraint())
	}
}
