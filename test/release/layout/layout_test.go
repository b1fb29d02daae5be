package layout

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
)

const module = "kafka-retention-exporter"

// graph maps a package to the packages that it points to.
type graph map[string][]string

// reachable returns the packages at the end of any path that starts at from.
func (g graph) reachable(from string) []string {
	found := slices.Clone(g[from])
	for i := 0; i < len(found); i++ {
		for _, next := range g[found[i]] {
			if !slices.Contains(found, next) {
				found = append(found, next)
			}
		}
	}
	return found
}

// architecture is what the page allows.
type architecture struct {
	flow      graph // the picture: data flows from the key to the values
	mayImport graph // the tables; transitive
}

// readArchitecture parses the page. The picture and the import column name a package by its
// path or any unique end of it.
func readArchitecture(t *testing.T) architecture {
	t.Helper()
	page, err := os.ReadFile("../../../docs/development/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile("(?m)^\\| `([a-z0-9/]+)` \\| [^|]+ \\|([a-z0-9/, ]*)\\|$").FindAllStringSubmatch(string(page), -1)
	resolve := func(name string) string {
		var paths []string
		for _, row := range rows {
			if row[1] == name {
				return name
			}
			if strings.HasSuffix(row[1], "/"+name) {
				paths = append(paths, row[1])
			}
		}
		if len(paths) != 1 {
			t.Fatalf("%q names the packages %v, want one", name, paths)
		}
		return paths[0]
	}
	a := architecture{flow: graph{}, mayImport: graph{}}
	for _, row := range rows {
		a.mayImport[row[1]] = nil
		for name := range strings.FieldsSeq(strings.ReplaceAll(row[2], ",", " ")) {
			a.mayImport[row[1]] = append(a.mayImport[row[1]], resolve(name))
		}
	}
	// Nodes that are not packages start with a capital.
	for _, arrow := range regexp.MustCompile(`(?m)^ +([a-z]+) -->\|.*\| ([a-z]+)$`).FindAllStringSubmatch(string(page), -1) {
		from := resolve(arrow[1])
		a.flow[from] = append(a.flow[from], resolve(arrow[2]))
	}
	return a
}

func within(path string, roots ...string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return strings.HasPrefix(path+"/", root+"/") })
}

// allows reports whether pkg, a path within the module, may import the full import path imported.
func (a architecture) allows(pkg, imported string) bool {
	if ours, ok := strings.CutPrefix(imported, module+"/"); ok {
		if ours == "internal/input" {
			return !within(pkg, "model", "predictor", "advice")
		}
		return ours == "model" || slices.Contains(a.mayImport.reachable(pkg), ours)
	}
	switch thirdParty := strings.Contains(imported, "."); {
	case within(pkg, "model", "predictor", "advice") && !within(pkg, "test/backtest"):
		return !thirdParty && !within(imported, "os", "net", "log", "syscall")
	case within(pkg, "answers", "memory", "collector/disk", "test/backtest"):
		return !thirdParty
	case within(imported, "github.com/twmb"):
		return within(pkg, "collector", "connection/kafkaconn", writer)
	case within(imported, "github.com/prometheus/client_golang"):
		return within(pkg, "exporter", "embedded", "exporter/app")
	}
	return true
}

// productImports returns the direct imports of each package, without tests, test helpers and examples.
func productImports(t *testing.T) graph {
	t.Helper()
	tier.Uncached()
	list := exec.CommandContext(t.Context(), "go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./...")
	list.Dir, list.Stderr = "../../..", t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	imports := graph{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		pkg, inFolder := strings.CutPrefix(fields[0], module+"/")
		switch {
		case !inFolder:
			imports["main"] = fields[1:]
		case pkg == "test/docs", !within(pkg, "test", "examples") && !testHelper.MatchString(pkg):
			imports[pkg] = fields[1:]
		}
	}
	return imports
}

var testHelper = regexp.MustCompile(`internal/.*\wtest$`)

func TestImportsFollowTheTables(t *testing.T) {
	a, imports := readArchitecture(t), productImports(t)
	for pkg, paths := range imports {
		if _, listed := a.mayImport[pkg]; !listed {
			t.Errorf("docs/development/architecture.md lacks %s", pkg)
		}
		for _, path := range paths {
			if !a.allows(pkg, path) {
				t.Errorf("%s may not import %s", pkg, path)
			}
		}
	}
	for pkg := range a.mayImport {
		if _, exists := imports[pkg]; !exists {
			t.Errorf("docs/development/architecture.md lists %s, which does not exist", pkg)
		}
		if slices.Contains(a.mayImport.reachable(pkg), pkg) {
			t.Errorf("the tables allow a cycle through %s", pkg)
		}
	}
}

func TestNoPackageImportsALaterStageOfThePicture(t *testing.T) {
	a := readArchitecture(t)
	if !slices.Contains(a.flow.reachable("collector"), "metrics") {
		t.Fatalf("the picture does not lead from the collector to the metrics: %v", a.flow)
	}
	for pkg := range a.flow {
		for _, later := range a.flow.reachable(pkg) {
			if a.allows(pkg, module+"/"+later) {
				t.Errorf("data flows from %s to %s, but the first may import the second", pkg, later)
			}
		}
	}
}

func TestForbiddenImportsAreRejected(t *testing.T) {
	a := readArchitecture(t)
	for pkg, paths := range (graph{
		"model":     {module + "/predictor", "os", "gopkg.in/yaml.v3"},
		"predictor": {module + "/collector", module + "/internal/input", "net/http"},
		"advice":    {module + "/exporter", "github.com/twmb/franz-go/pkg/kmsg"},
		"answers":   {"github.com/alecthomas/kingpin/v2"},
		"collector": {module + "/predictor", "github.com/prometheus/client_golang/prometheus"},
		"exporter":  {module + "/collector", "github.com/twmb/franz-go/pkg/kmsg"},
		"main":      {module + "/test/helpers/kafka"},
	}) {
		for _, path := range paths {
			if a.allows(pkg, path) {
				t.Errorf("%s is allowed to import %s", pkg, path)
			}
		}
	}
}

func TestMainIsAloneInTheRoot(t *testing.T) {
	files, err := filepath.Glob("../../../*.go")
	if err != nil || !slices.Equal(files, []string{"../../../main.go"}) {
		t.Errorf("the root has %v (%v), want only main.go", files, err)
	}
}
