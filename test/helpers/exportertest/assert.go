package exportertest

import (
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"
)

// Has fails the test unless the page has each of the lines.
func Has(t *testing.T, page string, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if !strings.Contains("\n"+page, "\n"+line+"\n") {
			t.Errorf("page lacks %q; it has:\n%s", line, SamplesLike(page, line))
		}
	}
}

// HasNot fails the test if any line of the page starts with one of the prefixes.
func HasNot(t *testing.T, page string, prefixes ...string) {
	t.Helper()
	for _, prefix := range prefixes {
		if strings.Contains("\n"+page, "\n"+prefix) {
			t.Errorf("page has %s*:\n%s", prefix, SamplesLike(page, prefix))
		}
	}
}

// SamplesLike returns the samples whose metric name starts like that of line.
func SamplesLike(page, line string) string {
	name := regexp.MustCompile(`^[a-z_]+`).FindString(line)
	var out []string
	for sample := range strings.Lines(page) {
		if strings.HasPrefix(sample, name) {
			out = append(out, strings.TrimSpace(sample))
		}
	}
	return strings.Join(out, "\n")
}

var update = flag.Bool("update", false, "rewrite the golden files; commit only differences that you understand")

// CompareGolden fails the test if got differs from the file. With -update it rewrites the file.
func CompareGolden(t *testing.T, path, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got == string(want) {
		return
	}
	gotLines, wantLines := strings.Split(got, "\n"), strings.Split(string(want), "\n")
	for i := range min(len(gotLines), len(wantLines)) {
		if gotLines[i] != wantLines[i] {
			t.Fatalf("%s line %d:\n got %s\nwant %s", path, i+1, gotLines[i], wantLines[i])
		}
	}
	t.Fatalf("%s: got %d lines, want %d", path, len(gotLines), len(wantLines))
}
