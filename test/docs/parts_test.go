package docs_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
)

var getenvCall = regexp.MustCompile(`os\.Getenv\("(KRE_[A-Z_]+)"\)`)

// longForm matches a test of which test/run leaves out a part.
var longForm = regexp.MustCompile(`tier\.(Is)?Full\(|kafkatest\.(Start|Require)`)

// TestEveryLongFormIsInAStep checks the list of test/full against the tree, the manual and the workflow.
func TestEveryLongFormIsInAStep(t *testing.T) {
	tier.Uncached()
	list, err := exec.CommandContext(t.Context(), "../full", "--list").Output()
	if err != nil {
		t.Fatal(err)
	}
	manual := textOf(t, "../../docs/development/testing.md")
	_, weekly, _ := strings.Cut(textOf(t, "../../.github/workflows/ci.yml"), "step: [")
	weekly, _, _ = strings.Cut(weekly, "]")
	for line := range strings.Lines(string(list)) {
		step := strings.Fields(line)[0]
		if !strings.Contains(manual, "`"+step+"`") {
			t.Errorf("docs/development/testing.md does not name the step %s", step)
		}
		if !slices.Contains(strings.Split(weekly, ", "), step) {
			t.Errorf("the weekly workflow does not run the step %s", step)
		}
	}
	words := strings.Fields(string(list))
	if !slices.Contains(words, "fuzz") {
		t.Error("test/full does not fuzz")
	}
	err = fs.WalkDir(os.DirFS("../.."), ".", func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && path != "." && (e.Name()[0] == '.' || e.Name() == "testdata"):
			return fs.SkipDir
		case strings.HasSuffix(path, "_test.go") && !slices.Contains(words, strings.TrimSuffix("./"+filepath.Dir(path), "/.")):
			_, err := os.Stat(filepath.Join("../..", filepath.Dir(path), "go.mod"))
			if isModule := err == nil; isModule || longForm.MatchString(textOf(t, "../../"+path)) {
				t.Errorf("no step of test/full runs %s", path)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestLongFormsAreRun checks that test/full or test/measure sets every variable without which a test is skipped.
func TestLongFormsAreRun(t *testing.T) {
	variables := testSwitches(t, "../..")
	if len(variables) < 3 {
		t.Fatalf("found only the variables %v", variables)
	}
	scripts := textOf(t, "../full") + textOf(t, "../measure")
	for _, name := range variables {
		if !strings.Contains(scripts, name+"=1") {
			t.Errorf("no script sets %s", name)
		}
	}
}

// testSwitches lists the environment variables that enable tests. KRE_CACHE is a path, not a switch.
func testSwitches(t *testing.T, root string) (names []string) {
	t.Helper()
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && len(e.Name()) > 2 && e.Name()[0] == '.':
			return filepath.SkipDir
		case !strings.HasSuffix(path, ".go"):
			return nil
		}
		text, err := os.ReadFile(path)
		for _, found := range getenvCall.FindAllStringSubmatch(string(text), -1) {
			if name := found[1]; name != "KRE_CACHE" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}
