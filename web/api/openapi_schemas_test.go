package api_test

// This file derives the schemas of the OpenAPI file from the Go types.

import (
	"cmp"
	"go/ast"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/web/api"
)

type schema = jsonschema.Schema

// schemaNames has the names of the schemas whose Go names, without "json", would be unclear or ambiguous.
var schemaNames = map[string]string{
	"answers.Loss": "WhatIfLoss", "answers.Outcome": "WhatIfTopic", "answers.Smallest": "SmallestRetention",
	"answers.RecoverJSON": "RecoverOutput", "answers.raiseJSON": "RaiseOutcome", "answers.offsetJSON": "OffsetOutcome",
	"answers.RollbackJSON": "RollbackOutput", "answers.restoredJSON": "RollbackOutcome",
	"api.jsonReport": "Forecasts", "api.jsonUnknown": "UnknownGroup", "api.jsonProblem": "PollProblem",
	"api.jsonLoss": "LossRecord", "api.jsonRewind": "GroupRewind", "api.jsonEntry": "HistoryEntry", "api.jsonTotals": "HistoryTotals",
	"report.Alert": "ReportAlert", "report.Incident": "ReportIncident", "report.Group": "ReportGroup", "report.Topic": "ReportTopic",
	"query.Limit": "ExtendedLimit", "query.Note": "ProtectNote", "query.Problem": "ProtectProblem",
}

// schemas collects a schema for each struct that the answers have.
type schemas struct {
	source
	byName map[string]*schema
	types  map[string]reflect.Type
	// unusedLists and unusedTimes have the entries of fixedLists and knownTimes that no field has matched so far.
	unusedLists map[string][]string
	unusedTimes []string
}

func newSchemas(t *testing.T) *schemas {
	s := source{t, map[string][]*ast.GenDecl{}}
	return &schemas{
		source: s, byName: map[string]*schema{"Time": timeSchema()}, types: map[string]reflect.Type{},
		unusedLists: fixedLists(s), unusedTimes: slices.Clone(knownTimes),
	}
}

// finish returns the schemas by name.
func (s *schemas) finish() map[string]*schema {
	for field := range s.unusedLists {
		s.t.Errorf("fixedLists has %s, which is no field", field)
	}
	for _, field := range s.unusedTimes {
		s.t.Errorf("knownTimes has %s, which is no field", field)
	}
	return s.byName
}

func timeSchema() *schema {
	object := &schema{
		Type: "object", Required: []string{"time", "unix"}, AdditionalProperties: &schema{Not: &schema{}},
		Properties: map[string]*schema{
			"time": {Types: []string{"string", "null"}, Format: "date-time", Description: "`time` is in RFC 3339 and UTC. It is null outside the years 0 to 9999."},
			"unix": {Type: "number", Description: "`unix` is in seconds since 1970."},
		},
	}
	return &schema{Description: `A point in time, or "+Inf" for never.`, OneOf: []*schema{object, infinity()}}
}

func infinity() *schema { return &schema{Type: "string", Enum: []any{"+Inf"}} }

func reference(name string) *schema { return &schema{Ref: "#/components/schemas/" + name} }

// ownForm returns the schema of a type whose JSON differs from its Go form, or nil. It leaves out null.
func ownForm(of reflect.Type) *schema {
	switch of {
	case reflect.TypeFor[answers.When]():
		return reference("Time")
	case reflect.TypeFor[answers.Number]():
		return &schema{Type: "integer", Format: "int64"}
	case reflect.TypeFor[answers.Seconds](), reflect.TypeFor[api.Float]():
		return &schema{OneOf: []*schema{{Type: "number"}, infinity()}}
	case reflect.TypeFor[model.TopicID]():
		return &schema{Type: "string"}
	}
	return nil
}

// canBeNull reports whether a type has null for an unknown value. The answers have no nil slice or map that is not left out.
func canBeNull(of reflect.Type) bool {
	switch of {
	case reflect.TypeFor[answers.When](), reflect.TypeFor[answers.Number](), reflect.TypeFor[answers.Seconds](), reflect.TypeFor[api.Float]():
		return true
	}
	return of.Kind() == reflect.Pointer
}

func orNull(value *schema) *schema {
	null := &schema{Type: "null"}
	switch {
	case value.Ref != "":
		return &schema{OneOf: []*schema{value, null}}
	case value.OneOf != nil:
		value.OneOf = append(value.OneOf, null)
	default:
		value.Type, value.Types = "", []string{value.Type, "null"}
	}
	if value.Enum != nil {
		value.Enum = append(value.Enum, nil)
	}
	return value
}

// add adds the schema of a struct and of all structs in it, and returns its name.
func (s *schemas) add(of reflect.Type) string {
	name := cmp.Or(schemaNames[of.String()], strings.TrimPrefix(of.Name(), "json"))
	if other, isTaken := s.types[name]; isTaken {
		if other != of {
			s.t.Errorf("%v and %v both have the name %s; add one to schemaNames", of, other, name)
		}
		return name
	}
	object := s.infer(of)
	s.types[name], s.byName[name] = of, object
	for _, field := range reflect.VisibleFields(of) {
		if field.Anonymous || !field.IsExported() {
			continue
		}
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		property := s.property(name+"."+key, field.Type, slices.Contains(object.Required, key))
		property.Description = s.description(of, field, key)
		object.Properties[key] = property
	}
	return name
}

// infer returns the library's schema for a type. That of a struct has its fields in order, and allows no others.
func (s *schemas) infer(of reflect.Type) *schema {
	inferred, err := jsonschema.ForType(of, nil)
	must(s.t, err)
	return inferred
}

// property returns the schema of a field. One that is not required is left out in place of null or "".
func (s *schemas) property(field string, of reflect.Type, isRequired bool) *schema {
	values, isListed := s.unusedLists[field]
	delete(s.unusedLists, field)
	if !isListed && of.Kind() == reflect.String && of.PkgPath() != "" {
		values = s.stringsOf(of)
	}
	if !isRequired {
		values = withoutEmpty(values)
	}
	property := s.value(of, values)
	if strings.HasSuffix(field, ".exit") {
		property.Enum = []any{answers.ExitSafe, answers.ExitRisk, answers.ExitUnsure}
	}
	if i := slices.Index(s.unusedTimes, field); i >= 0 {
		s.unusedTimes = slices.Delete(s.unusedTimes, i, i+1)
		return property
	}
	if isRequired && canBeNull(of) {
		return orNull(property)
	}
	return property
}

// value returns the schema of a value that is not null. values are those of a string, of a list's items or of a map's keys.
func (s *schemas) value(of reflect.Type, values []string) *schema {
	if own := ownForm(of); own != nil {
		return own
	}
	switch of.Kind() {
	case reflect.Pointer:
		return s.value(of.Elem(), values)
	case reflect.Struct:
		return reference(s.add(of))
	case reflect.Slice:
		return &schema{Type: "array", Items: s.value(of.Elem(), values)}
	case reflect.Map:
		return &schema{Type: "object", PropertyNames: s.value(of.Key(), values), AdditionalProperties: s.value(of.Elem(), nil)}
	case reflect.Int32, reflect.Int64:
		return &schema{Type: "integer", Format: of.Kind().String()}
	case reflect.String:
		return text(values...)
	case reflect.Interface:
		s.t.Errorf("a field has the type %v, which does not say what its JSON is", of)
	}
	return s.infer(of)
}

// text returns the schema of a string. If there are values, it allows only those.
func text(values ...string) *schema {
	out := &schema{Type: "string"}
	for _, value := range values {
		out.Enum = append(out.Enum, value)
	}
	return out
}

var (
	// wrappedLine matches a line break inside a paragraph or an item of a list.
	wrappedLine = regexp.MustCompile(`([^\n])\n *([^\n -])`)
	listItem    = regexp.MustCompile(`\n +- `)
)

// description returns a field's comment as Markdown, with its JSON name in place of its Go name.
func (s *schemas) description(of reflect.Type, field reflect.StructField, key string) string {
	rest, beginsWithName := strings.CutPrefix(s.comment(of, field), field.Name+" ")
	if !beginsWithName {
		s.t.Errorf("the field %s of %v needs a comment that begins with its name", field.Name, of)
	}
	rest = wrappedLine.ReplaceAllString(rest, "$1 $2")
	rest = listItem.ReplaceAllString(rest, "\n- ")
	return "`" + key + "` " + strings.TrimSpace(rest)
}
