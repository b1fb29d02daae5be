package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// runCommand runs check, whatif or plan of the binary on the test's topics and groups.
func runCommand[Answer any](t *testing.T, c *kafkatest.Cluster, wantExit int, args ...string) (result Answer) {
	t.Helper()
	binary, err := buildExporter()
	c.Must(err)
	own := c.Names().String()
	cmd := exec.CommandContext(c.Context(waitTimeout), binary, append(args,
		"--output=json", "--kafka.brokers="+strings.Join(c.Addresses(), ","), "--topic.include="+own, "--group.include="+own)...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if exit := new(exec.ExitError); !errors.As(err, &exit) {
		c.Must(err)
	}
	if exit := cmd.ProcessState.ExitCode(); exit != wantExit {
		t.Fatalf("%v: exit %d, want %d:\n%s", args, exit, wantExit, out)
	}
	c.Must(json.Unmarshal(out, &result))
	return result
}

// emptyGroupBehind creates a topic with records of one timestamp and key, and an Empty consumer group of the same name.
func emptyGroupBehind(c *kafkatest.Cluster, configs map[string]string, timestamp time.Time, records int, offset int64) (name string) {
	ctx, name := c.Context(waitTimeout), c.Name("orders")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: name, Configs: configs}))
	timestamps := make([]time.Time, records)
	for i := range timestamps {
		timestamps[i] = timestamp
	}
	_, err := c.Produce(ctx, name, 0, 100, timestamps...)
	c.Must(err)
	consumer := c.Client(kgo.ConsumerGroup(name), kgo.ConsumeTopics(name), kgo.DisableAutoCommit())
	c.Must(consumer.PollRecords(ctx, 1).Err())
	c.Must(consumer.LeaveGroupContext(ctx))
	c.Must(c.Commit(ctx, name, name, 0, offset))
	return name
}

func wantNear(t *testing.T, got answers.When, want time.Time) {
	t.Helper()
	if at, _ := got.Get(); time.UnixMilli(int64(at)).Sub(want).Abs() > 20*time.Second {
		t.Errorf("loss at %v, want %v", got, want.UTC())
	}
}

func TestIdleTopicIsAtRiskFromFirstForecast(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"delete", "compact,delete"} {
		t.Run(policy, func(t *testing.T) {
			c := shared(t)
			ctx, expires := c.Context(waitTimeout), time.Now().Add(2*time.Hour)
			name := emptyGroupBehind(c, map[string]string{"retention.ms": "604800000", "cleanup.policy": policy}, expires.Add(-168*time.Hour), 100, 50)
			exporter, loss := startExporter(t, c, endtoend.FullDetail), endtoend.Of("group_loss_timestamp_seconds", name, name, 0)
			first := exporter.Await(t, "a forecast", waitTimeout, func(p endtoend.Page) bool { return p.Has(loss) })
			wantNear(t, runCommand[answers.Check](t, c, answers.ExitRisk, "check").Risks[0].Deadline, expires)
			for _, page := range []endtoend.Page{first, exporter.AwaitPolls(t, 5)} {
				if off := time.Unix(int64(page[loss]), 0).Sub(expires); off.Abs() > 20*time.Second {
					t.Errorf("the exporter's forecast is off by %v", off)
				}
			}

			// Two hours less retention stand in for waiting: the broker deletes the active segment.
			truth := sampled(ctx, c, name)
			c.Must(c.AlterTopic(ctx, name, map[string]string{"retention.ms": fmt.Sprint((166 * time.Hour).Milliseconds())}))
			movedTo(ctx, c, truth, name, 100)
		})
	}
}

func TestWhatIfDatesTheLossOfASegmentThatIsNotYetDue(t *testing.T) {
	c := shared(t)
	ctx, newest := c.Context(waitTimeout), time.Now().Add(-30*time.Minute)
	name := emptyGroupBehind(c, nil, time.Now().Add(-7*time.Hour), 100, 9)
	_, err := c.Produce(ctx, name, 0, 100, newest)
	c.Must(err)
	out := runCommand[answers.WhatIf](t, c, answers.ExitRisk, "whatif", "--topic="+name, "--set=retention.ms=3600000").Topics[0]
	if l := out.Losing[0]; l.Cause != "later_check" || l.From != 9 || l.To != 101 || len(out.Safe) > 0 {
		t.Errorf("%+v", out)
	}
	wantNear(t, out.Losing[0].At, newest.Add(time.Hour))

	// The broker keeps the segment for now, and deletes all of it once its newest record expires.
	truth := sampled(ctx, c, name)
	c.Must(c.AlterTopic(ctx, name, map[string]string{"retention.ms": "3600000"}))
	awaitRetentionCheck(c)
	if start := starts(t, c, name)[0]; start != 0 {
		t.Errorf("log start %d, want 0", start)
	}
	c.Must(c.AlterTopic(ctx, name, map[string]string{"retention.ms": "1800000"}))
	movedTo(ctx, c, truth, name, 101)
}

func TestWhatIfWarnsOfCompaction(t *testing.T) {
	c := shared(t)
	ctx := c.Context(waitTimeout)
	name := emptyGroupBehind(c, map[string]string{"segment.ms": "600000"}, time.Now().Add(-time.Hour), 1000, 9)
	out := runCommand[answers.WhatIf](t, c, answers.ExitRisk, "whatif", "--topic="+name, "--set=cleanup.policy=compact").Topics[0]
	if l := out.Losing[0]; l.Cause != "compaction" || l.Records != 991 || len(out.Safe) > 0 {
		t.Errorf("%+v", out)
	}

	c.Must(c.AlterTopic(ctx, name, map[string]string{"cleanup.policy": "compact"}))
	fill(ctx, c, name, 1) // rolls the segment
	for firstRecord(ctx, c, name) != 999 {
		time.Sleep(200 * time.Millisecond)
	}
}

func firstRecord(ctx context.Context, c *kafkatest.Cluster, topic string) int64 {
	listed, err := c.Admin().ListOffsetsAfterMilli(ctx, 0, topic)
	c.Must(err)
	return listed[topic][0].Offset
}
