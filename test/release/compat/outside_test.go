package compat

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/fakebroker"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/process"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

// TestOutsideProgram builds and runs the latest release's examples/embed as another module, which imports this one
// through replace.
func TestOutsideProgram(t *testing.T) {
	tier.Run(t)
	checkout, err := filepath.Abs(root)
	must(t, err)
	address := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	source := strings.Replace(string(read(t, latest+"/embed/main.go")), `"localhost:8080"`, strconv.Quote(address), 1)

	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(source), 0o644))
	must(t, os.WriteFile(filepath.Join(dir, "go.sum"), read(t, root+"/go.sum"), 0o644))
	output(t, dir, "go", "mod", "init", "outside")
	output(t, dir, "go", "mod", "edit", "-require", module+"@v0.0.0", "-replace", module+"="+checkout)
	output(t, dir, "go", "build", "-mod=mod", "-o", "outside", ".")

	command := exec.Command(filepath.Join(dir, "outside"), laggingCluster(t)...)
	command.Dir = dir
	command.Env = append(os.Environ(), "HOME="+dir) // The program keeps its state file there.
	program, err := process.Start(command, filepath.Join(dir, "log"))
	must(t, err)
	defer program.Kill()
	const lag = `kafka_retention_group_lag_records{consumergroup="billing",partition="0",topic="orders"} 7`
	wait.Until(t, endtoend.Patience, lag, func() bool { return strings.Contains(scrape(t, address), lag) })
}

// scrape returns the metrics at an address, or nothing if they cannot be read.
func scrape(t *testing.T, address string) string {
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address+"/metrics", nil)
	must(t, err)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return ""
	}
	defer func() { _ = response.Body.Close() }()
	page, err := io.ReadAll(response.Body)
	must(t, err)
	return string(page)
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
		_, err := c.Produce(ctx, "orders", 0, fakebroker.Record{Timestamp: model.InstantOf(time.Now()), Value: []byte("x")})
		must(t, err)
	}
	must(t, c.Commit(ctx, "billing", "orders", 0, 3))
	return c.Addresses()
}
