package alerts_test

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// block returns the first shell block of a runbook that contains text.
func block(t *testing.T, name, text string) string {
	t.Helper()
	blocks := runbook{name, string(read(t, "runbooks/"+name+".md"))}.commands(t)
	i := slices.IndexFunc(blocks, func(b string) bool { return strings.Contains(b, text) })
	if i < 0 {
		t.Fatalf("%s has no block with %s", name, text)
	}
	return blocks[i]
}

func TestRunbookCommandsChangeOnlyWhatTheySay(t *testing.T) {
	kafkatest.Require(t)
	tools := kafkatest.Tools(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx := c.Context(5 * time.Minute)
	const topic = "app.logs"
	sh := shell{dir: t.TempDir(), env: append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"), "BOOTSTRAP="+c.Broker(1).Address(), "TOPIC="+topic)}
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.bytes": "1000000000"}}))

	t.Run("an inherited limit is inherited again after the restore", func(t *testing.T) {
		await := func(want map[string]string) {
			t.Helper()
			for own := map[string]string{}; !maps.Equal(own, want); time.Sleep(50 * time.Millisecond) {
				described, err := c.Admin().DescribeTopicConfigs(ctx, topic)
				if err != nil {
					t.Fatalf("the topic has %v, want %v: %v", own, want, err)
				}
				clear(own)
				for _, config := range described[0].Configs {
					if config.Source == kmsg.ConfigSourceDynamicTopicConfig {
						own[config.Key] = config.MaybeValue()
					}
				}
			}
		}
		const name = "KafkaRetentionLossPredicted"
		sh.run(t, block(t, name, "OLD=")+`echo "$OLD" >old`+"\n"+block(t, name, "MORE="))
		await(map[string]string{"retention.ms": "1814400000", "retention.bytes": "3000000000"})
		sh.run(t, "OLD=$(cat old)\n"+block(t, name, "--delete-config"))
		await(map[string]string{"retention.bytes": "1000000000"})
	})
}
