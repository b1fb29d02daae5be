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

// order returns the top-level folders as architecture.md lists them. Each may import only those before it.
func order(t *testing.T) (folders []string) {
	t.Helper()
	page, err := os.ReadFile("../../../docs/development/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range regexp.MustCompile(`(?m)^\| \[([a-z]+)\]\(`).FindAllStringSubmatch(string(page), -1) {
		folders = append(folders, row[1])
	}
	return folders
}

func folderOf(pkg string) string {
	folder, _, _ := strings.Cut(pkg, "/")
	return folder
}

func within(path string, roots ...string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return strings.HasPrefix(path+"/", root+"/") })
}

// allows reports whether pkg, a path within the module, may import the full import path imported.
func allows(folders []string, pkg, imported string) bool {
	doesNoIO := within(pkg, "model", "predictor", "advice")
	rank := slices.Index(folders, folderOf(pkg))
	if ours, isOurs := strings.CutPrefix(imported, module+"/"); isOurs {
		if doesNoIO && within(ours, "internal/input", "connection", "collector") {
			return false
		}
		if within(pkg, "advice") && within(ours, "advice/findings", "advice/capacity", "advice/whatif") {
			return pkg == "advice/whatif" && ours == "advice/capacity"
		}
		return slices.Contains(folders[:rank+1], folderOf(ours))
	}
	isThirdParty := strings.Contains(imported, ".")
	switch {
	case doesNoIO:
		return !isThirdParty && !within(imported, "os", "net", "log", "syscall")
	case within(pkg, "query/answers", "collector/disk"):
		return !isThirdParty
	case within(imported, "github.com/twmb"):
		return within(pkg, "collector", "connection", writer)
	case within(imported, "github.com/prometheus/client_golang"):
		return within(pkg, "metrics", "web", "exporter", "embedded")
	}
	return true
}

// productImports returns the direct imports of each package, without main, tests and examples.
func productImports(t *testing.T) map[string][]string {
	t.Helper()
	tier.Uncached()
	list := exec.CommandContext(t.Context(), "go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./...")
	list.Dir, list.Stderr = "../../..", t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	imports := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		pkg, inFolder := strings.CutPrefix(fields[0], module+"/")
		if inFolder && !within(pkg, "test", "examples") {
			imports[pkg] = fields[1:]
		}
	}
	return imports
}

func TestNoFolderImportsALaterOne(t *testing.T) {
	tier.Run(t)
	folders := order(t)
	for pkg, paths := range productImports(t) {
		if !slices.Contains(folders, folderOf(pkg)) {
			t.Errorf("docs/development/architecture.md lacks the folder of %s", pkg)
			continue
		}
		for _, path := range paths {
			if !allows(folders, pkg, path) {
				t.Errorf("%s may not import %s", pkg, path)
			}
		}
	}
}

func TestEachFolderHasADocFile(t *testing.T) {
	for _, folder := range order(t) {
		if _, err := os.Stat(filepath.Join("../../..", folder, "doc.go")); err != nil {
			t.Error(err)
		}
	}
}

func TestForbiddenImportsAreRejected(t *testing.T) {
	folders := order(t)
	for pkg, paths := range map[string][]string{
		"model":           {module + "/predictor", "os", "gopkg.in/yaml.v3"},
		"predictor":       {module + "/collector", module + "/internal/input", module + "/verdict/alertconfig", "net/http"},
		"advice":          {module + "/exporter", "github.com/twmb/franz-go/pkg/kmsg"},
		"advice/capacity": {module + "/advice/whatif", module + "/advice/findings"},
		"query/answers":   {"github.com/alecthomas/kingpin/v2", module + "/web/api"},
		"collector":       {module + "/predictor", "github.com/prometheus/client_golang/prometheus"},
		"exporter":        {module + "/cli", "github.com/twmb/franz-go/pkg/kmsg"},
		"cli":             {module + "/test/helpers/kafka"},
	} {
		for _, path := range paths {
			if allows(folders, pkg, path) {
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
