package secretfile_test

import (
	"os"
	"path/filepath"
	"testing"

	"kafka-retention-exporter/connection/secretfile"
)

func TestSecretsKeepTheirBytes(t *testing.T) {
	for saved, want := range map[string]string{
		"caf\xe9\r\n": "caf\xe9", "a\rb\n": "a\rb", "$HOME${X}": "$HOME${X}", "\ufeffcafé": "café",
		"\xff\xfea\x00\n\x00": "a", "\xff\xfe\xc6\x5b": "密",
	} {
		path := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := secretfile.Read(path); err != nil || got != want {
			t.Errorf("%q: got %q, %v; want %q", saved, got, err, want)
		}
	}
}
