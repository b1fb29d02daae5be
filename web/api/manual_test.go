package api

import (
	"io/fs"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/docs"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

func TestManualDescribesEveryField(t *testing.T) {
	verdict, pair := reflect.TypeFor[answers.Verdict](), reflect.TypeFor[jsonPair]()
	protect := reflect.TypeFor[query.ProtectStatus]()
	for _, c := range []struct {
		page, heading string
		fields        []string
	}{
		{"reference/api.md", "Forecasts", jsonNames(reflect.TypeFor[jsonReport](), verdict, pair, protect)},
		{"reference/api.md", "Protect", jsonNames(protect)},
		{"reference/api.md", "Verdicts", jsonNames(verdict)},
		{"reference/api.md", "Pairs", jsonNames(pair)},
		{"reference/api.md", "The plan for a group", jsonNames(reflect.TypeFor[answers.Recovery]())},
		{"reference/api.md", "The way back from a raise", jsonNames(reflect.TypeFor[answers.Rollback]())},
		{"reference/api.md", "The history of a group", jsonNames(reflect.TypeFor[jsonHistory]())},
		{"reference/api.md", "The record of a loss", jsonNames(reflect.TypeFor[jsonLoss]())},
	} {
		t.Run(c.heading, func(t *testing.T) {
			section := sectionOf(t, c.page, c.heading)
			named := codeWords(section)
			for _, field := range c.fields {
				if !slices.Contains(named, field) {
					t.Errorf("%s does not describe the field %s", c.page, field)
				}
			}
			for _, firstCell := range regexp.MustCompile(`(?m)^\|[^|]*`).FindAllString(section, -1) {
				for _, name := range codeWords(firstCell) {
					if !slices.Contains(c.fields, name) {
						t.Errorf("%s describes the field %s, which does not exist", c.page, name)
					}
				}
			}
		})
	}
}

// jsonNames returns the JSON names of a type's fields at any depth, except within the types in skip.
func jsonNames(of reflect.Type, skip ...reflect.Type) (names []string) {
	for of.Kind() == reflect.Slice || of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	if of.Kind() != reflect.Struct || slices.Contains(skip, of) {
		return nil
	}
	for field := range of.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name != "" {
			names = append(names, name)
		}
		names = append(names, jsonNames(field.Type, skip...)...)
	}
	return names
}

// sectionOf returns the text of a page from a heading to the next one.
func sectionOf(t *testing.T, page, heading string) string {
	t.Helper()
	text, err := fs.ReadFile(docs.Files, page)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(text), "# "+heading+"\n")
	if !found {
		t.Fatalf("%s has no heading %s", page, heading)
	}
	section, _, _ := strings.Cut(rest, "\n#")
	return section
}

// codeWords returns the names in backticks, split at dots.
func codeWords(text string) (words []string) {
	for _, match := range regexp.MustCompile("`([a-z_.]+)`").FindAllStringSubmatch(text, -1) {
		words = append(words, strings.Split(match[1], ".")...)
	}
	return words
}
