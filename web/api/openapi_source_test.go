package api_test

// This file reads from the source what reflection does not show: comments and constants.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// source has the declarations of the module's packages, which it parses on first use.
type source struct {
	t        *testing.T
	packages map[string][]*ast.GenDecl // The key is the import path.
}

// declarationsBeside returns the declarations in the package of a type.
func (s source) declarationsBeside(of reflect.Type) []*ast.GenDecl {
	if declarations, isParsed := s.packages[of.PkgPath()]; isParsed {
		return declarations
	}
	_, dir, _ := strings.Cut(of.PkgPath(), "/")
	paths, err := filepath.Glob(filepath.Join("../..", dir, "*.go"))
	must(s.t, err)
	var declarations []*ast.GenDecl
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
		must(s.t, err)
		for _, declaration := range file.Decls {
			if general, ok := declaration.(*ast.GenDecl); ok {
				declarations = append(declarations, general)
			}
		}
	}
	s.packages[of.PkgPath()] = declarations
	return declarations
}

// fieldsOf returns the fields that a struct declares.
func (s source) fieldsOf(of reflect.Type) []*ast.Field {
	for _, declaration := range s.declarationsBeside(of) {
		for _, spec := range declaration.Specs {
			if named, ok := spec.(*ast.TypeSpec); ok && named.Name.Name == of.Name() {
				return named.Type.(*ast.StructType).Fields.List
			}
		}
	}
	return nil
}

// comment returns the comment above and beside a field of a struct. The field may come from an embedded struct.
func (s source) comment(of reflect.Type, field reflect.StructField) string {
	for _, embedded := range field.Index[:len(field.Index)-1] {
		of = of.Field(embedded).Type
	}
	for _, declared := range s.fieldsOf(of) {
		if len(declared.Names) == 1 && declared.Names[0].Name == field.Name {
			return declared.Doc.Text() + declared.Comment.Text()
		}
	}
	return ""
}

// constantsOf returns the constants of a type, in their order.
func (s source) constantsOf(of reflect.Type) (constants []*ast.ValueSpec) {
	for _, declaration := range s.declarationsBeside(of) {
		if declaration.Tok != token.CONST {
			continue
		}
		isOfType := false
		for _, spec := range declaration.Specs {
			constant := spec.(*ast.ValueSpec)
			if len(constant.Values) > 0 { // A constant without a value has the type of the one before it.
				typeName, isTyped := constant.Type.(*ast.Ident)
				isOfType = isTyped && typeName.Name == of.Name()
			}
			if isOfType {
				constants = append(constants, constant)
			}
		}
	}
	return constants
}

// stringsOf returns the values of the constants of a string type.
func (s source) stringsOf(of reflect.Type) (values []string) {
	for _, constant := range s.constantsOf(of) {
		values = append(values, s.valueOf(constant))
	}
	return values
}

// stringsNamed returns the values of some string constants in the package of a type. They need not be exported.
func (s source) stringsNamed(beside reflect.Type, names ...string) (values []string) {
	byName := map[string]*ast.ValueSpec{}
	for _, declaration := range s.declarationsBeside(beside) {
		for _, spec := range declaration.Specs {
			if constant, ok := spec.(*ast.ValueSpec); ok {
				byName[constant.Names[0].Name] = constant
			}
		}
	}
	for _, name := range names {
		if byName[name] == nil {
			s.t.Fatalf("%s has no constant %s", beside.PkgPath(), name)
		}
		values = append(values, s.valueOf(byName[name]))
	}
	return values
}

func (s source) valueOf(constant *ast.ValueSpec) string {
	literal, ok := constant.Values[0].(*ast.BasicLit)
	if !ok {
		s.t.Fatalf("the value of the constant %s is not a literal", constant.Names[0])
	}
	value, err := strconv.Unquote(literal.Value)
	must(s.t, err)
	return value
}

// enumeration is an integer type whose constants count up, and have labels.
type enumeration interface {
	~int | ~uint8
	String() string
}

// labelsFrom returns the labels of all constants of an enumeration, given the first.
func labelsFrom[T enumeration](s source, first T) (labels []string) {
	for i := range s.constantsOf(reflect.TypeFor[T]()) {
		labels = append(labels, (first + T(i)).String())
	}
	return labels
}
