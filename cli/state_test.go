package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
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

// Losses before, during and after two SIGKILLs must add up, and the time of the first loss must not
// change.
func TestLossesSurviveAKill(t *testing.T) {
	tier.Full(t)
	ctx := t.Context()
	// A log start offset far from any group may be read only once per check interval.
	c, err := fakebroker.Start(ctx, fakebroker.Options{CheckInterval: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	must(t, c.CreateTopic(ctx, "orders", 1, nil))
	for range 10 {
		records := make([]fakebroker.Record, 10)
		for i := range records {
			records[i] = fakebroker.Record{Timestamp: model.InstantOf(time.Now()), Value: []byte("x")}
		}
		_, err := c.Produce(ctx, "orders", 0, records...)
		must(t, err)
	}
	must(t, c.Commit(ctx, "billing", "orders", 0, 10))

	binary, file := endtoend.Build(t), filepath.Join(t.TempDir(), "state")
	kill, awaitMetric := startWithStateFile(t, binary, file, c.Addresses())
	awaitMetric("lost_records_total", "0")
	must(t, c.DeleteRecords(ctx, "orders", 0, 30))
	awaitMetric("lost_records_total", "20")
	since := awaitMetric("loss_timestamp_seconds", `1\.\d+e\+09`)
	awaitFileContains(t, file, `"l":20,`)
	kill()

	must(t, c.DeleteRecords(ctx, "orders", 0, 50))
	kill, awaitMetric = startWithStateFile(t, binary, file, c.Addresses())
	awaitMetric("lost_records_total", "40")
	if got := awaitMetric("loss_timestamp_seconds", `1\.\d+e\+09`); got != since {
		t.Errorf("loss time %s after the kill, %s before it", got, since)
	}
	awaitFileContains(t, file, `"l":40,`)
	kill()

	kill, awaitMetric = startWithStateFile(t, binary, file, c.Addresses())
	awaitMetric("lost_records_total", "40")
	must(t, c.DeleteRecords(ctx, "orders", 0, 60))
	awaitMetric("lost_records_total", "50")
	if got := awaitMetric("loss_timestamp_seconds", `1\.\d+e\+09`); got != since {
		t.Errorf("loss time %s after two kills, %s before them", got, since)
	}

	// A process that is locked out takes over when the holder is killed.
	awaitFileContains(t, file, `"l":50,`)
	second := endtoend.Run(t, binary, c.Addresses(), nil, "--state.file="+file)
	second.Await(t, "a locked file", endtoend.Patience, func(p endtoend.Page) bool { return p["state_file_write_failing"] == 1 })
	kill()
	must(t, c.DeleteRecords(ctx, "orders", 0, 70))
	awaitFileContains(t, file, `"l":60,`)
}

// startWithStateFile starts the binary. awaitMetric waits until a group metric matches a pattern
// and returns its value.
func startWithStateFile(t *testing.T, binary, file string, brokers []string) (kill func(), awaitMetric func(metric, value string) string) {
	t.Helper()
	listen := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	log := filepath.Join(t.TempDir(), "log")
	p, err := process.Start(exec.Command(binary, "--kafka.brokers="+strings.Join(brokers, ","), "--poll.interval=200ms",
		"--web.listen-address="+listen, "--state.file="+file, "--metrics.detail=full"), log)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Stop(10 * time.Second) })
	awaitMetric = func(metric, value string) string {
		t.Helper()
		series := regexp.MustCompile(`(?m)^kafka_retention_group_` + metric + `\{.*\} (` + value + `)$`)
		return series.FindStringSubmatch(awaitBody(t, "http://"+listen+"/metrics", series.MatchString))[1]
	}
	return func() { _ = p.Signal(syscall.SIGKILL); <-p.Done() }, awaitMetric
}

func awaitFileContains(t *testing.T, path, want string) {
	t.Helper()
	wait.Until(t, 30*time.Second, path+" contains "+want, func() bool {
		text, err := os.ReadFile(path)
		return err == nil && strings.Contains(string(text), want)
	})
}
