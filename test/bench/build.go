package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"kafka-retention-exporter/test/helpers/releases"
)

// version is a built exporter and the directory of the rule files that ship with it.
type version struct{ binary, alerts string }

// versions are the two exporters that a trial compares.
type versions struct{ release, current version }

// rulesFile has the default rules of each version.
const rulesFile = "rules.yml"

// stateFlags give an exporter a state file of its own.
func stateFlags(dir, name string) []string {
	return []string{"--state.file=" + filepath.Join(dir, name+".state")}
}

func buildVersions(ctx context.Context, dir string) (v versions, err error) {
	if v.release, err = buildRelease(ctx, dir); err != nil {
		return v, err
	}
	v.current, err = build(ctx, ".", dir)
	return v, err
}

// build compiles the module in source into dir.
func build(ctx context.Context, source, dir string) (version, error) {
	alerts, err := filepath.Abs(filepath.Join(source, "alerts"))
	if err != nil {
		return version{}, err
	}
	v := version{binary: filepath.Join(dir, "kafka-retention-exporter"), alerts: alerts}
	_, err = output(ctx, "go", "build", "-C", source, "-buildvcs=false", "-o", v.binary, ".")
	return v, err
}

// buildRelease extracts the latest release from the history of the current directory and compiles it.
func buildRelease(ctx context.Context, dir string) (version, error) {
	source := filepath.Join(dir, "release-source")
	if err := os.Mkdir(source, 0o755); err != nil {
		return version{}, err
	}
	if _, err := output(ctx, "git", "archive", "-o", source+".tar", releases.Latest().Commit); err != nil {
		return version{}, fmt.Errorf("the benchmark needs a clone with its history: %w", err)
	}
	if _, err := output(ctx, "tar", "-xf", source+".tar", "-C", source); err != nil {
		return version{}, err
	}
	return build(ctx, source, source)
}

func output(ctx context.Context, command ...string) (string, error) {
	text, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", strings.Join(command, " "), err, text)
	}
	return string(text), nil
}
