package clients

import (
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
	s.play(t, streamsScripts(version))
}

// streamsScripts reset a streams group with recover, and with the commands of its status page and the tools of a Kafka version.
func streamsScripts(version string) []script {
	byRecover := func(sc *scene, page verdict) { sc.paste(version, page.Command) }
	byStatusPage := func(sc *scene, _ verdict) {
		sc.paste(version, harness.PlanCommands(sc.t, sc.exporter.Program, sc.consumer.Group)...)
	}
	return []script{
		{"streams-recover", autoCommit, streamsGroupIsReset(byRecover)},
		{"streams-page", autoCommit, streamsGroupIsReset(byStatusPage)},
	}
}

// streamsGroupIsReset returns a scene in which a stopped group with group.protocol=streams loses records. After the reset,
// it must miss no others.
func streamsGroupIsReset(reset func(*scene, verdict)) func(*scene) {
	return func(sc *scene) {
		sc.use(harness.StreamsKIP1071, harness.Latest)
		harness.Must(sc.t, sc.Kafka.CreateTopic(sc.t.Context(), kafkatest.Topic{Name: sc.consumer.Group + "-output"}))
		sc.loseToRetention(smallBacklog, smallBacklog, largeBacklog)
		groups, err := sc.Kafka.Admin().ListGroupsByType(sc.t.Context(), []string{"streams"})
		harness.Must(sc.t, err)
		if _, listed := groups[sc.consumer.Group]; !listed {
			sc.t.Fatal("invalid scenario: the group does not use the streams protocol")
		}
		reset(sc, sc.awaitVerdict("leads to a reset", func(v verdict) bool { return sc.rewinds(v.Explanation) }))
		sc.readAfterReset()
		sc.requireBackfill(span{sc.next, sc.firstKept})
	}
}
