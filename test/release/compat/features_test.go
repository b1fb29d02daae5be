package compat

import (
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// features returns a line for each fact about the packages on which another module can rely. It follows fields,
// parameters and results into internal and unexported types. A tree is compatible with a release if it has all of the
// release's lines. released are those lines, and only choose among the names of a type that has aliases.
func features(packages []*types.Package, released []string) []string {
	public := slices.DeleteFunc(slices.Clone(packages), func(pkg *types.Package) bool { return isInternal(pkg.Path()) })
	list := featureList{lines: names{}, types: newTypeWriter(public, released)}
	for _, pkg := range public {
		if !strings.HasPrefix(pkg.Path(), module+"/test/") {
			list.add("package %s", pkg.Path())
		}
		for _, object := range exports(pkg) {
			list.addDeclaration(object)
		}
	}
	// Describing a type may reach further types.
	for i := 0; i < len(list.types.reached); i++ {
		list.addType(list.types.reached[i])
	}
	return slices.Sorted(maps.Keys(list.lines))
}

// exports returns the names of a package that an importer can use.
func exports(pkg *types.Package) (objects []types.Object) {
	for _, name := range pkg.Scope().Names() {
		if token.IsExported(name) {
			objects = append(objects, pkg.Scope().Lookup(name))
		}
	}
	return objects
}

type featureList struct {
	lines names
	types *typeWriter
}

func (l featureList) add(format string, args ...any) { l.lines[fmt.Sprintf(format, args...)] = true }

func (l featureList) addDeclaration(object types.Object) {
	name, typ := qualifiedName(object), l.types.write(object.Type())
	switch object := object.(type) {
	case *types.Const:
		l.add("%s const %s = %s", name, typ, object.Val().ExactString())
	case *types.TypeName:
		l.add("%s names %s", name, typ)
	case *types.Var:
		l.add("%s var %s", name, typ)
	default:
		l.add("%s %s", name, typ)
	}
}

func (l featureList) addType(t *types.Named) {
	name := l.types.write(t)
	l.add("%s type%s %s", name, l.types.constraints(t.TypeParams()), l.definition(t))
	if types.Comparable(t) {
		l.add("%s is comparable", name)
	}
	l.addFields(name, t)
	l.addMethods(name, t)
	l.addMethods("*"+name, types.NewPointer(t))
}

// definition returns the part of a type that may not change. A struct may gain fields, but an interface no method.
func (l featureList) definition(t *types.Named) string {
	if _, isStruct := t.Underlying().(*types.Struct); isStruct {
		return "struct"
	}
	return l.types.write(t.Underlying())
}

func (l featureList) addMethods(receiver string, t types.Type) {
	for method := range types.NewMethodSet(t).Methods() {
		if method.Obj().Exported() {
			l.add("%s.%s %s", receiver, method.Obj().Name(), l.types.write(method.Type()))
		}
	}
}

// addFields adds the fields that a selector finds. A composite literal can set only those that are not promoted.
func (l featureList) addFields(name string, t *types.Named) {
	for _, candidate := range fieldNames(t, map[*types.Struct]bool{}) {
		object, path, _ := types.LookupFieldOrMethod(t, true, nil, candidate)
		field, isField := object.(*types.Var)
		if !isField || !field.Exported() {
			continue
		}
		l.add("%s.%s field %s", name, candidate, l.types.write(field.Type()))
		if len(path) == 1 {
			l.add("%s.%s is a key of literals", name, candidate)
		}
	}
}

// fieldNames returns the names of the fields of a struct and of the structs that it embeds.
func fieldNames(t types.Type, visited map[*types.Struct]bool) (all []string) {
	if pointer, isPointer := t.(*types.Pointer); isPointer {
		t = pointer.Elem()
	}
	fields, isStruct := t.Underlying().(*types.Struct)
	if !isStruct || visited[fields] {
		return nil
	}
	visited[fields] = true
	for field := range fields.Fields() {
		all = append(all, field.Name())
		if field.Embedded() {
			all = append(all, fieldNames(field.Type(), visited)...)
		}
	}
	return all
}
