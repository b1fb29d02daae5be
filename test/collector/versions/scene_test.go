package versions

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/wait"
)

// A scene's topic has an old segment and a new one. Its group has read up to firstUnread.
const (
	firstUnread, oldEnd, newEnd = 10, 100, 1000
	sceneRetention              = 6 * time.Hour
	patience                    = 3 * time.Minute
)

// programs are the exporter's binary and the folder with the tools of one Kafka version.
type programs struct{ exporter, tools string }

// scene is a topic and a stopped group of the same name, and an exporter that has seen the group's member leave.
type scene struct {
	*kafkatest.Cluster
	t         *testing.T
	programs  programs
	name, dir string
	exporter  *endtoend.Program
}

// newScene dates the old segment by oldAge. Deadlines are within the page threshold of an hour if that is over five hours.
func newScene(t *testing.T, c *kafkatest.Cluster, p programs, name string, oldAge, poll time.Duration) *scene {
	s := &scene{Cluster: c.For(t), t: t, programs: p, name: name, dir: t.TempDir()}
	ctx := s.Context(patience)
	s.createTopic()
	s.write(oldEnd, oldAge)
	s.write(newEnd-oldEnd, 0)
	member := s.Client(kgo.ConsumerGroup(name), kgo.ConsumeTopics(name), kgo.DisableAutoCommit())
	s.Must(member.CommitRecords(ctx, member.PollRecords(ctx, firstUnread).Records()...))
	listen := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	s.exporter = endtoend.RunAt(t, p.exporter, listen, c.Addresses(), nil, "--poll.interval="+poll.String(), "--group.include=^"+name, "--topic.include=^"+name)
	s.exporter.AwaitPolls(t, 2)
	member.Close()
	s.exporter.AwaitPolls(t, 2)
	return s
}

func (s *scene) createTopic() {
	s.Must(s.CreateTopic(s.Context(patience), kafkatest.Topic{Name: s.name, Configs: map[string]string{
		"retention.ms": fmt.Sprint(sceneRetention.Milliseconds()), "segment.ms": "60000",
	}}))
}

func (s *scene) write(records int, age time.Duration) {
	_, err := s.Produce(s.Context(patience), s.name, 0, 50, slices.Repeat([]time.Time{time.Now().Add(-age)}, records)...)
	s.Must(err)
}

// verdict returns the zero value if the group has none.
func (s *scene) verdict() (v answers.Verdict) {
	var body struct{ Verdicts []answers.Verdict }
	text, _ := s.exporter.Get("/api/v1/forecasts")
	s.Must(json.Unmarshal(text, &body))
	if len(body.Verdicts) > 0 {
		v = body.Verdicts[0]
	}
	return v
}

func (s *scene) awaitPage(risk string) answers.Verdict {
	s.t.Helper()
	var v answers.Verdict
	wait.NoError(s.t, patience, func() error {
		if v = s.verdict(); v.Severity != "critical" || v.Risk != risk {
			return fmt.Errorf("no page with the risk %s: %+v", risk, v)
		}
		return nil
	})
	return v
}

// run runs a command with the broker's own tools. Older tools may exit with 0 after an error, so the caller must check the effect.
func (s *scene) run(command string) {
	s.t.Helper()
	shell := harness.Shell{Dir: s.dir, Tools: s.programs.tools, Exporter: s.programs.exporter, Bootstrap: s.Addresses()[0]}
	out, exit := shell.Run(s.t, command)
	s.t.Logf("%s\n%s", command, out)
	if exit != 0 {
		s.t.Fatalf("the exit code is %d", exit)
	}
}

// paste runs a command with --execute.
func (s *scene) paste(command string) {
	s.t.Helper()
	s.run(harness.Executing(command))
}

// followStatusPage pastes the commands of the group's plan.
func (s *scene) followStatusPage() {
	s.t.Helper()
	for _, command := range harness.PlanCommands(s.t, s.exporter, s.name) {
		s.paste(command)
	}
}

func (s *scene) wantCommitted(want int64) {
	s.t.Helper()
	fetched, err := s.Admin().FetchOffsets(s.t.Context(), s.name)
	s.Must(err)
	if got := fetched[s.name][0].At; got != want {
		s.t.Fatalf("the committed offset is %d, want %d", got, want)
	}
}
