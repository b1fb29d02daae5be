package licenses

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/licensecheck"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	root = "../../.."
	// Kerberos needs this module. Its licence is the one exception, which docs/reference/deployment.md names.
	exceptedModule, exceptedLicense = "github.com/hashicorp/go-uuid", "MPL-2.0"
	// minKnownPercent is how much of a licence file must be known text. The rest is room for copyright lines.
	minKnownPercent = 75
)

var (
	allowed = regexp.MustCompile(`^(Apache-2\.0|MIT|BSD-[23]-Clause|ISC)$`)
	heading = regexp.MustCompile(`(?m)^==> (\S+): (\S+) \(.*\)$`)
)

// file is a licence or a notice of a module.
type file struct{ module, name, text string }

// linkedFiles runs packaging/licenses for the program in dir.
func linkedFiles(t *testing.T, dir, goos string) ([]file, error) {
	t.Helper()
	script, err := filepath.Abs(root + "/packaging/licenses")
	harness.Must(t, err)
	var problems strings.Builder
	tier.Uncached()
	cmd := exec.CommandContext(t.Context(), script)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), "GOOS="+goos), &problems
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, &problems)
	}
	var files []file
	texts := heading.Split(string(out), -1)[1:]
	for i, found := range heading.FindAllStringSubmatch(string(out), -1) {
		files = append(files, file{found[1], found[2], texts[i]})
	}
	return files, nil
}

// check returns an error if the file has a licence that is not allowed, or terms that are not known.
func (f file) check() error {
	name := path.Base(f.name)
	if name == "PATENTS" { // It grants more rights, and is no licence.
		return nil
	}
	found := licensecheck.Scan([]byte(f.text))
	for _, license := range found.Match {
		isException := f.module == exceptedModule && license.ID == exceptedLicense
		if !allowed.MatchString(license.ID) && !isException {
			return fmt.Errorf("%s: %s has the licence %s", f.module, f.name, license.ID)
		}
	}
	if !strings.HasPrefix(name, "NOTICE") && found.Percent < minKnownPercent {
		return fmt.Errorf("%s: only %.0f %% of %s is a known licence", f.module, found.Percent, f.name)
	}
	return nil
}

func checkProgram(t *testing.T, dir, goos string) error {
	t.Helper()
	files, err := linkedFiles(t, dir, goos)
	for _, f := range files {
		err = errors.Join(err, f.check())
	}
	return err
}

func TestBinaryLinksOnlyAllowedLicenses(t *testing.T) {
	tier.Run(t)
	for _, goos := range []string{"linux", "darwin"} {
		if err := checkProgram(t, root, goos); err != nil {
			t.Errorf("%s: %v", goos, err)
		}
	}
}

func TestNoticesAndLicensesOfCopiedPackagesArePrinted(t *testing.T) {
	files, err := linkedFiles(t, root, "linux")
	harness.Must(t, err)
	for module, name := range map[string]string{
		"Go":                            "LICENSE",
		exceptedModule:                  "LICENSE",
		"github.com/prometheus/common":  "NOTICE",
		"github.com/klauspost/compress": "zstd/internal/xxhash/LICENSE.txt",
	} {
		if !slices.ContainsFunc(files, func(f file) bool { return f.module == module && f.name == name }) {
			t.Errorf("%s of %s is missing", name, module)
		}
	}
}

// TestOtherLicensesAreRefused links a made-up module into a program.
func TestOtherLicensesAreRefused(t *testing.T) {
	apache, err := os.ReadFile(root + "/LICENSE")
	harness.Must(t, err)
	const gpl = `This program is free software: you can redistribute it and/or modify it under the terms of the GNU General Public
License as published by the Free Software Foundation, either version 3 of the License, or (at your option) any later version.`
	const mpl = `This Source Code Form is subject to the terms of the Mozilla Public License, v. 2.0. If a copy of the MPL was not
distributed with this file, You can obtain one at http://mozilla.org/MPL/2.0/.`
	for name, c := range map[string]struct {
		files map[string]string
		want  string // This is part of the error, or empty if the module is allowed.
	}{
		"Apache":                  {map[string]string{"LICENSE": string(apache)}, ""},
		"GPL":                     {map[string]string{"COPYING": gpl}, "GPL-3.0"},
		"GPL of a copied package": {map[string]string{"LICENSE": string(apache), "copied/LICENSE": gpl}, "GPL-3.0"},
		"MPL of another module":   {map[string]string{"LICENSE": mpl}, "MPL-2.0"},
		"terms of its own":        {map[string]string{"LICENSE": "Do not use this at work."}, "known licence"},
		"no licence":              {nil, "has no licence file"},
	} {
		t.Run(name, func(t *testing.T) {
			err := checkProgram(t, programWithLibrary(t, c.files), "linux")
			if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("got the error %v, want %q", err, c.want)
			}
		})
	}
}

// A vendor folder does not tell go list where a module's directory is.
func TestVendoredModulesAreAnError(t *testing.T) {
	vendor := exec.CommandContext(t.Context(), "go", "mod", "vendor")
	vendor.Dir = programWithLibrary(t, nil)
	harness.Must(t, vendor.Run())
	if err := checkProgram(t, vendor.Dir, "linux"); !strings.Contains(fmt.Sprint(err), "vendored") {
		t.Errorf("got the error %v, want one about vendoring", err)
	}
}

// programWithLibrary writes a program that links the package "copied" of a module with these files, and returns its directory.
func programWithLibrary(t *testing.T, files map[string]string) string {
	t.Helper()
	tree := fstest.MapFS{
		"go.mod":                   {Data: []byte("module program\ngo 1.21\nrequire example.com/library v1.0.0\nreplace example.com/library => ./library\n")},
		"main.go":                  {Data: []byte("package main\nimport _ \"example.com/library/copied\"\nfunc main() {}\n")},
		"library/go.mod":           {Data: []byte("module example.com/library\n")},
		"library/copied/copied.go": {Data: []byte("package copied\n")},
	}
	for name, text := range files {
		tree["library/"+name] = &fstest.MapFile{Data: []byte(text)}
	}
	dir := t.TempDir()
	harness.Must(t, os.CopyFS(dir, tree))
	return dir
}

func TestPanelTestInstallsNoGPLPackage(t *testing.T) {
	text, err := os.ReadFile(root + "/test/outputs/stack/testdata/grafana/package-lock.json")
	harness.Must(t, err)
	var lock struct {
		Packages map[string]struct{ License string }
	}
	harness.Must(t, json.Unmarshal(text, &lock))
	if lock.Packages["node_modules/@grafana/data"].License != "Apache-2.0" {
		t.Error("the lock file does not give the licence of @grafana/data as Apache-2.0")
	}
	for name, p := range lock.Packages {
		if strings.Contains(p.License, "GPL") {
			t.Errorf("%s has the licence %s", name, p.License)
		}
	}
}
