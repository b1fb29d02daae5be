package clientoptions

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/docs"
)

var update = flag.Bool("update", false, "write the generated tables into docs/")

func TestManualTables(t *testing.T) {
	const path = "../../docs/reference/connecting.md"
	have, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	tables := manualTable(Honoured, "Honoured") + "\n" + manualTable(Refused, "Refused")
	want, err := docs.Replace(string(have), "options", tables)
	switch {
	case err != nil:
		t.Fatal(err)
	case *update:
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	case want != string(have):
		t.Fatalf("the tables in %s are out of date: run make docs", path)
	}
}

// manualTable has one line per reason, with its properties and its JAAS options.
func manualTable(handling Handling, title string) string {
	var lines [][]string
	for column, place := range []Place{Property, JAAS} {
		for _, row := range Rows(place) {
			if row.Handling != handling {
				continue
			}
			reason, _, _ := strings.Cut(row.Reason, ";") // the error has the cure
			i := slices.IndexFunc(lines, func(line []string) bool { return line[0] == reason })
			if i < 0 {
				i, lines = len(lines), append(lines, []string{reason, "", ""})
			}
			lines[i][1+column] = strings.TrimPrefix(lines[i][1+column]+", "+abbreviated(row.Options()), ", ")
		}
	}
	return docs.Table([]string{title, "Properties", "JAAS options"}, lines)
}

// abbreviated writes neighbours a.b.c and a.b.d as a.b.{c,d}.
func abbreviated(names []string) string {
	var groups []string
	for len(names) > 0 {
		parts := strings.SplitAfterN(names[0], ".", 3)
		prefix := strings.Join(parts[:len(parts)-1], "")
		var ends []string
		for len(names) > 0 && strings.HasPrefix(names[0], prefix) && (prefix != "" || ends == nil) {
			ends, names = append(ends, names[0][len(prefix):]), names[1:]
		}
		if len(ends) > 1 {
			ends = []string{"{" + strings.Join(ends, ",") + "}"}
		}
		groups = append(groups, "`"+prefix+ends[0]+"`")
	}
	return strings.Join(groups, ", ")
}
