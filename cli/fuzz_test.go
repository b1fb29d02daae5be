package cli

import (
	"io"
	"os"
	"path/filepath"
	"testing"
)

// FuzzConfiguration checks that no file causes a panic or is accepted without brokers.
func FuzzConfiguration(f *testing.F) {
	files, err := filepath.Glob("testdata/*.yml")
	if err != nil || len(files) == 0 {
		f.Fatal("no seeds", err)
	}
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		path := filepath.Join(t.TempDir(), "config.yml")
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
		s, done, err := load([]string{"--config.file=" + path}, emptyEnv, io.Discard)
		if err != nil || done {
			return
		}
		if _, err := s.appConfig(emptyEnv); err == nil && len(s.connection.Brokers) == 0 {
			t.Error("accepted without a broker")
		}
	})
}
