package versions

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestIncidentsWithZooKeeper(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	exporter := endtoend.Build(t)
	for _, version := range []string{kafkatest.Kafka28, kafkatest.Kafka36} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			p := programs{exporter, kafkatest.ToolsOf(t, version)}
			c := kafkatest.Start(t, kafkatest.Options{Version: version})
			const nearDeletion = sceneRetention - 20*time.Minute
			harness.Scenarios{
				"raise":     func(t *testing.T) { retentionIsRaised(newScene(t, c, p, "raise", nearDeletion, time.Second)) },
				"reset":     func(t *testing.T) { groupIsReset(newScene(t, c, p, "reset", nearDeletion, time.Second)) },
				"recover":   func(t *testing.T) { groupIsRecovered(newScene(t, c, p, "recover", nearDeletion, time.Second), version) },
				"skip":      func(t *testing.T) { consumerSkips(newScene(t, c, p, "skip", nearDeletion, time.Second)) },
				"recreated": func(t *testing.T) { topicIsRecreated(newScene(t, c, p, "recreated", time.Hour, 5*time.Second), 0) },
				"returns":   func(t *testing.T) { topicIsRecreated(newScene(t, c, p, "returns", time.Hour, 5*time.Second), 3) },
				"expiry": func(t *testing.T) {
					forgetful := kafkatest.Start(t, kafkatest.Options{Version: version, Properties: map[string]string{
						"offsets.retention.minutes": "1", "offsets.retention.check.interval.ms": "1000",
					}})
					offsetsExpire(newScene(t, forgetful, p, "expiry", time.Hour, time.Second))
				},
			}.Run(t)
			wantDoctor(t, exporter, c, map[string]bool{
				"no free space": version == kafkatest.Kafka28, "groups, disk forecasts": version != kafkatest.Kafka28, "topic IDs": false,
			})
		})
	}
}

func TestDoctorWithoutTopicIDs(t *testing.T) {
	tier.Full(t)
	c := kafkatest.Start(t, kafkatest.Options{Version: kafkatest.Kafka36, Properties: map[string]string{"inter.broker.protocol.version": "2.7"}})
	c.Must(c.CreateTopic(c.Context(patience), kafkatest.Topic{Name: "orders"}))
	wantDoctor(t, endtoend.Build(t), c, map[string]bool{"no topic IDs": true, "inter.broker.protocol.version": true})
}

// wantDoctor requires that doctor succeeds, and prints exactly those of the texts that map to true.
func wantDoctor(t *testing.T, exporter string, c *kafkatest.Cluster, texts map[string]bool) {
	out, err := exec.CommandContext(t.Context(), exporter, "doctor", "--kafka.brokers="+c.Addresses()[0]).CombinedOutput()
	for text, want := range texts {
		if err != nil || strings.Contains(string(out), text) != want {
			t.Errorf("%v; want %q = %t in:\n%s", err, text, want, out)
		}
	}
}

func retentionIsRaised(s *scene) {
	s.paste(s.awaitPage("retention").Command)
	harness.Await(s.t, "the raise has ended the page", func() bool {
		v := s.verdict()
		return v.Severity != "critical" && v.TimeLeft.Or(0) > time.Hour.Seconds()
	})
}

// loseOldSegment returns the command of the page for that loss.
func (s *scene) loseOldSegment() string {
	s.Must(s.AlterTopic(s.t.Context(), s.name, map[string]string{"retention.ms": "18000000"}))
	page := s.awaitPage("next_deletion")
	s.wantLost(oldEnd - firstUnread)
	return page.Command
}

func (s *scene) wantLost(want float64) {
	s.t.Helper()
	if got := s.exporter.Scrape().Lost(); got != want {
		s.t.Errorf("%v records are counted as lost, want %v", got, want)
	}
}

func groupIsReset(s *scene) {
	s.loseOldSegment()
	s.followStatusPage()
	s.wantCommitted(oldEnd)
}

func groupIsRecovered(s *scene, version string) {
	command := harness.RecoverCommand(s.t, s.loseOldSegment())
	if version == kafkatest.Kafka28 { // It reports no free disk space, so recover raises nothing without this flag.
		command += " --ignore-disk"
	}
	s.paste(command)
	s.wantCommitted(oldEnd)
}

func consumerSkips(s *scene) {
	s.loseOldSegment()
	s.paste(`kafka-console-consumer.sh --bootstrap-server "$BOOTSTRAP" --timeout-ms 20000 --topic ` + s.name + " --group " + s.name)
	s.wantCommitted(newEnd)
	s.awaitPage("skipped_records")
	s.followStatusPage()
	s.wantCommitted(oldEnd)
}

func offsetsExpire(s *scene) {
	harness.Await(s.t, "the expiry warns", func() bool { return s.verdict().Severity != "none" })
	forecast := time.UnixMilli(int64(s.awaitPage("offsets_expire").Deadline.Or(0)))
	s.awaitPage("offsets_expired")
	// The forecast may be a poll early. Then come the broker's check, and two polls that miss the group.
	if late := time.Since(forecast); late < 0 || late > 6*time.Second {
		s.t.Errorf("the expiry was reported %v after its forecast", late)
	}
	s.followStatusPage()
	s.wantCommitted(firstUnread)
}

// Before Kafka 4.0, the coordinator removes a group as soon as its only topic is deleted. If a poll has found the topic gone,
// the page waits for the next periodic read of the metadata.
func topicIsRecreated(s *scene, pollsWithout float64) {
	s.Must(s.DeleteTopic(s.Context(patience), s.name))
	harness.Await(s.t, "ZooKeeper has dropped the topic", func() bool {
		created, err := s.Admin().ValidateCreateTopics(s.t.Context(), 1, 1, nil, s.name)
		return err == nil && created.Error() == nil
	})
	s.exporter.AwaitPolls(s.t, pollsWithout)
	s.createTopic()
	harness.Await(s.t, "the loss pages", func() bool { return s.verdict().Severity == "critical" })
	for poll := range 12 {
		s.exporter.AwaitPolls(s.t, 1)
		if v := s.verdict(); v.Severity != "critical" || v.RecordsLost != "yes" {
			s.t.Fatalf("%d polls after the first page: %+v", poll+1, v)
		}
	}
	s.wantLost(newEnd - firstUnread)
}
