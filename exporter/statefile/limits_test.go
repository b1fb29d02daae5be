package statefile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOversizedFileIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state")
	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, int64(maxFile)+1)); err != nil { // sparse
		t.Fatal(err)
	}
	if _, _, err := Load(path); err == nil || !strings.Contains(err.Error(), "too large") {
		t.Errorf("got %v", err)
	}
}
