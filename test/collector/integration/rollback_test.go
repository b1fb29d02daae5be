package integration

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

func TestThePrintedCommandRollsBackARaiseByHand(t *testing.T) {
	kafkatest.Require(t)
	t.Parallel()
	// The default is short, because a rollback must be safe for a tenth of it. No retention check runs during the test.
	c := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{"log.retention.ms": "30000", "log.initial.task.delay.ms": "3600000"}})
	ctx, tools := c.Context(waitTimeout), kafkatest.Tools(t)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.bytes": "1000000"}}))
	old := time.Now().Add(-time.Minute)
	_, err := c.Produce(ctx, "orders", 0, 100, old, old, old, old)
	c.Must(err)
	c.Must(c.Commit(ctx, "billing", "orders", 0, 0))

	p := startExporter(t, c)
	await := func(what string, expected func(answers.Check) bool) (last answers.Check) {
		p.Await(t, what, waitTimeout, func(endtoend.Page) bool {
			body, _ := p.Get("/api/v1/check")
			last = answers.Check{}
			c.Must(json.Unmarshal(body, &last))
			return expected(last)
		})
		return last
	}
	says := func(phrase string) func(answers.Check) bool {
		return func(got answers.Check) bool {
			return len(got.Raises) == 1 && strings.Contains(got.Raises[0].Message, phrase)
		}
	}
	await("an alert", func(got answers.Check) bool {
		return len(got.Verdicts) == 1 && got.Verdicts[0].Command != "" && got.Verdicts[0].Severity != "none"
	})
	c.Must(c.AlterTopic(ctx, "orders", map[string]string{"retention.ms": "3600000", "retention.bytes": "-1"}))
	await("an unsafe raise", says("group billing would lose records"))
	c.Must(c.Commit(ctx, "billing", "orders", 0, 4))
	command := await("a safe raise", says("safe again")).Raises[0].Command

	shell := exec.CommandContext(ctx, "sh", "-c", command)
	shell.Env = append(os.Environ(), "PATH="+tools+string(os.PathListSeparator)+os.Getenv("PATH"), "BOOTSTRAP="+c.Addresses()[0])
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	await("the end of the raise", func(got answers.Check) bool { return len(got.Raises) == 0 })
	described, err := c.Admin().DescribeTopicConfigs(ctx, "orders")
	c.Must(err)
	type setting struct {
		value  string
		source kmsg.ConfigSource
	}
	got := map[string]setting{}
	for _, config := range described[0].Configs {
		got[config.Key] = setting{config.MaybeValue(), config.Source}
	}
	for key, want := range map[string]setting{
		"retention.ms": {"30000", kmsg.ConfigSourceStaticBrokerConfig}, "retention.bytes": {"1000000", kmsg.ConfigSourceDynamicTopicConfig},
	} {
		if got[key] != want {
			t.Errorf("%s is %v, want %v", key, got[key], want)
		}
	}
}
