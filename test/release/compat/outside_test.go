package compat

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/fakebroker"
	"kafka-retention-exporter/test/tier"
)

// TestOutsideProgram builds and runs another module that imports this one through replace.
func TestOutsideProgram(t *testing.T) {
	tier.Run(t)
	checkout, err := filepath.Abs(root)
	must(t, err)
	eachUser(t, func(t *testing.T, folder string) {
		dir := t.TempDir()
		must(t, os.CopyFS(dir, os.DirFS(filepath.Join(folder, "outside"))))
		must(t, os.WriteFile(filepath.Join(dir, "go.sum"), read(t, root+"/go.sum"), 0o644))
		output(t, dir, "go", "mod", "edit", "-replace", module+"="+checkout)
		if got := output(t, dir, "go", "run", "-mod=mod", ".", laggingCluster(t)[0]); got != "lag 7\n" {
			t.Errorf("the program printed %q, want lag 7", got)
		}
	})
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
