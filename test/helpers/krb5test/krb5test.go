// Package krb5test provides krb5.conf files with the settings that distributions ship.
package krb5test

import (
	"embed"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Realm is the default realm of every file.
const Realm = "RETENTION.TEST"

//go:embed testdata
var files embed.FS

// Write writes the files and their includes with kdc as the only KDC. It returns the main files by distribution.
func Write(t *testing.T, kdc string) map[string]string {
	t.Helper()
	dir, paths := t.TempDir(), map[string]string{}
	fill := strings.NewReplacer("DIR", filepath.Join(dir, "testdata"), "KDC_ADDRESS", kdc).Replace
	err := fs.WalkDir(files, "testdata", func(name string, entry fs.DirEntry, err error) error {
		path := filepath.Join(dir, name)
		if err != nil {
			return err
		} else if entry.IsDir() {
			return os.Mkdir(path, 0o700)
		}
		text, err := files.ReadFile(name)
		if err != nil {
			return err
		}
		if filepath.Dir(name) == "testdata" {
			paths[strings.TrimSuffix(entry.Name(), ".conf")] = path
		}
		return os.WriteFile(path, []byte(fill(string(text))), 0o600)
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}
