package security

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// The documented ACL tables must list exactly the cases of TestSecuredBroker.
func TestACLTableMatchesTestCases(t *testing.T) {
	text, err := os.ReadFile("../../../docs/reference/permissions.md")
	if err != nil {
		t.Fatal(err)
	}
	exporter, _, _ := strings.Cut(string(text), protectSection)
	one, more, _ := strings.Cut(exporter, "\n## ")
	var names []string
	for _, d := range degradations() {
		names = append(names, d.name)
	}
	for _, c := range []struct {
		table string
		want  []string
	}{{one, names}, {more, []string{withoutGroups, withoutACLs, withoutConfigs}}} {
		if got := firstCells(c.table); !slices.Equal(got, c.want) {
			t.Errorf("the table lists %q, the test covers %q", got, c.want)
		}
	}
}

// firstCells returns the first cell of each row below a table's head. It leaves out the ACL on a connect-topic, which
// collector/positions tests.
func firstCells(text string) (cells []string) {
	_, rows, _ := strings.Cut(text, "\n|---")
	for line := range strings.Lines(rows) {
		if cell, ok := strings.CutPrefix(line, "| "); ok && !strings.HasPrefix(cell, "Read on a `connect-topic`") {
			cell, _, _ = strings.Cut(cell, " | ")
			cells = append(cells, strings.ReplaceAll(cell, "`", ""))
		}
	}
	return cells
}
