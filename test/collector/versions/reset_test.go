package versions

import (
	"errors"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// offsets are by partition.
type offsets map[int32]int64

// The resets in the alerts rely on how kafka-consumer-groups.sh treats an offset that is below the log start, or missing.
func TestResetsOfKafkasTool(t *testing.T) {
	kafkatest.Require(t)
	for _, version := range []string{kafkatest.Kafka28, kafkatest.Kafka36, "3.9.2", kafkatest.DefaultVersion} {
		t.Run(version, func(t *testing.T) { testResets(t, version) })
	}
}

func testResets(t *testing.T, version string) {
	const partitions, logStart, logEnd = 3, 40, 100
	tool := filepath.Join(kafkatest.ToolsOf(t, version), "kafka-consumer-groups.sh")
	c := kafkatest.Start(t, kafkatest.Options{Version: version})
	ctx := c.Context(3 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Partitions: partitions}))
	for p := range int32(partitions) {
		_, err := c.Produce(ctx, "orders", p, 50, slices.Repeat([]time.Time{time.Now()}, logEnd)...)
		c.Must(err)
		c.Must(c.DeleteRecords(ctx, "orders", p, logStart))
	}

	const noOffset = "Cannot shift offset for partition orders-2 since there is no current committed offset"
	for _, test := range []struct {
		name, options string
		before, after offsets
		failure       string // The tool must fail with this text. It is empty if the reset must work.
	}{
		{
			name: "shift a topic", options: "--topic orders --shift-by 0",
			before: offsets{0: 10, 1: 70, 2: logEnd}, after: offsets{0: logStart, 1: 70, 2: logEnd},
		},
		{
			name: "shift the partitions with an offset", options: "--topic orders:0,1 --shift-by 0",
			before: offsets{0: 10, 1: 70}, after: offsets{0: logStart, 1: 70},
		},
		{
			name: "shift a partition without an offset", options: "--topic orders:0,2 --shift-by 0",
			before: offsets{0: 10, 1: 70}, after: offsets{0: 10, 1: 70}, failure: noOffset,
		},
		{
			name: "shift a topic that lacks an offset", options: "--topic orders --shift-by 0",
			before: offsets{0: 10, 1: 70}, after: offsets{0: 10, 1: 70}, failure: noOffset,
		},
		{
			name: "shift a group that is gone", options: "--topic orders:2 --shift-by 0",
			failure: noOffset,
		},
		{
			name: "set an offset below the log start", options: "--topic orders:2 --to-offset 0",
			before: offsets{0: 70}, after: offsets{0: 70, 2: logStart},
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, group := c.For(t), test.name
			for p, offset := range test.before {
				c.Must(c.Commit(ctx, group, "orders", p, offset))
			}
			args := []string{"--bootstrap-server", c.Addresses()[0], "--group", group, "--reset-offsets", "--execute"}
			command := exec.CommandContext(ctx, tool, append(args, strings.Fields(test.options)...)...)
			out, err := command.CombinedOutput()
			if _, exited := errors.AsType[*exec.ExitError](err); !exited {
				c.Must(err)
			}
			if mustFail := test.failure != ""; (err != nil) != mustFail || !strings.Contains(string(out), test.failure) {
				t.Errorf("want the failure %q, but the tool exited with %d, and printed:\n%s", test.failure, command.ProcessState.ExitCode(), out)
			}

			fetched, err := c.Admin().FetchOffsets(ctx, group)
			c.Must(err)
			got := offsets{}
			for p, o := range fetched["orders"] {
				got[p] = o.At
			}
			if !maps.Equal(got, test.after) {
				t.Errorf("the offsets %v became %v, want %v", test.before, got, test.after)
			}
		})
	}
}
