package kafka

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// extraJars returns a directory for each Maven artifact (group:artifact:version:jar[:classifier]).
// Dependencies are not fetched: the broker either has those of a plugin's test jar or does not need
// them.
func extraJars(ctx context.Context, names []string) (dirs []string, err error) {
	for _, name := range names {
		dir, err := extraJar(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("resolve %s: %w", name, err)
		}
		dirs = append(dirs, dir)
	}
	return dirs, nil
}

// extraJar downloads one jar on first use, with the same locking and rename as jars.
func extraJar(ctx context.Context, name string) (dir string, err error) {
	cache, err := cacheDir()
	if err != nil {
		return "", err
	}
	cache = filepath.Join(cache, "extra")
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return "", err
	}
	dir = filepath.Join(cache, strings.ReplaceAll(name, ":", "_"))
	unlock, err := lockFile(ctx, dir+".lock")
	if err != nil {
		return "", err
	}
	defer unlock()
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	tmp, err := os.MkdirTemp(cache, "partial-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(tmp) }() // no-op after the rename
	if err := copyArtifact(ctx, name, tmp); err != nil {
		return "", err
	}
	if err := os.Chmod(tmp, 0o755); err != nil {
		return "", err
	}
	return dir, os.Rename(tmp, dir)
}

// copyArtifact runs Maven with the pom that pins the plugin's version.
func copyArtifact(ctx context.Context, name, dir string) error {
	file := filepath.Join(dir, "pom.xml")
	if err := os.WriteFile(file, pom, 0o644); err != nil {
		return err
	}
	mvn := exec.CommandContext(ctx, "mvn", "-q", "-B", "-f", file, "dependency:copy", "-Dartifact="+name, "-DoutputDirectory="+dir)
	if out, err := mvn.CombinedOutput(); err != nil {
		return fmt.Errorf("run mvn dependency:copy: %w\n%s", err, bytes.TrimSpace(out))
	}
	return nil
}
