package lagexporter

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// runJob reads a topic up to the present in a new member of the group "job". It returns the offsets [from, to) that it got.
func (tr *traffic) runJob() (from, to int64) {
	client := tr.Client(kgo.ConsumerGroup("job"), kgo.ConsumeTopics(tr.topic), kgo.DisableAutoCommit())
	defer client.Close()
	var records []*kgo.Record
	ctx, until := tr.Context(time.Minute), time.Now().Add(8*time.Second)
	for time.Now().Before(until) {
		fetches := client.PollFetches(ctx)
		tr.Must(fetches.Err())
		records = append(records, fetches.Records()...)
		tr.Must(client.CommitUncommittedOffsets(ctx))
	}
	return records[0].Offset, records[len(records)-1].Offset + 1
}

// TestChoosingARetention runs a job every minute, with a tenth of the default poll interval. The stories have the default timings.
func TestChoosingARetention(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	c := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{"log.retention.check.interval.ms": "5000"}})
	binary, listen := endtoend.Build(t), fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	endtoend.RunAt(t, binary, listen, c.Addresses(), nil, "--poll.interval=3s")
	tr := startTraffic(t, c, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.ms": "90000", "segment.ms": "5000"}})
	ask := func(command string, exit int, pattern string) []string {
		cmd := exec.CommandContext(t.Context(), binary, append(strings.Fields(command), "--from="+listen)...)
		out, _ := cmd.CombinedOutput() // The exit code is checked below.
		t.Logf("%s:\n%s", command, out)
		found := regexp.MustCompile(pattern).FindStringSubmatch(string(out))
		if cmd.ProcessState.ExitCode() != exit || found == nil {
			t.Fatalf("it exits with %d, want %d and %q", cmd.ProcessState.ExitCode(), exit, pattern)
		}
		return found
	}
	setRetention := func(ms string) {
		c.Must(c.AlterTopic(t.Context(), "orders", map[string]string{"retention.ms": ms}))
	}
	var next int64
	missedInRun := func(minute time.Duration) (missed int64) {
		harness.SleepUntil(tr.began.Add(minute * time.Minute))
		from, to := tr.runJob()
		missed, next = from-next, to
		return missed
	}
	for minute := range time.Duration(4) {
		missedInRun(minute)
	}
	harness.SleepUntil(tr.began.Add(3*time.Minute + 45*time.Second))
	ask("whatif --topic=orders --set=retention.ms=30s", 1, `group job: it runs every (1m|5\ds)`)
	needed := ask("plan --outage=2m --detail", 1, `It needs retention\.ms=(\d+)`)[1]
	ask("whatif --topic=orders --set=retention.ms="+needed, 0, "Safe: job")

	setRetention(needed)
	if missed := missedInRun(6); missed != 0 {
		t.Errorf("with retention.ms=%s, the job has missed %d records in an outage of two minutes", needed, missed)
	}
	ask("whatif --topic=orders --set=retention.ms=30s", 1, "group job: it runs every")
	setRetention("30000")
	if missedInRun(7) == 0 {
		t.Error("the limit that whatif has refused loses nothing")
	}
}
