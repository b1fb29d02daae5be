package compat

import (
	"bytes"
	"compress/gzip"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/internal/releases"
	"kafka-retention-exporter/test/tier"
)

// TestGoAPI covers every package of the module, including those under test.
func TestGoAPI(t *testing.T) {
	tier.Run(t)
	packages := loadPackages(t, root)
	if *recording != "" {
		// A release is recorded as it is, even if the present guard finds that it broke an older one.
		record(t, "api.txt", []byte(strings.Join(features(packages, nil), "\n")+"\n"))
		return
	}
	eachRelease(t, func(t *testing.T, r releases.Release) {
		lost := lostFeatures(releasedFeatures(t, r), packages)
		if r.Before("0.6.0") {
			lost = unreleased(lost, string(read(t, "testdata/api-changed-by-0.6.0.txt")))
		}
		if len(lost) > 0 {
			t.Errorf("these parts of the released API are gone or have changed:\n%s", strings.Join(lost, "\n"))
		}
	})
}

// lostFeatures returns the features of a release that the packages lack.
func lostFeatures(released []string, packages []*types.Package) []string {
	present := features(packages, released)
	return slices.DeleteFunc(slices.Clone(released), func(line string) bool {
		_, found := slices.BinarySearch(present, line)
		return found
	})
}

func releasedFeatures(t *testing.T, r releases.Release) []string {
	t.Helper()
	file, err := gzip.NewReader(bytes.NewReader(read(t, r.File("api.txt.gz"))))
	must(t, err)
	text, err := io.ReadAll(file)
	must(t, err)
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// loadPackages compiles the module in dir, and returns the types of its packages.
func loadPackages(t *testing.T, dir string) (packages []*types.Package) {
	t.Helper()
	const pathAndExportFile = `{{if .GoFiles}}{{.ImportPath}} {{.Export}}{{end}}`
	exportFiles := map[string]string{}
	for line := range strings.Lines(output(t, dir, "go", "list", "-export", "-f", pathAndExportFile, "./...")) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exportFiles[path] = file
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(exportFiles[path]) }
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", open)
	for path := range exportFiles {
		pkg, err := compiled.Import(path)
		must(t, err)
		if pkg.Name() == "main" {
			pkg = types.NewPackage(path, "main") // A command exports nothing, and its export data lacks its path.
		}
		packages = append(packages, pkg)
	}
	return packages
}
