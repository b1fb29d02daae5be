package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/tier"
)

// The topic keeps 14 days, and the group's next record is 36 hours from its deletion. Its offsets last for 30 days.
func TestCheckExitsWithOneForACriticalVerdict(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	brokers := startClusterWithStoppedGroup(t, "43200")
	for name, c := range map[string]struct {
		flags []string
		exit  int
		says  string
	}{
		"default thresholds":  {nil, answers.ExitSafe, "No group is at risk"},
		"critical":            {[]string{"--alerts.warn=3d", "--alerts.page=48h"}, answers.ExitRisk, "1 of 1 group at risk within 1d or critical: 1 critical."},
		"an explicit horizon": {[]string{"--alerts.warn=3d", "--alerts.page=48h", "--within=24h"}, answers.ExitSafe, "critical  1d 1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			exit, stdout, stderr := runCLI(t, append([]string{"check", brokers}, c.flags...)...)
			if exit != c.exit || !strings.Contains(stdout, c.says) {
				t.Errorf("exit code %d, want %d and %q:\n%s%s", exit, c.exit, c.says, stdout, stderr)
			}
		})
	}
}

// The group's last record is older than its offsets last, and the commands watch it for only a few seconds.
func TestCommandsAreUnsureOfAGroupThatWasFoundStopped(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	brokers := startClusterWithStoppedGroup(t, "10080")
	for command, says := range map[string]string{
		"check":               "cannot tell: billing on orders: expiry unknown",
		"check --output=json": `"reason": "expiry_unknown"`,
		"whatif --topic=orders --set=retention.ms=335h": "group billing: it seems to read with pauses",
	} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			exit, stdout, stderr := runCLI(t, append(strings.Fields(command), brokers)...)
			if exit != answers.ExitUnsure || !strings.Contains(stdout, says) {
				t.Errorf("exit code %d, want %d and %q:\n%s%s", exit, answers.ExitUnsure, says, stdout, stderr)
			}
		})
	}
}

// startClusterWithStoppedGroup returns the flag for the brokers. The group has had a member, so it is known to have stopped.
func startClusterWithStoppedGroup(t *testing.T, offsetsRetentionMinutes string) string {
	ctx := t.Context()
	c, err := fakebroker.Start(ctx, fakebroker.Options{Configs: map[string]string{"offsets.retention.minutes": offsetsRetentionMinutes}})
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	must(t, c.CreateTopic(ctx, "orders", 1, map[string]string{"retention.ms": "1209600000", "segment.ms": "3600000"}))
	for _, age := range []time.Duration{300 * time.Hour, 300 * time.Hour, time.Minute} {
		_, err := c.Produce(ctx, "orders", 0, fakebroker.Record{Timestamp: model.InstantOf(time.Now().Add(-age))})
		must(t, err)
	}
	member, err := kgo.NewClient(append(c.ClientOptions(), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())...)
	must(t, err)
	defer member.Close()
	must(t, member.CommitRecords(ctx, member.PollRecords(ctx, 1).Records()...))
	return "--kafka.brokers=" + strings.Join(c.Addresses(), ",")
}
