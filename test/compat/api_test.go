package compat

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/fakebroker"
	"kafka-retention-exporter/test/tier"
)

const (
	module = "kafka-retention-exporter"
	root   = "../.."
)

var record = flag.Bool("record", false, "record the API and the names of this tree as the released ones")

// TestGoAPI runs apidiff over every package of the module, including those under test.
func TestGoAPI(t *testing.T) {
	tier.Run(t)
	const released = "test/compat/testdata/api.zip"
	apidiff := strings.TrimSpace(output(t, "../tools/apidiff", "go", "tool", "-n", "apidiff"))
	if *record {
		output(t, root, apidiff, "-m", "-w", released, module)
	}
	if changes := output(t, root, apidiff, "-m", "-incompatible", released, module); changes != "" {
		t.Errorf("incompatible with the released API:\n%s", changes)
	}
}

// TestOutsideProgram builds and runs another module that imports this one through replace.
func TestOutsideProgram(t *testing.T) {
	tier.Run(t)
	dir := t.TempDir()
	checkout, err := filepath.Abs(root)
	must(t, err)
	must(t, os.CopyFS(dir, os.DirFS("testdata/outside")))
	must(t, os.WriteFile(filepath.Join(dir, "go.sum"), read(t, root+"/go.sum"), 0o644))
	output(t, dir, "go", "mod", "edit", "-replace", module+"="+checkout)
	if got := output(t, dir, "go", "run", "-mod=mod", ".", laggingCluster(t)[0]); got != "lag 7\n" {
		t.Errorf("the program printed %q, want lag 7", got)
	}
}

// laggingCluster returns the addresses of a fake cluster where billing has read 3 of 10 records of orders.
func laggingCluster(t *testing.T) []string {
	t.Helper()
	ctx := t.Context()
	c, err := fakebroker.Start(ctx, fakebroker.Options{})
	must(t, err)
	t.Cleanup(func() { c.Close() })
	must(t, c.CreateTopic(ctx, "orders", 1, nil))
	for range 10 {
		_, err := c.Produce(ctx, "orders", 0, fakebroker.Record{Stamp: model.InstantOf(time.Now()), Value: []byte("x")})
		must(t, err)
	}
	must(t, c.Commit(ctx, "billing", "orders", 0, 3))
	return c.Addresses()
}

// output runs a program in dir and returns its standard output.
func output(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s%s", cmd, err, out, &stderr)
	}
	return string(out)
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return text
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
