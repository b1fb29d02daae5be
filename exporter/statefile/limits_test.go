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

func TestUTF16IsNamed(t *testing.T) {
	wide := strings.Join(strings.Split(headerPrefix, ""), "\x00")
	for _, start := range []string{"\xff\xfe", "\xfe\xff\x00", "", "\x00"} {
		_, _, err := Decode(strings.NewReader(start + wide))
		if !errors.Is(err, ErrForeign) || !strings.Contains(err.Error(), "UTF-16") {
			t.Errorf("%q: got %v", start, err)
		}
	}
}
