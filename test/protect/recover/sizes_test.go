package recover

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// The log of sizesAreDenied gets a segment in ten seconds, and keeps twelve.
const (
	sizedRecord   = 1 << 10
	sizedRate     = 100 // records a second
	sizedSegment  = 1 << 20
	sizedLimit    = 12 * sizedSegment
	sizedLifetime = sizedLimit / sizedRecord / sizedRate * time.Second
)

// sizesAreDenied has an exporter without the ACL for log sizes. A stopped group must page before retention.bytes deletes its
// records, and recover must save them.
func sizesAreDenied(s *scene) {
	s.describeLastingTopics(1, 1)
	name := s.topics[0].name
	configs := map[string]string{"retention.bytes": fmt.Sprint(sizedLimit), "segment.bytes": fmt.Sprint(sizedSegment)}
	// This waits until the broker has the topic. The consumer would exit on an unknown one.
	s.kafka.Must(s.kafka.CreateTopic(s.t.Context(), kafkatest.Topic{Name: name, Configs: configs}))
	stopWriting := s.writeSteadily(name)
	reader := s.start()
	s.awaitMember()

	s.exporterBrokers, s.exporterFlags = []string{s.saslAddress}, []string{"--command-config=" + s.grant("nosizes")}
	s.createACLs(kadm.NewACLs().Clusters().ResourcePatternType(kadm.ACLPatternLiteral).Allow("User:nosizes").AllowHosts("*").Operations(kadm.OpDescribeConfigs))
	s.watch()
	s.awaitMetrics("two deletions confirm the forecast by offsets", func(metrics string) bool {
		return strings.Contains(metrics, `{basis="offsets",topic="`+name+`"} 1`) && !strings.Contains(metrics, `basis="unconfirmed"`)
	})

	reader.stop()
	partition, committed := harness.Partition{Topic: name}, s.commits().offsets()
	s.awaitMetrics("the group pages", func(metrics string) bool {
		return containsLine(metrics, "kafka_retention_verdict_alert{", `alert="LossPredicted"`, `severity="critical"`, "estimated from offsets")
	})
	if start := s.logStarts(s.topics...)[partition]; start > committed[partition] {
		s.t.Fatalf("the page came after the loss: the log starts at %d, and the group is at %d", start, committed[partition])
	}
	s.execute(s.command()).want(stepsRemain, "--ignore-disk").wantWrites()
	s.execute(s.command()+" --ignore-disk").want(done, "Start the consumers at once").wantWrites(raise)

	s.await("the backlog is larger than the old limit allows", func() bool {
		time.Sleep(time.Second)
		return (s.logEnds()[partition]-committed[partition])*sizedRecord > sizedLimit+2*sizedSegment
	})
	stopWriting()
	s.wantReadsFrom(committed)
}

// writeSteadily writes sizedRate records a second to a topic, as if it had begun one sizedLifetime ago.
func (s *scene) writeSteadily(topic string) (stop func()) {
	producer, err := kgo.NewClient(kgo.SeedBrokers(s.kafka.Addresses()...), kgo.ProducerBatchCompression(kgo.NoCompression()))
	s.kafka.Must(err)
	ctx, cancel := context.WithCancel(s.t.Context())
	var writer sync.WaitGroup
	writer.Go(func() {
		defer producer.Close()
		for at := time.Now().Add(-sizedLifetime); ctx.Err() == nil; at = at.Add(time.Second) {
			time.Sleep(time.Until(at))
			batch := make([]*kgo.Record, sizedRate)
			for i := range batch {
				batch[i] = &kgo.Record{Topic: topic, Value: make([]byte, sizedRecord), Timestamp: at}
			}
			s.check(producer.ProduceSync(context.WithoutCancel(ctx), batch...).FirstErr())
		}
	})
	stop = func() {
		cancel()
		writer.Wait()
	}
	s.t.Cleanup(stop)
	return stop
}

func (s *scene) awaitMetrics(what string, done func(metrics string) bool) {
	s.t.Helper()
	s.await(what, func() bool {
		time.Sleep(pollInterval / 3)
		metrics, _ := s.exporter.Get("/metrics")
		return done(string(metrics))
	})
}

// containsLine reports whether one line of a text has all the parts.
func containsLine(text string, parts ...string) bool {
	for line := range strings.Lines(text) {
		if len(missingIn(line, parts)) == 0 {
			return true
		}
	}
	return false
}
