package recover

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/wait"
)

const (
	pollInterval = 3 * time.Second
	// settlePolls is how many polls the exporter needs to draw its conclusions from a change.
	settlePolls = 4
	patience    = 3 * time.Minute
)

// scene has one group, its topics, and an exporter that watches only those.
type scene struct {
	*suite
	t     *testing.T
	kafka *kafkatest.Cluster
	id    string
	group string
	dir   string

	topics    []topic
	consumers []*consumer

	exporter        *endtoend.Program
	exporterAddress string
	// exporterBrokers and exporterFlags apply when the exporter starts.
	exporterBrokers, exporterFlags []string
	proxy                          *proxy
}

func newScene(t *testing.T, all *suite, cluster *kafkatest.Cluster, id string) *scene {
	return &scene{
		suite: all, t: t, kafka: cluster.For(t), id: id, group: id + "-billing", dir: t.TempDir(),
		exporterAddress: freeAddress(t), exporterBrokers: cluster.Addresses(), proxy: startProxy(t, cluster.Addresses()),
	}
}

func (s *scene) await(what string, done func() bool) {
	s.t.Helper()
	wait.Until(s.t, patience, what, done)
}

// check fails the scene on an error. Unlike Must, it may be called from any goroutine.
func (s *scene) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Error(err)
	}
}

// watch starts the exporter, and waits until it has polled a few times.
func (s *scene) watch() {
	own := "^" + s.id + "-"
	flags := slices.Concat(s.exporterFlags, []string{"--poll.interval=" + pollInterval.String(), "--group.include=" + own, "--topic.include=" + own})
	s.exporter = endtoend.RunAt(s.t, s.binary, s.exporterAddress, s.exporterBrokers, nil, flags...)
	s.exporter.AwaitPolls(s.t, 2)
	s.t.Cleanup(func() {
		if s.t.Failed() {
			plan, _ := s.exporter.Fetch(harness.PlanPath(s.group))
			s.t.Logf("the last plan:\n%.6000s", plan)
		}
	})
}

// awaitPolls waits until n more polls have ended, of which the first may be under way.
func (s *scene) awaitPolls(n int) {
	s.t.Helper()
	last := harness.Plan(s.t, s.exporter, s.group).Polled
	for range n {
		s.await("the exporter polls", func() bool {
			time.Sleep(pollInterval / 6) // A plan for many topics is costly.
			polled := harness.Plan(s.t, s.exporter, s.group).Polled
			isNew := polled.IsKnown() && polled != last
			if isNew {
				last = polled
			}
			return isNew
		})
	}
}

var alertMessage = regexp.MustCompile(`(?m)^kafka_retention_verdict_alert\{.*\bmessage=("(?:[^"\\]|\\.)*")`)

// messages returns those of the metric from which the rules make notifications.
func (s *scene) messages() (all []string) {
	metrics, _ := s.exporter.Get("/metrics")
	for _, found := range alertMessage.FindAllStringSubmatch(string(metrics), -1) {
		message, err := strconv.Unquote(found[1])
		harness.Must(s.t, err)
		all = append(all, message)
	}
	return all
}

// awaitMessage returns the first message of an alert that has all the texts.
func (s *scene) awaitMessage(texts ...string) (message string) {
	s.t.Helper()
	wait.NoError(s.t, patience, func() error {
		time.Sleep(pollInterval / 3) // A scrape for many topics is costly.
		all := s.messages()
		for _, message = range all {
			if len(missingIn(message, texts)) == 0 {
				return nil
			}
		}
		return fmt.Errorf("no message has %q: %.3000v", texts, all)
	})
	return message
}

// awaitRecoverCommand returns the recover command of a message that says not to start the group, and has all the texts.
func (s *scene) awaitRecoverCommand(texts ...string) string {
	s.t.Helper()
	return harness.RecoverCommand(s.t, s.awaitMessage(append(texts, harness.DoNotStart, harness.Recover)...))
}

// command returns the recover command for a group that may have no alert.
func (s *scene) command() string {
	return fmt.Sprintf(`%s%s --kafka.brokers="$BOOTSTRAP" --from=%s`, harness.Recover, s.group, s.exporterAddress)
}

// commandWithoutExporter returns the recover command that polls the scene's topics itself.
func (s *scene) commandWithoutExporter() string {
	return fmt.Sprintf(`%s%s --kafka.brokers="$BOOTSTRAP" --group.include=^%s- --topic.include=^%[3]s-`, harness.Recover, s.group, s.id)
}

// wantNoSkip lets the exporter settle, and requires that it has no alert about a skip.
func (s *scene) wantNoSkip() {
	s.t.Helper()
	for range settlePolls {
		s.awaitPolls(1)
		for _, message := range s.messages() {
			if strings.Contains(message, "may have skipped") {
				s.t.Fatalf("the group has read its backlog, but an alert says: %s", message)
			}
		}
	}
}

func missingIn(text string, parts []string) []string {
	return slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return strings.Contains(text, part) })
}

// loggedSkips counts the lines about a skip in the exporter's log, which also has those of an alert between two scrapes.
func (s *scene) loggedSkips() int { return strings.Count(s.exporter.Log(), "may have skipped") }
