package kubernetes

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// These groups page only if the exporter remembers their past.
const (
	losing  = "losing"  // It has stopped, and retention has deleted its unread records.
	stalled = "stalled" // It has a member that no longer commits.
)

// movedValues has four "clusters" on one broker. grown goes from one replica to two, and forgetful has no claim.
// The arguments are the broker, the log format, whose change causes a rollout, and the replicas of grown.
const movedValues = `
defaults: {config: {kafka.brokers: %q}}
clusters:
  - {name: single, config: {log.format: %[2]s}}
  - {name: pair, config: {log.format: %[2]s}, replicas: 2}
  - {name: grown, config: {log.format: %[2]s}, replicas: %[3]d}
  - {name: forgetful, state: {claim: {enabled: false}}}`

// resolvesWithin is how long the pager can take to hear that an alert has ended.
const resolvesWithin = 9 * time.Minute

// TestReplacedPodInterruptsNoPage installs the chart with its rules, and replaces every pod twice during two pages.
func TestReplacedPodInterruptsNoPage(t *testing.T) {
	tier.Full(t)
	if os.Getuid() != 0 {
		t.Skip("left out: running as another user with a read-only root needs root")
	}
	kafka := kafkatest.Start(t, kafkatest.Options{})
	fail := startGroups(t, kafka)
	n := &node{namespace: startServer(t).namespace(t), dir: t.TempDir()}
	n.helm("install", "kre", chart, fmt.Sprintf(movedValues, kafka.Addresses()[0], "logfmt", 1), recommended)
	n.awaitPods(5, 0)
	n.startNewPods()
	pager := startPager(t, n)

	time.Sleep(2 * time.Minute) // The exporters see both groups read.
	fail()
	twoPages := func(cluster string) []page {
		return []page{{cluster, losing, "KafkaRetentionRecordsLost", "firing"}, {cluster, stalled, "KafkaRetentionLossPredicted", "firing"}}
	}
	time.Sleep(4 * time.Minute) // A stall pages after about five minutes, which is close to the limit of Await.
	for _, p := range n.running {
		harness.Await(t, "two pages for "+p.cluster(), func() bool { return slices.Equal(pager.about(p.cluster()), twoPages(p.cluster())) })
	}

	t.Log("Every pod is deleted. Its successor starts on the same node, while the old pod still holds the lock.")
	firstMove := time.Now()
	output(t, n.kubectl(nil, "delete", "pods", "--all"))
	n.awaitPods(5, 0)
	successors := n.startNewPods()
	time.Sleep(10 * time.Second)
	n.stopDeletedPods()
	wantMemory(t, successors, firstMove)

	t.Log("A rollout replaces the pods that have a claim, and their volumes take two minutes to move.")
	n.helm("upgrade", "kre", chart, fmt.Sprintf(movedValues, kafka.Addresses()[0], "json", 2), recommended)
	n.awaitPods(6, 1)
	n.stopDeletedPods()
	time.Sleep(2 * time.Minute)
	isAddedReplica := func(p *runningPod) bool { return strings.HasPrefix(p.stateClaim(), "kre-grown-1") }
	successors = slices.DeleteFunc(n.startNewPods(), isAddedReplica)
	wantMemory(t, successors, firstMove)

	time.Sleep(resolvesWithin)
	for _, cluster := range []string{"single", "pair", "grown"} {
		if got := pager.about(cluster); !slices.Equal(got, twoPages(cluster)) {
			t.Errorf("the pager got %v, want only %v", got, twoPages(cluster))
		}
	}
	if got := pager.about("forgetful"); !slices.Contains(got, page{"forgetful", losing, "KafkaRetentionRecordsLost", "resolved"}) {
		t.Errorf("the page goes on even without a claim, so this test shows nothing: %v", got)
	}
}

// awaitPods waits until the controllers have made that many pods, of which the node already runs the number unchanged.
func (n *node) awaitPods(total, unchanged int) {
	harness.Await(n.t, fmt.Sprintf("there are %d pods, and %d are unchanged", total, unchanged), func() bool {
		pods := n.pods()
		return len(pods) == total && len(slices.DeleteFunc(pods, n.runs)) == total-unchanged
	})
}

// wantMemory checks that each new pod with a claim pages for both groups at once, has the loss record, and comes to write its file.
func wantMemory(t *testing.T, pods []*runningPod, firstMove time.Time) {
	t.Helper()
	pods = slices.DeleteFunc(pods, func(p *runningPod) bool { return p.stateClaim() == "" })
	for _, p := range pods {
		metrics, _ := p.get("/metrics")
		for _, group := range []string{losing, stalled} {
			critical := regexp.MustCompile(`(?m)^kafka_retention_verdict_alert\{.*consumergroup="` + group + `".*severity="critical"`)
			if !critical.MatchString(metrics) {
				t.Errorf("%s does not page for %s:\n%s", p.Metadata.Name, group, readFile(t, p.log))
			}
		}
		if at := lossDetectedAt(t, p); !at.Before(firstMove) {
			t.Errorf("%s has only a new loss record, from %v", p.Metadata.Name, at)
		}
	}
	for _, p := range pods {
		harness.Await(t, p.Metadata.Name+" writes its state file", func() bool {
			metrics, _ := p.get("/metrics")
			return strings.Contains(metrics, "kafka_retention_state_file_write_failing 0\n")
		})
	}
}

// lossDetectedAt returns the time of an exporter's only loss record.
func lossDetectedAt(t *testing.T, p *runningPod) time.Time {
	t.Helper()
	body, _ := p.get("/api/v1/losses")
	var answer struct {
		Losses []struct{ At struct{ Time time.Time } }
	}
	if err := json.Unmarshal([]byte(body), &answer); err != nil || len(answer.Losses) != 1 {
		t.Fatalf("%s: want one loss record in %s: %v", p.Metadata.Name, body, err)
	}
	return answer.Losses[0].At.Time
}

// startGroups starts both groups, which read until fail is called.
func startGroups(t *testing.T, kafka *kafkatest.Cluster) (fail func()) {
	// The topic of losing deletes a record about a minute after its arrival.
	kafka.Must(kafka.CreateTopic(t.Context(), kafkatest.Topic{Name: losing, Configs: map[string]string{"retention.ms": "60000", "segment.ms": "10000"}}))
	// The topic of stalled keeps two days, and gets records that have two hours left.
	kafka.Must(kafka.CreateTopic(t.Context(), kafkatest.Topic{Name: stalled, Configs: map[string]string{"retention.ms": "172800000", "segment.ms": "60000"}}))
	harness.Every(t, time.Second, func(ctx context.Context) error {
		if _, err := kafka.Produce(ctx, losing, 0, 50, time.Now()); err != nil {
			return err
		}
		_, err := kafka.Produce(ctx, stalled, 0, 50, time.Now().Add(-46*time.Hour))
		return err
	})

	reading, stopReading := context.WithCancel(t.Context())
	t.Cleanup(stopReading)
	join := func(group string) *kgo.Client {
		client, err := kgo.NewClient(kgo.SeedBrokers(kafka.Addresses()...), kgo.ConsumerGroup(group), kgo.ConsumeTopics(group))
		harness.Must(t, err)
		t.Cleanup(client.Close)
		go func() {
			for reading.Err() == nil {
				client.PollFetches(reading)
			}
		}()
		return client
	}
	join(stalled)
	member := join(losing)
	return func() {
		stopReading()
		member.LeaveGroup()
	}
}
