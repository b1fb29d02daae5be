package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

const month = "2592000000"

func kafkaTopic(name, config string) string {
	return fmt.Sprintf("---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata:\n  name: %s\nspec:\n  partitions: 1\n  config: {%s}\n", name, config)
}

// gate runs whatif on files, by itself or through an exporter.
type gate struct {
	t             testing.TB
	c             *kafkatest.Cluster
	binary        string
	exporter      *endtoend.Program
	from, cluster []string // the flags of the two ways
}

// startGate starts an exporter on the test's topics and groups, and waits for three polls.
func startGate(t testing.TB, c *kafkatest.Cluster, interval string) gate {
	t.Helper()
	binary, err := buildExporter()
	c.Must(err)
	listen, own := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)), c.Names().String()
	filters := []string{"--topic.include=" + own, "--group.include=" + own}
	exporter := endtoend.RunAt(t, binary, listen, c.Addresses(), nil, append([]string{"--poll.interval=" + interval}, filters...)...)
	exporter.AwaitPolls(t, 3)
	return gate{t, c, binary, exporter, []string{"--from=" + listen}, append(filters, "--kafka.brokers="+strings.Join(c.Addresses(), ","))}
}

func (g gate) ask(flags []string, file string, wantExit int) (answer answers.WhatIf) {
	g.t.Helper()
	path := filepath.Join(g.t.TempDir(), "topics")
	g.c.Must(os.WriteFile(path, []byte(file), 0o600))
	cmd := exec.CommandContext(g.c.Context(waitTimeout), g.binary, append([]string{"whatif", "--output=json", "--from-file=" + path}, flags...)...)
	cmd.Stderr = g.t.Output()
	out, err := cmd.Output()
	if cmd.ProcessState.ExitCode() != wantExit {
		g.t.Fatalf("%v on %.500s: %v, want exit %d:\n%.5000s", flags, file, err, wantExit, out)
	}
	g.c.Must(json.Unmarshal(out, &answer))
	return answer
}

// wantSafe requires that both ways approve a file.
func (g gate) wantSafe(file string) {
	g.t.Helper()
	g.ask(g.from, file, answers.ExitSafe)
	g.ask(g.cluster, file, answers.ExitSafe)
}

// wantLoss requires that both ways find the loss of the offsets from 50 to 100.
func (g gate) wantLoss(file string) {
	g.t.Helper()
	for _, flags := range [][]string{g.from, g.cluster} {
		answer := g.ask(flags, file, answers.ExitRisk)
		if len(answer.Topics) != 1 || len(answer.Topics[0].Losing) != 1 {
			g.t.Fatalf("%v: %+v", flags, answer)
		}
		if l := answer.Topics[0].Losing[0]; l.Cause != "next_check" || l.From != 50 || l.To != 100 {
			g.t.Errorf("%v: %+v", flags, l)
		}
	}
}

// removeAndAwaitLoss deletes an override, as Strimzi does, and waits until the broker has deleted all 100 records.
func removeAndAwaitLoss(c *kafkatest.Cluster, topic, config string) {
	ctx := c.Context(waitTimeout)
	truth := sampled(ctx, c, topic)
	c.Must(c.AlterTopic(ctx, topic, nil, config))
	movedTo(ctx, c, truth, topic, 100)
}

// The shared broker has log.retention.hours=48, so the built-in week would keep these records.
func TestRemovedRetentionReturnsToTheBrokersHours(t *testing.T) {
	c := shared(t)
	name := emptyGroupBehind(c, map[string]string{"retention.ms": month}, time.Now().Add(-72*time.Hour), 100, 50)
	g := startGate(t, c, "1s")
	g.wantSafe(kafkaTopic(name, "retention.ms: "+month))
	g.wantLoss(kafkaTopic(name, ""))
	g.wantLoss(name + ": {retention.ms: default}")
	removeAndAwaitLoss(c, name, "retention.ms")
}

func TestRemovedRetentionThatIsBelowTheDefaultIsSafe(t *testing.T) {
	c := shared(t)
	name := emptyGroupBehind(c, map[string]string{"retention.ms": "86400000"}, time.Now().Add(-time.Hour), 100, 50)
	startGate(t, c, "1s").wantSafe(kafkaTopic(name, ""))
}

func TestRemovedPolicyTurnsDeletionOn(t *testing.T) {
	c := shared(t)
	name := emptyGroupBehind(c, map[string]string{"cleanup.policy": "compact"}, time.Now().Add(-72*time.Hour), 100, 50)
	g := startGate(t, c, "1s")
	g.wantSafe(kafkaTopic(name, "cleanup.policy: compact"))
	g.wantLoss(kafkaTopic(name, ""))
	removeAndAwaitLoss(c, name, "cleanup.policy")
}

// The broker's file has defaults that keep every record, and dynamic configs override them while the exporter runs.
func TestRemovedConfigsReturnToDynamicDefaults(t *testing.T) {
	tier.Full(t)
	c := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{"log.retention.hours": "1000", "log.cleanup.policy": "compact"}})
	ctx := c.Context(waitTimeout)
	configs := map[string]string{"retention.ms": month, "cleanup.policy": "delete"}
	name := emptyGroupBehind(c, configs, time.Now().Add(-72*time.Hour), 100, 50)
	g := startGate(t, c, "1s")
	setDefault := func(config, value string, brokers ...int32) {
		altered, err := c.Admin().AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Name: config, Value: &value}}, brokers...)
		c.Must(err)
		c.Must(altered[0].Err)
		wait.Until(t, waitTimeout, "the broker's new "+config, func() bool {
			described, err := c.Admin().DescribeBrokerConfigs(ctx, 1)
			c.Must(err)
			return slices.ContainsFunc(described[0].Configs, func(have kadm.Config) bool { return have.Key == config && have.MaybeValue() == value })
		})
	}

	withoutRetention := kafkaTopic(name, "cleanup.policy: delete")
	g.wantSafe(withoutRetention)
	setDefault("log.retention.ms", "86400000") // for all brokers
	g.wantLoss(withoutRetention)
	setDefault("log.retention.ms", month, 1) // A broker's own value wins.
	g.wantSafe(withoutRetention)

	c.Must(c.AlterTopic(ctx, name, map[string]string{"retention.ms": "86400000", "cleanup.policy": "compact"}))
	withoutPolicy := kafkaTopic(name, "retention.ms: 86400000")
	wait.Until(t, waitTimeout, "the exporter to read the new policy", func() bool {
		configs, _ := g.exporter.Get("/api/v1/configs")
		return strings.Contains(string(configs), `"compact"`)
	})
	g.wantSafe(withoutPolicy)
	setDefault("log.cleanup.policy", "delete")
	g.wantLoss(withoutPolicy)
	removeAndAwaitLoss(c, name, "cleanup.policy")
}

// BenchmarkWhatIfOnAWholeRepository compares a file of 5,000 topics, of which three change, with a file of those three.
// The first should take at most twice as long as the second, plus a second.
func BenchmarkWhatIfOnAWholeRepository(b *testing.B) {
	const topics, changed, batch = 5_000, 3, 250
	c := kafkatest.Start(b, kafkatest.Options{JVM: []string{"-Xmx2g"}, Properties: map[string]string{"log.index.size.max.bytes": "4096"}})
	ctx := c.Context(20 * time.Minute)
	var names, resources []string
	for i := range topics {
		names = append(names, c.Name(fmt.Sprint("topic-", i)))
		retention := month
		if i < changed {
			retention = "3600000"
		}
		resources = append(resources, kafkaTopic(names[i], "retention.ms: "+retention+", min.insync.replicas: 1"))
	}
	for some := range slices.Chunk(names, batch) {
		created, err := c.Admin().CreateTopics(ctx, 1, 1, map[string]*string{"retention.ms": new(month)}, some...)
		c.Must(err)
		c.Must(created.Error())
		c.Must(c.AwaitLeaders(ctx, some[len(some)-1], 1))
	}
	for _, name := range names[:changed] {
		_, err := c.Produce(ctx, name, 0, 100, slices.Repeat([]time.Time{time.Now().Add(-72 * time.Hour)}, 100)...)
		c.Must(err)
		c.Must(c.Commit(ctx, name, name, 0, 50))
	}
	g := startGate(b, c, "10s")
	for _, n := range []int{changed, topics} {
		b.Run(fmt.Sprint(n, " topics"), func(b *testing.B) {
			g.t = b
			for b.Loop() {
				g.ask(g.from, strings.Join(resources[:n], ""), answers.ExitRisk)
			}
		})
	}
}
