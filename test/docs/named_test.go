package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// namedTest matches a reference to a test: `package/dir.TestName`.
var namedTest = regexp.MustCompile("`([a-z/]+)\\.(Test[A-Za-z0-9_]+)`")

// evidenceHead matches the head of a table whose last column names tests.
var evidenceHead = regexp.MustCompile(`(?i)\| (test|real broker) \|\s*$`)

// TestTablesNameTestsThatExist: each test named under docs exists, and a table with a column of tests
// names one in every row.
func TestTablesNameTestsThatExist(t *testing.T) {
	files, err := filepath.Glob("../../docs/*/*.md")
	if err != nil || len(files) < 2 {
		t.Fatalf("files of docs: %v, %v", files, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		needsTest := false
		for line := range strings.Lines(string(text)) {
			row := strings.HasPrefix(line, "|") && !strings.HasPrefix(line, "|---")
			named := namedTest.FindAllStringSubmatch(line, -1)
			if row && len(named) == 0 && needsTest {
				t.Errorf("%s: no test is named in %q", file, line)
			}
			switch {
			case evidenceHead.MatchString(line):
				needsTest = true
			case !strings.HasPrefix(line, "|"):
				needsTest = false
			}
			for _, name := range named {
				if !testExists(t, name[1], name[2]) {
					t.Errorf("%s names %s, which package %s does not have", file, name[2], name[1])
				}
			}
		}
	}
}

func testExists(t *testing.T, dir, name string) bool {
	t.Helper()
	sources, err := filepath.Glob(filepath.Join("../..", dir, "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range sources {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), "\nfunc "+name+"(t *testing.T)") {
			return true
		}
	}
	return false
}
