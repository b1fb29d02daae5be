package jsonstream

import (
	"cmp"
	"reflect"
	"strings"
	"sync"
)

// layout is what reflection tells about a type, which is too slow to ask again for each item.
type layout struct {
	// fields has the indexes of a struct's exported fields, by their JSON names in lower case.
	fields map[string]int
	// hasList is set if the type is a struct with a list, which can be read field by field.
	hasList bool
}

// layouts has a *layout for each reflect.Type.
var layouts sync.Map

func layoutOf(t reflect.Type) *layout {
	found, isKnown := layouts.Load(t)
	if !isKnown {
		found, _ = layouts.LoadOrStore(t, newLayout(t))
	}
	l, _ := found.(*layout)
	return l
}

func newLayout(t reflect.Type) *layout {
	l := &layout{fields: map[string]int{}}
	if t.Kind() != reflect.Struct {
		return l
	}
	embeds := false
	for i := range t.NumField() {
		field := t.Field(i)
		embeds = embeds || field.Anonymous
		if field.IsExported() {
			tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			l.fields[strings.ToLower(cmp.Or(tag, field.Name))] = i
		}
		l.hasList = l.hasList || field.Type.Kind() == reflect.Slice
	}
	l.hasList = l.hasList && !embeds
	return l
}

// hasList reports whether t is a struct that has a list and can be read field by field.
func hasList(t reflect.Type) bool { return t.Kind() == reflect.Struct && layoutOf(t).hasList }

// ignored accepts any JSON value.
type ignored struct{}

func (*ignored) UnmarshalJSON([]byte) error { return nil }

// fieldNamed returns the field of a struct that has a JSON name or, if there is none, a value that ignores its text.
func fieldNamed(v reflect.Value, name string) reflect.Value {
	if i, exists := layoutOf(v.Type()).fields[strings.ToLower(name)]; exists {
		return v.Field(i)
	}
	return reflect.ValueOf(&ignored{}).Elem()
}
