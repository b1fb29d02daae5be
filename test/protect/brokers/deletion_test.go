package brokers

import (
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/process"
)

// The controller that has seen the group read is replaced, and the offsets expire before the first raise is due.
func patternOutlastsAMove(s *stage) {
	orders := s.createTopic("orders", byTime)
	controller, billing := s.beginAndStop(orders)
	s.sleepUntil(30)
	controller.kill()
	s.startController(nil)
	s.await("the offsets expire", billing.expired)
	orders.wantChanges(0, 0)
	orders.awaitRaise()
	s.sleepUntil(120)
	resetAsPaged(billing)
}

// An operator deletes a group so that it reads everything again. The controller has seen no commit on the quiet topic,
// whose records are older than offsets.retention.minutes.
func deletedGroupStaysAway(s *stage) {
	const referenceRecords = 10
	s.policy.literal, s.policy.restoreOffsets = true, true
	orders := s.createTopic("orders", byWeek)
	rates := s.createQuietTopic("rates", limit{"retention.ms", (4 * week).Milliseconds()}, 1)
	for range referenceRecords {
		rates.writeDated(0, time.Now().Add(-2*week))
	}
	s.beginWithoutController()
	billing := &consumer{l: rates, group: s.name("billing")}
	service := s.startJavaConsumer(billing.group, "--include", orders.name+"|"+rates.name)
	s.await("the consumer has read the quiet topic", func() bool { return billing.committed()[0].At == referenceRecords })

	controller := s.startController(nil)
	controller.awaitPolls(15) // The consumer commits every 5 s.
	service.Stop(patience)
	controller.awaitPolls(15) // The offsets are saved after 10 polls.
	_, err := s.kafka.Admin().DeleteGroup(s.t.Context(), billing.group)
	s.kafka.Must(err)
	controller.awaitPolls(5)
	if controller.commitsFor(billing) > 0 || !billing.expired() {
		s.t.Fatalf("the deleted group has come back with %v", billing.committed())
	}

	rebuild := s.startJavaConsumer(billing.group, "--topic", rates.name, "--max-messages", strconv.Itoa(referenceRecords))
	s.await("the consumer has read the quiet topic again", func() bool { return !rebuild.Running() })
	harness.Must(s.t, rebuild.Err())
}

// startJavaConsumer runs Kafka's console consumer with the group protocol of KIP-848, from the log start.
func (s *stage) startJavaConsumer(group string, args ...string) *process.Process {
	args = append(args, "--bootstrap-server", s.kafka.Addresses()[0], "--group", group, "--from-beginning",
		"--command-property", "group.protocol=consumer")
	java, err := process.Start(exec.Command(filepath.Join(s.tools, "kafka-console-consumer.sh"), args...), filepath.Join(s.dir, "java.log"))
	harness.Must(s.t, err)
	s.t.Cleanup(java.Kill)
	return java
}
