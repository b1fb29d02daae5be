package brokers

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/wait"
)

// second counts from the first record of a scenario.
type second float64

const (
	stopsAt      second = 10
	returnsAt    second = 190
	releaseAfter second = 10
	// patience bounds the wait for an event from when it is due.
	patience = 75 * time.Second
)

// stage is one scenario's part of the suite. Its names begin with id.
type stage struct {
	*suite
	t         *testing.T
	kafka     *kafkatest.Cluster
	id        string
	addresses []string // that Prometheus scrapes
	dir       string   // of the policy and the logs
	policy    policy
	disk      disk
	binary    string // of the instances that start from now on
	topics    []*topic
	consumers []*consumer
	zero      time.Time
	started   func() // unlocks suite.starting

	mu        sync.Mutex
	instances []*instance
	sent      []*change
}

// policy has a rule for the groups billing and reports on each topic of the stage.
type policy struct {
	defaultDryRun  bool // dry_run is left out
	noStateTopic   bool // it is not created
	literal        bool // it names billing literally, and no other group
	restoreOffsets bool
	// commitsByDefault is set if protect is expected to commit offsets although the rule has no restore_offsets.
	commitsByDefault bool
	capFactor        int64
	maxDuration      second
}

func newStage(t *testing.T, all *suite, kind clusterKind, id string, addresses []string) *stage {
	s := &stage{
		suite: all, binary: all.binary, t: t, kafka: all.clusters[kind].For(t), id: id, addresses: addresses, dir: t.ArtifactDir(),
		policy: policy{capFactor: 4, maxDuration: 600}, disk: disk{empty: diskSize * 9 / 10, sizes: map[string]int64{}}, zero: time.Now(),
	}
	t.Cleanup(s.report)
	all.starting.Lock()
	s.started = sync.OnceFunc(all.starting.Unlock)
	t.Cleanup(s.started)
	return s
}

func (s *stage) name(suffix string) string { return s.id + "-" + suffix }
func (s *stage) stateTopic() string        { return "_" + s.name("protect") }
func (s *stage) policyFlag() string        { return "--policy=" + filepath.Join(s.dir, "policy.yml") }

// prepare writes the policy for the topics so far, and creates the state topic.
func (s *stage) prepare() {
	text := fmt.Sprintf("state_topic: %s\n", s.stateTopic())
	if !s.policy.defaultDryRun {
		text += "dry_run: false\n"
	}
	text += "rules:\n"
	groups, more := s.name("(billing|reports)"), ""
	if s.policy.literal {
		groups = s.name("billing")
	}
	if s.policy.restoreOffsets {
		more = ", restore_offsets: true"
	}
	for _, l := range s.topics {
		if !l.unnamed {
			text += fmt.Sprintf("  - {topic: %s, group: %q, %s, max_duration: %gs, release_after: %gs%s}\n",
				l.name, groups, l.limit.capSetting(s.policy.capFactor), s.policy.maxDuration, releaseAfter, more)
		}
	}
	harness.Must(s.t, os.WriteFile(filepath.Join(s.dir, "policy.yml"), []byte(text), 0o600))
	if !s.policy.noStateTopic {
		s.kafka.Must(s.kafka.CreateTopic(s.t.Context(), kafkatest.Topic{
			Name: s.stateTopic(), Replicas: s.replicas(), Configs: map[string]string{"cleanup.policy": "compact"},
		}))
	}
}

func (s *stage) replicas() int16 { return int16(len(s.kafka.Addresses())) }

// begin starts the controller, and then the clock and the producers.
func (s *stage) begin() *instance {
	s.prepare()
	controller := s.startController(nil)
	s.startClock(controller)
	return controller
}

func (s *stage) startClock(controller *instance) {
	s.started()
	controller.awaitPolls(2)
	s.startProducers()
}

// beginWithoutController starts the clock and the producers, and leaves the controller to the scenario.
func (s *stage) beginWithoutController() {
	s.prepare()
	s.started()
	s.startProducers()
}

func (s *stage) startProducers() {
	s.zero = time.Now()
	for _, l := range s.topics {
		if !l.quiet {
			l.produce()
		}
	}
}

// beginAndStop begins, and lets billing read a topic until stopsAt.
func (s *stage) beginAndStop(l *topic) (*instance, *consumer) {
	controller, billing := s.begin(), l.consume("billing")
	s.sleepUntil(stopsAt)
	billing.leave()
	return controller, billing
}

func (s *stage) secondOf(at time.Time) second { return second(at.Sub(s.zero).Seconds()) }
func (s *stage) now() second                  { return s.secondOf(time.Now()) }
func (d second) duration() time.Duration      { return time.Duration(float64(d) * float64(time.Second)) }
func (s *stage) sleepUntil(at second)         { harness.SleepUntil(s.zero.Add(at.duration())) }
func (s *stage) sleep(d second)               { time.Sleep(d.duration()) }

// await ends the scenario unless a condition holds within patience.
func (s *stage) await(what string, done func() bool) {
	s.t.Helper()
	wait.Until(s.t, patience, fmt.Sprintf("%s (from %.0f s on)", what, s.now()), done)
}

func (s *stage) wantText(what, text string, parts ...string) {
	s.t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			s.t.Errorf("no %q in %s:\n%s", part, what, text)
		}
	}
}

// report checks what holds in every scenario, and logs the result.
func (s *stage) report() {
	s.checkChanges()
	var result []string
	for _, l := range s.topics {
		result = append(result, fmt.Sprintf("%s: raises at %.0f, restores at %.0f", l.name, times(l.raises()), times(l.restores())))
	}
	for _, c := range s.consumers {
		if c.result != "" {
			result = append(result, c.result)
		}
	}
	if pages := s.fired(anyPage); len(pages) > 0 {
		result = append(result, fmt.Sprintf("first page at %.0f", s.secondOf(pages[0].StartsAt)))
	}
	s.t.Log(s.id + ": " + strings.Join(result, "; "))

	timeline := s.timeline()
	harness.Must(s.t, os.WriteFile(filepath.Join(s.dir, "timeline.txt"), []byte(timeline), 0o600))
	if s.t.Failed() {
		s.t.Logf("\n%s", timeline)
		for _, in := range s.instances {
			s.t.Logf("log of %s:\n%s", in.name, in.log())
		}
	}
}

// timeline lists the config changes and the alerts.
func (s *stage) timeline() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: second 0 is %s\n", s.t.Name(), s.zero.UTC().Format(time.RFC3339Nano))
	for _, c := range s.changes() {
		fmt.Fprintln(&b, c)
	}
	for _, a := range s.alerts.of(s.id) {
		end := "the end"
		if a.resolved {
			end = fmt.Sprintf("%.0f s", s.secondOf(a.EndsAt))
		}
		fmt.Fprintf(&b, "%.0f s to %s: %s\n    %s\n", s.secondOf(a.StartsAt), end, a, strings.ReplaceAll(a.text, "\n", "\n    "))
	}
	return b.String()
}
