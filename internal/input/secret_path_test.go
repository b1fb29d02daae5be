package input

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

func TestMissingFileIsNamedOnlyIfItLooksLikeAPath(t *testing.T) {
	for path, shown := range map[string]bool{
		filepath.Join(t.TempDir(), "Missing", "File"): true,
		"/not-mounted/password":                       true,
		"./password":                                  true,
		"client.keytab":                               true,
		"hunter2":                                     false,
		"/hunter2":                                    false,
		"correct.horse":                               false,
		"/k3J/x9+Qw==":                                false,
		"wJalrXUtnFEMI/K7MDENG/bPxRfiCY":              false,
		"line one\n/etc/two.pem":                      false,
	} {
		_, err := ReadFile(path, MaxSettings)
		err = HideSecretPath(err)
		if !errors.Is(err, fs.ErrNotExist) || strings.Contains(err.Error(), path) != shown {
			t.Errorf("%q: have %v, want it shown: %t", path, err, shown)
		}
	}
}
