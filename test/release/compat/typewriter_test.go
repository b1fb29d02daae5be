package compat

import (
	"cmp"
	"fmt"
	"go/types"
	"iter"
	"slices"
	"strings"
)

// typeWriter writes types without what may change freely: the names of parameters, the use of aliases, and the folder
// of an internal package.
type typeWriter struct {
	formerNames map[types.Object]string // A type that has moved or been renamed keeps the name that the release gave it.
	reached     []*types.Named          // These types of the module have been written.
}

func newTypeWriter(public []*types.Package, released []string) *typeWriter {
	definedInRelease := names{}
	for _, line := range released {
		name, fact, _ := strings.Cut(line, " ")
		if strings.HasPrefix(fact, "type") {
			definedInRelease[name] = true
		}
	}
	w := &typeWriter{formerNames: map[types.Object]string{}}
	for _, pkg := range public {
		for _, object := range exports(pkg) {
			target, isNamed := types.Unalias(object.Type()).(*types.Named)
			if isNamed && definedInRelease[qualifiedName(object)] {
				w.formerNames[target.Obj()] = qualifiedName(object)
			}
		}
	}
	return w
}

func qualifiedName(object types.Object) string {
	pkg := object.Pkg()
	switch {
	case pkg == nil:
		return object.Name()
	case isInternal(pkg.Path()):
		return "internal/" + pkg.Name() + "." + object.Name()
	}
	return strings.TrimPrefix(pkg.Path(), module+"/") + "." + object.Name()
}

func inModule(pkg *types.Package) bool {
	return pkg != nil && strings.HasPrefix(pkg.Path(), module+"/")
}

var channelKinds = map[types.ChanDir]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}

func (w *typeWriter) write(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		return types.Typ[t.Kind()].Name()
	case *types.Named:
		return w.named(t)
	case *types.TypeParam:
		return fmt.Sprint("P", t.Index())
	case *types.Pointer:
		return "*" + w.write(t.Elem())
	case *types.Slice:
		return "[]" + w.write(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), w.write(t.Elem()))
	case *types.Map:
		return "map[" + w.write(t.Key()) + "]" + w.write(t.Elem())
	case *types.Chan:
		return channelKinds[t.Dir()] + w.write(t.Elem())
	case *types.Signature:
		return w.signature(t)
	case *types.Tuple:
		return joined(t.Variables(), func(v *types.Var) string { return w.write(v.Type()) })
	case *types.Struct:
		return "struct{" + joined(t.Fields(), func(f *types.Var) string { return w.member(f) }) + "}"
	case *types.Interface:
		if t.IsMethodSet() {
			return "interface{" + joined(t.Methods(), func(m *types.Func) string { return w.member(m) }) + "}"
		}
	}
	return t.String() // The type is a constraint with a list of types.
}

func (w *typeWriter) named(t *types.Named) string {
	if inModule(t.Obj().Pkg()) && !slices.Contains(w.reached, t.Origin()) {
		w.reached = append(w.reached, t.Origin())
	}
	name := cmp.Or(w.formerNames[t.Obj()], qualifiedName(t.Obj()))
	if t.TypeArgs().Len() == 0 {
		return name
	}
	return name + "[" + joined(t.TypeArgs().Types(), w.write) + "]"
}

func (w *typeWriter) signature(t *types.Signature) string {
	parameters := w.write(t.Params())
	if t.Variadic() {
		parameters += "..."
	}
	return fmt.Sprintf("func%s(%s) (%s)", w.constraints(t.TypeParams()), parameters, w.write(t.Results()))
}

func (w *typeWriter) member(m types.Object) string { return m.Name() + " " + w.write(m.Type()) }

func (w *typeWriter) constraints(parameters *types.TypeParamList) string {
	if parameters.Len() == 0 {
		return ""
	}
	return "[" + joined(parameters.TypeParams(), func(p *types.TypeParam) string { return w.write(p.Constraint()) }) + "]"
}

func joined[T any](items iter.Seq[T], write func(T) string) string {
	var all []string
	for item := range items {
		all = append(all, write(item))
	}
	return strings.Join(all, ", ")
}
