package names_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/helpers/names"
)

const root = "../../.."

// Every metric named in code, rules, dashboards, examples or docs must be served or recorded by a
// rule.
func TestEveryNameExists(t *testing.T) {
	known := append(names.Served(), recorded(t)...)
	used := map[string]int{}
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (path != root && strings.HasPrefix(entry.Name(), ".") || entry.Name() == "testdata"):
			return filepath.SkipDir
		case entry.IsDir() || !readable(path):
			return nil
		}
		text, err := os.ReadFile(path)
		for _, name := range namesIn(string(text)) {
			used[filepath.Ext(path)]++
			if !exists(name, known) {
				t.Errorf("%s: %s does not exist", path, name)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, ext := range []string{".go", ".md", ".yml", ".json"} {
		if used[ext] == 0 {
			t.Errorf("no names in files *%s: the test looks in the wrong place", ext)
		}
	}
}

// readable excludes binary files, and tests, which use nonexistent names on purpose.
func readable(path string) bool {
	return slices.Contains([]string{".go", ".md", ".yml", ".json", ".html", ".js", ".tmpl", ".sh"}, filepath.Ext(path)) && !strings.HasSuffix(path, "_test.go")
}

// namesIn returns the metric and recording rule names in text.
func namesIn(text string) []string {
	return regexp.MustCompile(`(?:\w+:)?\bkafka_retention(?:_\w*|:\w+)(?::\w+)?`).FindAllString(text, -1)
}

// exists reports whether name is known. A name that ends in an underscore is a prefix.
func exists(name string, known []string) bool {
	return slices.ContainsFunc(known, func(k string) bool {
		return k == name || strings.HasSuffix(name, "_") && strings.HasPrefix(k, name)
	})
}

// recorded returns the names of the recording rules.
func recorded(t *testing.T) (all []string) {
	t.Helper()
	text, err := alerts.Render(alerts.Default())
	if err != nil {
		t.Fatal(err)
	}
	for _, found := range regexp.MustCompile(`(?m)- record: (\S+)$`).FindAllStringSubmatch(string(text), -1) {
		all = append(all, found[1])
	}
	return all
}

func TestEveryServedNameIsDocumented(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, "docs/reference/metrics.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names.Served() {
		whole := regexp.MustCompile(`_(bucket|sum|count)$`).ReplaceAllString(name, "")
		if !strings.Contains(string(text), "| `"+name+"` |") && !strings.Contains(string(text), "| `"+whole+"` | histogram |") {
			t.Errorf("docs/reference/metrics.md lacks %s", name)
		}
	}
}

func TestNamesAreFoundInTexts(t *testing.T) {
	known := []string{"kafka_retention_up", "kafka_retention:alert:min"}
	for text, want := range map[string]bool{
		`kafka_retention_up{job="a"} == 0`:           true,
		"`kafka_retention_*` and kafka_retention_up": true,
		"kafka_retention:alert:min > 0":              true,
		"kafka_retention_group_lost > 0":             false,
		"kafka_retention:alert:max":                  false,
		"kafka_retention_upp":                        false,
		"pair:kafka_retention_group_lost:min":        false,
	} {
		all := slices.DeleteFunc(namesIn(text), func(name string) bool { return exists(name, known) })
		if got := len(all) == 0; got != want {
			t.Errorf("%q is valid: %t, want %t", text, got, want)
		}
	}
}
