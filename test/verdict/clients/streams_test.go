package clients

import (
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestRestartOnOlderKafka(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	const version = "4.2.2"
	s := newSuite(t, kafkatest.Start(t, kafkatest.Options{Version: version}), autoCommit)
	s.play(t, []script{{"streams", autoCommit, streamsGroupIsReset(version)}})
}

// streamsGroupIsReset returns a scene in which a stopped group with group.protocol=streams loses records. After the page's
// commands, which run with the tools of a Kafka version, it must miss no others.
func streamsGroupIsReset(version string) func(*scene) {
	return func(sc *scene) {
		sc.use(harness.StreamsKIP1071, harness.Latest)
		harness.Must(sc.t, sc.Kafka.CreateTopic(sc.t.Context(), kafkatest.Topic{Name: sc.consumer.Group + "-output"}))
		sc.loseToRetention(smallBacklog, smallBacklog, largeBacklog)
		groups, err := sc.Kafka.Admin().ListGroupsByType(sc.t.Context(), []string{"streams"})
		harness.Must(sc.t, err)
		if _, listed := groups[sc.consumer.Group]; !listed {
			sc.t.Fatal("invalid scenario: the group does not use the streams protocol")
		}
		page := sc.awaitVerdict("has a reset", func(v verdict) bool { return strings.Contains(v.Command, "--reset-offsets") })
		sc.paste(version, page.Command)
		sc.readAfterReset()
		sc.requireBackfill(span{sc.next, sc.firstKept})
	}
}
