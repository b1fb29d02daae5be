// Package harness runs producers, real consumers and exporter binaries on real brokers, so that tests can
// compare what an exporter reports with what the consumers missed.
//
// Each record carries a sequence number, and each client reports the gaps in the numbers it received.
// One gap is one reset; its length is what the client missed. Committed offsets are no part of this
// truth: a client can go on reading and committing deleted offsets from its fetch buffer. A running
// franz-go consumer resumes at the log start under either reset policy.
//
// It needs a JDK, Maven, and Python 3.15 or newer with venv. It downloads the clients into the broker
// cache of package test/helpers/kafka.
//
// A Suite writes these files into Options.Dir:
//
//	gaps.json             the clients' gaps
//	offsets.jsonl         log start, end and committed offsets, twice a second
//	java.log, python.log  output of the client programs, and node.log with KafkaJS
//	NAME.log              log of the exporter NAME
//	NAME-losses.json      its /api/v1/losses at the end
//	NAME-metrics.txt      its /metrics at the end
//	NAME-counters.json    each change of its loss counters
package harness

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// Role is what a group must experience.
type Role int

// The roles.
const (
	Losing  Role = iota // is overtaken and resets itself
	Rescued             // lags, but is moved on before each deletion
	Healthy             // never lags
	Special             // is checked by its own scenario
)

// Group is a group of one consumer.
type Group struct {
	Consumer
	Role Role
}

// Options configure a Suite.
type Options struct {
	Binary      string        // the exporter
	Flags       []string      // added to those of every exporter
	Dir         string        // of artifacts
	CommitEvery time.Duration // the usual commit interval of consumers
}

// Suite is a cluster with its clients. Whatever it starts lives as long as t. Methods that subtests call
// take the subtest.
type Suite struct {
	T      *testing.T
	Kafka  *kafkatest.Cluster
	Trace  *Trace
	Groups []Group

	options       Options
	java          *ProcessHost
	python, franz Host
	node          Host // It is nil until StartKafkaJS.
}

// NewSuite starts the client programs and the trace.
func NewSuite(t *testing.T, kafka *kafkatest.Cluster, o Options) *Suite {
	s := &Suite{T: t, Kafka: kafka, options: o}
	s.java = StartProcessHost(t, JavaCommand(t), kafka.Addresses(), s.Path("java.log"))
	s.python = StartProcessHost(t, PythonCommand(t), kafka.Addresses(), s.Path("python.log"))
	s.franz = startFranzHost(t, kafka.Addresses())
	s.Trace = startTrace(t, kafka.Client(), s.Path("offsets.jsonl"))
	t.Cleanup(func() { s.SaveJSON("gaps.json", s.Gaps()) })
	return s
}

// StartKafkaJS starts the program for that client, which needs Node.js and npm. Call it before any subtest runs.
func (s *Suite) StartKafkaJS() {
	s.node = StartProcessHost(s.T, nodeCommand(s.T), s.Kafka.Addresses(), s.Path("node.log"))
}

// Host returns the host that runs a client.
func (s *Suite) Host(c Client) Host {
	switch c {
	case Librdkafka:
		return s.python
	case FranzGo:
		return s.franz
	case KafkaJS:
		return s.node
	}
	return s.java
}

// Reader describes a consumer with the usual settings that starts at offset 0.
func (s *Suite) Reader(topic string, c Client, label string) Consumer {
	return NewConsumer(fmt.Sprintf("%s.%s.%s", topic, c, label), topic, c, s.options.CommitEvery)
}

// SlowReader describes a consumer that starts at offset 0 and falls further behind.
func (s *Suite) SlowReader(l *Topic, c Client, reset ResetPolicy, label string) Consumer {
	r := s.Reader(l.Name, c, label+"-"+string(reset))
	r.reset, r.Rate = reset, Slow
	return r
}

// TailReader describes a consumer that starts at the log end and keeps up.
func (s *Suite) TailReader(l *Topic, c Client, label string) Consumer {
	r := s.Reader(l.Name, c, label)
	r.first = l.End.Load()
	return r
}

// Add starts a group. It commits the first offset beforehand, so the reset policy applies only to a loss.
func (s *Suite) Add(r Role, c Consumer) Group {
	if c.client.isStreams() {
		Must(s.T, s.Kafka.CreateTopic(s.Kafka.Context(WaitTimeout), kafkatest.Topic{Name: c.Group + "-output"}))
	}
	if c.client == JavaShare {
		Must(s.T, s.Kafka.AlterGroup(s.Kafka.Context(WaitTimeout), c.Group, "share.auto.offset.reset", string(Earliest)))
	} else {
		s.CommitFirst(s.T, c)
	}
	s.Host(c.client).Start(c)
	g := Group{c, r}
	s.Groups = append(s.Groups, g)
	return g
}

// AddLosing starts a slow group for each client and reset policy.
func (s *Suite) AddLosing(l *Topic, clients []Client) (added []Group) {
	for _, c := range clients {
		for _, reset := range ResetPolicies {
			added = append(added, s.Add(Losing, s.SlowReader(l, c, reset, "slow")))
		}
	}
	return added
}

// CommitFirst commits the offset at which a consumer starts.
func (s *Suite) CommitFirst(t *testing.T, c Consumer) {
	Must(t, s.Kafka.Commit(s.Kafka.Context(WaitTimeout), c.Group, c.Topic, 0, c.first))
}

// Stop closes a group's only consumer and waits until the group is empty.
func (s *Suite) Stop(t *testing.T, c Consumer) {
	s.Host(c.client).Stop(c.Group)
	Await(t, c.Group+" is empty", func() bool { return s.Trace.Last().States[c.Group] == "Empty" })
}

// StopAssigned closes a consumer of JavaAssign, and waits for that. The state of its group does not show when it stops.
func (s *Suite) StopAssigned(t *testing.T, c Consumer) {
	before := s.java.timesClosed(c)
	s.java.Stop(c.Group)
	Await(t, "the consumer of "+c.Group+" is closed", func() bool { return s.java.timesClosed(c) > before })
}

// ResetOffset does what an operator does: stop the consumer, commit an offset, start it again.
func (s *Suite) ResetOffset(t *testing.T, c Consumer, offset int64) {
	s.Stop(t, c)
	c.first = offset
	s.CommitFirst(t, c)
	s.Host(c.client).Start(c)
}

// AwaitReading waits until each group has committed progress.
func (s *Suite) AwaitReading(t *testing.T, groups ...Group) {
	for _, g := range groups {
		Await(t, g.Group+" commits", func() bool { return s.Trace.Last().Offset(g.Consumer) > g.first })
	}
}

// AwaitRecovery waits until no group has a reset ahead of it. Deletions must have stopped.
func (s *Suite) AwaitRecovery(t *testing.T, groups []Group) {
	for _, g := range groups {
		if g.Role == Losing {
			Await(t, g.Group+" commits past the log start", func() bool {
				now := s.Trace.Last()
				return now.Offset(g.Consumer) > now.Start[g.Topic]
			})
		}
	}
}

// AwaitPurge waits until a Streams application has deleted records of its repartition topic.
func (s *Suite) AwaitPurge(t *testing.T, g Group) {
	Await(t, g.Group+" purges", func() bool {
		now := s.Trace.Last()
		for topic := range now.Committed[g.Group] {
			if topic != g.Topic && now.Start[topic] > 0 {
				return true
			}
		}
		return false
	})
}

// Gaps returns the gaps so far by group, oldest first.
func (s *Suite) Gaps() map[string][]Gap {
	gaps := slices.Concat(s.java.Gaps(), s.python.Gaps(), s.franz.Gaps())
	if s.node != nil {
		gaps = append(gaps, s.node.Gaps()...)
	}
	all := map[string][]Gap{}
	for _, g := range gaps {
		all[g.Group] = append(all[g.Group], g)
	}
	return all
}

// KeptDir creates a directory for artifacts that outlives the test, and logs its path.
func KeptDir(t *testing.T, parent string) string {
	parent, err := filepath.Abs(parent)
	Must(t, err)
	Must(t, os.MkdirAll(parent, 0o755))
	dir, err := os.MkdirTemp(parent, t.Name()+time.Now().Format("-20060102-150405-"))
	Must(t, err)
	t.Logf("artifacts: %s", dir)
	return dir
}

// Path returns the path of an artifact.
func (s *Suite) Path(name string) string { return filepath.Join(s.options.Dir, name) }

// Save writes an artifact.
func (s *Suite) Save(name string, content []byte) {
	if err := os.WriteFile(s.Path(name), content, 0o644); err != nil {
		s.T.Error(err)
	}
}

// SaveJSON writes a value as an artifact.
func (s *Suite) SaveJSON(name string, value any) {
	text, err := json.MarshalIndent(value, "", " ")
	if err != nil {
		s.T.Error(err)
	}
	s.Save(name, text)
}
