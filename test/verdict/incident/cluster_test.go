package incident

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// retention is that of every topic. Alerts warn within 15 minutes of a loss and page within 5.
const retention = 30 * time.Minute

// programs are the paths of the exporter and of the directory with Kafka's tools.
type programs struct{ exporter, tools string }

// incident is one test's view of a cluster. The names of its groups and topics begin with its prefix.
type incident struct {
	t        *testing.T
	kafka    *kafkatest.Cluster
	programs programs
	prefix   string
	workDir  string // of commands

	// The exporter and the commands connect to this listener. The test's own clients always use the one without a login.
	bootstrap  string
	loginFlags []string // of the exporter
}

func newIncident(t *testing.T, kafka *kafkatest.Cluster, p programs, prefix string) *incident {
	return &incident{t: t, kafka: kafka.For(t), programs: p, prefix: prefix, workDir: t.TempDir(), bootstrap: kafka.Addresses()[0]}
}

// monitor watches the groups and topics of the incident, with shortened waits. It takes more flags for the exporter.
func (in *incident) monitor(more ...string) *monitor {
	flags := slices.Concat([]string{"--poll.interval=1s", "--group.include=^" + in.prefix, "--topic.include=^" + in.prefix}, in.loginFlags, more)
	m := startMonitor(in.t, in.programs.exporter, []string{in.bootstrap}, timing{scale, time.Second}, flags...)
	harness.Await(in.t, "Prometheus has scraped a poll", func() bool { return len(m.query("kafka_retention_polls_total > 3")) > 0 })
	return m
}

// shell has Kafka's tools and the exporter.
func (in *incident) shell() harness.Shell {
	return harness.Shell{Dir: in.workDir, Tools: in.programs.tools, Exporter: in.programs.exporter, Bootstrap: in.bootstrap}
}

// run runs a command as it is, and requires that it works. kafka-consumer-groups.sh may report an error only in its output.
func (in *incident) run(command string) (output string) {
	in.t.Helper()
	if isBare := !strings.Contains(command, loginOption); isBare && len(in.loginFlags) > 0 {
		in.t.Fatalf("this command does not log in: %s", command)
	}
	output, exit := in.shell().Run(in.t, command)
	if exit != 0 || strings.Contains(output, "Error: ") {
		in.t.Fatalf("%s: exit code %d\n%s", command, exit, output)
	}
	return output
}

// obey pastes each command of a notification, and adds --execute to recover.
func (in *incident) obey(n notification) (lastOutput string) {
	in.t.Helper()
	commands := n.commands()
	if len(commands) == 0 {
		in.t.Fatalf("no command in:\n%s", n.whole())
	}
	for _, command := range commands {
		lastOutput = in.run(harness.Executing(command))
	}
	return lastOutput
}

// obeyUntilStart obeys a notification that ends in recover, and requires that recover then says to start the consumers.
func (in *incident) obeyUntilStart(n notification) {
	in.t.Helper()
	output := in.obey(n)
	in.t.Logf("recover printed:\n%s", output)
	harness.WantStart(in.t, output)
}

// topic has partitions that all get the same records.
type topic struct {
	in         *incident
	name       string
	partitions int32
}

func (in *incident) createTopic(name string, partitions int32) topic {
	name = in.prefix + "-" + name
	replicas := int16(len(in.kafka.Addresses()))
	in.kafka.Must(in.kafka.CreateTopic(in.t.Context(), kafkatest.Topic{Name: name, Partitions: partitions, Replicas: replicas, Configs: map[string]string{
		"retention.ms": fmt.Sprint(retention.Milliseconds()), "segment.ms": "5000",
	}}))
	return topic{in, name, partitions}
}

// write appends n records with one timestamp to each partition.
func (l topic) write(n int, timestamp time.Time) {
	for p := range l.partitions {
		_, err := l.in.kafka.Produce(l.in.t.Context(), l.name, p, 50, slices.Repeat([]time.Time{timestamp}, n)...)
		l.in.kafka.Must(err)
	}
}

// writeBacklog appends n records to each partition that retention deletes at the deadline. One more ends their segment.
func (l topic) writeBacklog(n int, deadline time.Time) {
	l.write(n, deadline.Add(-retention))
	l.write(1, time.Now())
}

// offsets are by partition.
type offsets map[int32]int64

func (l topic) ends() offsets {
	listed, err := l.in.kafka.Admin().ListEndOffsets(l.in.t.Context(), l.name)
	l.in.kafka.Must(err)
	out := offsets{}
	for p, o := range listed[l.name] {
		out[p] = o.Offset
	}
	return out
}

func (l topic) committed(group string) offsets {
	fetched, err := l.in.kafka.Admin().FetchOffsets(l.in.t.Context(), group)
	l.in.kafka.Must(err)
	out := offsets{}
	for p, o := range fetched[l.name] {
		out[p] = o.At
	}
	return out
}

// awaitRead waits until a group has committed the log ends.
func (l topic) awaitRead(group string) {
	harness.Await(l.in.t, group+" has read "+l.name, func() bool { return maps.Equal(l.committed(group), l.ends()) })
}

// awaitEmpty waits until the last member has left a group.
func (in *incident) awaitEmpty(group string) {
	harness.Await(in.t, group+" has no members", func() bool {
		described, err := in.kafka.Admin().DescribeGroups(in.t.Context(), group)
		in.kafka.Must(err)
		return described[group].State == "Empty"
	})
}

// consumer is the only member of a group. It reads committed records.
type consumer struct {
	stop func() // returns when it has left the group

	mu       sync.Mutex
	first    offsets // of the first record that it received
	received int64
}

// consume starts a consumer. reset is its auto.offset.reset.
func (in *incident) consume(group string, reset kgo.Offset, topics ...topic) *consumer {
	var names []string
	for _, l := range topics {
		names = append(names, l.name)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(in.kafka.Addresses()...), kgo.ConsumerGroup(group), kgo.ConsumeTopics(names...),
		kgo.ConsumeResetOffset(reset), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.AutoCommitInterval(500*time.Millisecond))
	in.kafka.Must(err)
	ctx, cancel := context.WithCancel(in.t.Context())
	c := &consumer{first: offsets{}}
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			client.PollFetches(ctx).EachRecord(c.receive)
		}
	})
	c.stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		client.Close()
	})
	in.t.Cleanup(c.stop)
	return c
}

func (c *consumer) receive(r *kgo.Record) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.received++
	if _, seen := c.first[r.Partition]; !seen {
		c.first[r.Partition] = r.Offset
	}
}

// count returns how many records the consumer has received.
func (c *consumer) count() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.received
}

// awaitRecords writes until the consumer has received a record on each partition, and returns the first offsets.
func (c *consumer) awaitRecords(l topic) (first offsets) {
	harness.Await(l.in.t, "a consumer receives records of "+l.name, func() bool {
		l.write(1, time.Now())
		c.mu.Lock()
		defer c.mu.Unlock()
		first = maps.Clone(c.first)
		return len(first) == int(l.partitions)
	})
	return first
}

func earliest() kgo.Offset { return kgo.NewOffset().AtStart() }

func latest() kgo.Offset { return kgo.NewOffset().AtEnd() }
