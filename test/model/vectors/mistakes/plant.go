package mistakes

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Mistake is a mutant: one text replacement in a source file of package model or kafkalog.
type Mistake struct {
	Rule string // the broker rule it breaks
	Name string // the wrong behaviour
	File string // relative to the repository root
	Old  string // must occur exactly once in File
	New  string
}

// Outcome is the result of replaying the committed vectors on a mutant.
type Outcome struct {
	Mistake
	families []string // vector families that differ
	aborted  string   // set if the replay panicked or timed out
}

// Caught reports whether the replay failed.
func (o Outcome) Caught() bool { return len(o.families) > 0 || o.aborted != "" }

// NoticedBy lists the vector families that differ, or says how the replay was aborted.
func (o Outcome) NoticedBy() string {
	if o.aborted != "" {
		return o.aborted
	}
	return strings.Join(o.families, ", ")
}

// Plant builds the mutant and replays the committed vectors on it. root is the repository root. It
// returns an error if the replacement no longer applies or does not compile.
func Plant(ctx context.Context, root string, m Mistake) (Outcome, error) {
	dir, err := os.MkdirTemp("", "mistake-")
	if err != nil {
		return Outcome{}, fmt.Errorf("create the build directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	program, err := build(ctx, root, dir, m)
	if err != nil {
		return Outcome{}, fmt.Errorf("build mutant %q: %w", m.Name, err)
	}
	outcome, err := runSample(ctx, root, program)
	if err != nil {
		return Outcome{}, fmt.Errorf("replay with %q: %w", m.Name, err)
	}
	outcome.Mistake = m
	return outcome, nil
}

// build compiles test/model/vectors/sample against the mutant, using a compiler overlay.
func build(ctx context.Context, root, dir string, m Mistake) (program string, err error) {
	source, err := filepath.Abs(filepath.Join(root, m.File))
	if err != nil {
		return "", err
	}
	text, err := os.ReadFile(source)
	if err != nil {
		return "", err
	}
	if n := bytes.Count(text, []byte(m.Old)); n != 1 {
		return "", fmt.Errorf("%q occurs %d times in %s, want once", m.Old, n, m.File)
	}
	wrong := filepath.Join(dir, filepath.Base(m.File))
	if err := os.WriteFile(wrong, bytes.Replace(text, []byte(m.Old), []byte(m.New), 1), 0o644); err != nil {
		return "", err
	}
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {source: wrong}})
	if err != nil {
		return "", err
	}
	list := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(list, overlay, 0o644); err != nil {
		return "", err
	}
	program = filepath.Join(dir, "sample")
	compile := exec.CommandContext(ctx, "go", "build", "-ldflags=-s -w", "-overlay", list, "-o", program, "./test/model/vectors/sample")
	compile.Dir = root
	if out, err := compile.CombinedOutput(); err != nil {
		return "", fmt.Errorf("compile: %w\n%s", err, out)
	}
	return program, nil
}

// replayTimeout stops a mutant that loops forever. A normal replay takes about 0.1 s.
const replayTimeout = 2 * time.Minute

// runSample replays the committed vectors. Differences are expected and are not errors.
func runSample(ctx context.Context, root, program string) (Outcome, error) {
	limited, cancel := context.WithTimeout(ctx, replayTimeout)
	defer cancel()
	replay := exec.CommandContext(limited, program, filepath.Join(root, "model", "testdata", "vectors"))
	var stderr bytes.Buffer
	replay.Stderr = &stderr
	out, err := replay.Output()
	exit, exited := errors.AsType[*exec.ExitError](err)
	switch {
	case err == nil:
		return Outcome{}, nil
	case ctx.Err() != nil:
		return Outcome{}, ctx.Err()
	case limited.Err() != nil:
		return Outcome{aborted: "does not end"}, nil
	case exited && exit.ExitCode() == 1:
		return Outcome{families: families(string(out))}, nil
	case exited && bytes.Contains(stderr.Bytes(), []byte("panic: ")):
		return Outcome{aborted: "panics"}, nil
	}
	return Outcome{}, fmt.Errorf("%w\n%s", err, stderr.Bytes())
}

// families extracts family names from file names: "time" from "time-2026.jsonl.gz".
func families(files string) []string {
	var all []string
	for file := range strings.FieldsSeq(files) {
		family, _, _ := strings.Cut(file, "-")
		all = append(all, family)
	}
	return all
}
