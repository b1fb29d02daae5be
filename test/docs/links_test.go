package docs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestLinksResolve follows every relative link of every Markdown file, to its heading if it names one.
func TestLinksResolve(t *testing.T) {
	link := regexp.MustCompile(`\]\(([^):#]*)(?:#([^)]+))?\)`)
	err := fs.WalkDir(os.DirFS("../.."), ".", func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && path != "." && (e.Name()[0] == '.' || e.Name() == "testdata"):
			return fs.SkipDir
		case filepath.Ext(path) != ".md":
			return nil
		}
		page := filepath.Join("../..", path)
		for _, match := range link.FindAllStringSubmatch(textOf(t, page), -1) {
			target, anchor := page, match[2]
			if match[1] != "" {
				target = filepath.Join(filepath.Dir(page), match[1])
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: %v", path, err)
			} else if anchor != "" && !hasHeading(textOf(t, target), anchor) {
				t.Errorf("%s: %s has no heading %s", path, match[1], anchor)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func hasHeading(text, anchor string) bool {
	punctuation := regexp.MustCompile(`[^\w -]`)
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(text, -1) {
		if strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}

// TestPathsOutsideMarkdownResolve checks the pages that code, rules, dashboards, templates and examples name.
func TestPathsOutsideMarkdownResolve(t *testing.T) {
	reference := regexp.MustCompile(`\b(docs/[\w/-]+\.md|runbooks/Kafka\w+\.md)(?:#([\w-]+))?`)
	found := 0
	err := fs.WalkDir(os.DirFS("../.."), ".", func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && path != "." && (e.Name()[0] == '.' || e.Name() == "testdata" || path == "dist"):
			return fs.SkipDir
		case !e.Type().IsRegular() || filepath.Ext(path) == ".md" || path == "kafka-retention-exporter":
			return nil
		}
		text := textOf(t, filepath.Join("../..", path))
		if !strings.Contains(text, ".md") {
			return nil
		}
		for _, match := range reference.FindAllStringSubmatch(text, -1) {
			found++
			target := filepath.Join("../..", strings.Replace(match[1], "runbooks/", "alerts/runbooks/", 1))
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: %v", path, err)
			} else if match[2] != "" && !hasHeading(textOf(t, target), match[2]) {
				t.Errorf("%s: %s has no heading %s", path, match[1], match[2])
			}
		}
		return nil
	})
	if err != nil || found == 0 {
		t.Fatalf("found %d paths: %v", found, err)
	}
}

// The README links to the pages of the guide, and the manual's contents link to every page.
func TestReadmeIsShortAndLinksEveryPage(t *testing.T) {
	readme, contents := textOf(t, "../../README.md"), textOf(t, "../../docs/README.md")
	if len(readme) > 11_000 {
		t.Errorf("the README has %d bytes; move reference material to docs", len(readme))
	}
	for _, page := range pagesIn(t, "guide") {
		if !strings.Contains(readme, "](docs/"+page+")") {
			t.Errorf("the README does not link to %s", page)
		}
	}
	for _, page := range pagesIn(t, "*") {
		if !strings.Contains(contents, "]("+page+")") {
			t.Errorf("docs/README.md does not link to %s", page)
		}
	}
}
