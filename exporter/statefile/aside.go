package statefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// setAside moves the contents of a damaged file to PATH.damaged-NUMBER and leaves an empty file, so that a
// symbolic link to it stays valid. It returns the new name, or "" if the file is missing or empty.
func setAside(path string) (name string, err error) {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	if info, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
		return "", nil
	}
	reserved, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".damaged-*")
	if err != nil {
		return "", fmt.Errorf("set the damaged file aside: %w", err)
	}
	_ = reserved.Close() // nothing was written
	if err := os.Rename(path, reserved.Name()); err != nil {
		_ = os.Remove(reserved.Name())
		return "", fmt.Errorf("set the damaged file aside: %w", err)
	}
	return reserved.Name(), os.WriteFile(path, nil, 0o600)
}
