package clients

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// firedByEither returns the alerts of the shipped and of the shortened rules.
func (m monitor) firedByEither(t *testing.T) firedAlerts {
	all := m.shipped.fired(t)
	for group, fired := range m.shortened.fired(t) {
		all[group] = append(all[group], fired...)
	}
	return all
}

// addRetiredGroups leaves groups without members below the log start of a topic that is still written.
// They must not be paged, and deleting them must raise nothing. It returns the time of the retention
// check that passed them.
func (r *longRun) addRetiredGroups() time.Time {
	l := r.startTopic("retired", harness.ByTime, harness.KeepAll, retention+2*segmentSpan)
	var groups []harness.Group
	for _, c := range harness.PlainClients {
		groups = append(groups, r.Add(harness.Special, r.SlowReader(l, c, harness.Latest, "slow")))
	}
	r.AwaitReading(r.T, groups...)
	for _, g := range groups {
		r.Stop(r.T, g.Consumer)
	}
	l.SetRetention(r.T, retention)
	r.scenarios["retired groups"] = func(t *testing.T) {
		harness.SleepUntil(r.end.Add(-3 * time.Minute))
		deleted := time.Now()
		for _, g := range groups {
			_, err := r.Kafka.Admin().DeleteGroup(t.Context(), g.Group)
			harness.Must(t, err)
		}
		harness.SleepUntil(r.end)
		r.onBoth(t, func(t *testing.T, m monitor) {
			fired := m.firedByEither(t)
			for _, g := range groups {
				fired.forbid(t, g.Group, func(a alert) bool { return isPage(a) || isWarning(a) && a.First.After(deleted) })
			}
		})
	}
	return r.Trace.AwaitDeletion(r.T, l.Name, 0)
}

// addDeadConsumers starts groups with a consumer for each of two topics and kills one of the two.
// That is a warning before and after the loss, and no page.
func (r *longRun) addDeadConsumers(other *harness.Topic) {
	l := r.startTopic("left", harness.ByTime, 4*time.Minute, 0)
	java := harness.StartProcessHost(r.T, harness.JavaCommand(r.T), r.Kafka.Addresses(), r.Path("java-killed.log"))
	python := harness.StartProcessHost(r.T, harness.PythonCommand(r.T), r.Kafka.Addresses(), r.Path("python-killed.log"))
	var dying []harness.Group
	for c, h := range map[harness.Client]harness.Host{harness.JavaClassic: java, harness.JavaKIP848: java, harness.Librdkafka: python} {
		victim, survivor := r.TailReader(l, c, "two-topics"), r.TailReader(other, c, "two-topics")
		survivor.Group = victim.Group
		r.CommitFirst(r.T, victim)
		r.Add(harness.Special, survivor)
		h.Start(victim)
		dying = append(dying, harness.Group{Consumer: victim, Role: harness.Special})
	}
	r.scenarios["one of two consumers dies"] = func(t *testing.T) {
		r.AwaitReading(t, dying...)
		r.exporter.AwaitPolls(t, 2)
		java.Kill()
		python.Kill()
		harness.SleepUntil(r.end)
		r.onBoth(t, func(t *testing.T, m monitor) {
			fired := m.firedByEither(t)
			for _, g := range dying {
				loss := r.Trace.AwaitDeletion(t, l.Name, r.Trace.Last().Offset(g.Consumer))
				warns := func(a alert) bool {
					// A missing forecast on the other topic makes it a warning about several.
					isAboutSeveral := strings.HasPrefix(a.Topic, "(several") && a.Name != "KafkaRetentionForecastMissing"
					return isWarning(a) && (a.Topic == l.Name || isAboutSeveral)
				}
				fired.require(t, g.Group, "warning before the loss", func(a alert) bool { return warns(a) && a.First.Before(loss) })
				fired.require(t, g.Group, "warning after the loss", func(a alert) bool { return warns(a) && a.Last.After(r.end) })
				fired.forbid(t, g.Group, isPage)
			}
		})
	}
}

// addIdleTransactionalTopics starts topics that go idle with offsets at their end that no consumer
// receives. Their groups have read everything, so they must get no page, and no warning for one marker.
func (r *longRun) addIdleTransactionalTopics() {
	r.addIdleTopic("one-marker", func(a alert) bool { return isPage(a) || isWarning(a) }, kgo.TryCommit)
	r.addIdleTopic("two-markers", isPage, kgo.TryCommit, kgo.TryCommit)
	r.addIdleTopic("aborted", isPage, kgo.TryAbort)
}

// addIdleTopic writes transactions for three polls, then concurrent ones with the given outcomes.
func (r *longRun) addIdleTopic(name string, forbidden func(alert) bool, last ...kgo.TransactionEndTry) {
	harness.Must(r.T, r.Kafka.CreateTopic(r.Kafka.Context(harness.WaitTimeout), kafkatest.Topic{Name: name, Configs: map[string]string{
		"retention.ms": fmt.Sprint(retention.Milliseconds()), "segment.ms": fmt.Sprint(segmentSpan.Milliseconds()),
	}}))
	var groups []harness.Group
	for _, c := range harness.PlainClients {
		reader := r.Reader(name, c, "idle")
		reader.CommitEvery = harness.ManualCommit
		groups = append(groups, r.Add(harness.Special, reader))
	}
	var writer transactionWriter
	for _, suffix := range []string{"-a", "-b"} {
		writer.producers = append(writer.producers, r.Kafka.Client(kgo.TransactionalID(name+suffix), kgo.DefaultProduceTopic(name)))
	}
	r.scenarios["idle topic "+name] = func(t *testing.T) {
		for idle := time.Now().Add(3 * defaultPoll); time.Now().Before(idle); time.Sleep(3 * time.Second) {
			writer.write(t, kgo.TryCommit)
		}
		writer.write(t, last...)
		harness.SleepUntil(r.end)
		r.onBoth(t, func(t *testing.T, m monitor) {
			fired, now, gaps := m.firedByEither(t), r.Trace.Last(), r.Gaps()
			for _, g := range groups {
				if at := now.Offset(g.Consumer); at != writer.readableEnd || at >= now.Start[name] || len(gaps[g.Group]) > 0 {
					t.Errorf("invalid scenario: %s is at %d with gaps %v, want %d, below the log start %d",
						g.Group, at, gaps[g.Group], writer.readableEnd, now.Start[name])
				}
				fired.forbid(t, g.Group, forbidden)
			}
		})
	}
}

type transactionWriter struct {
	producers   []*kgo.Client
	sequence    int64
	readableEnd int64 // offset of the last committed record + 1
}

// write opens one transaction of three records per outcome, then ends them all.
func (w *transactionWriter) write(t *testing.T, outcomes ...kgo.TransactionEndTry) {
	for i, outcome := range outcomes {
		harness.Must(t, w.producers[i].BeginTransaction())
		for range 3 {
			written, err := w.producers[i].ProduceSync(t.Context(), harness.Record(w.sequence, time.Now())).First()
			harness.Must(t, err)
			w.sequence++
			if outcome == kgo.TryCommit {
				w.readableEnd = written.Offset + 1
			}
		}
	}
	for i, outcome := range outcomes {
		harness.Must(t, w.producers[i].EndTransaction(t.Context(), outcome))
	}
}
