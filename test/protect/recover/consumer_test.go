package recover

import (
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/process"
)

// These are options of testdata/consumer.py.
const (
	fromEarliest = "--set=auto.offset.reset=earliest"
	withKIP848   = "--set=group.protocol=consumer"
)

func stuckAfter(records int) string { return fmt.Sprint("--stuck-after=", records) }

// consumer is one run of librdkafka.
type consumer struct {
	s       *scene
	process *process.Process
	input   io.Closer
	logFile string
}

// start runs a consumer of all the group's topics. Unless an option says otherwise, it uses latest and commits every second.
func (s *scene) start(options ...string) *consumer {
	defaults := []string{
		"testdata/consumer.py", "--set=bootstrap.servers=" + s.kafka.Addresses()[0], "--set=group.id=" + s.group,
		"--set=auto.offset.reset=latest", "--set=auto.commit.interval.ms=1000",
	}
	cmd := exec.Command(s.python, slices.Concat(defaults, options, names(s.topics))...)
	c := &consumer{s: s, logFile: filepath.Join(s.dir, fmt.Sprintf("consumer-%d.log", len(s.consumers)))}
	var err error
	c.input, err = cmd.StdinPipe()
	harness.Must(s.t, err)
	c.process, err = process.Start(cmd, c.logFile)
	harness.Must(s.t, err)
	s.t.Cleanup(c.process.Kill)
	s.consumers = append(s.consumers, c)
	return c
}

// stop returns when the consumer has committed and left its group.
func (c *consumer) stop() {
	s := c.s
	harness.Must(s.t, c.input.Close())
	s.await("the consumer ends", func() bool { return !c.process.Running() })
	if err := c.process.Err(); err != nil {
		s.t.Fatalf("the consumer ended with %v:\n%s", err, c.log())
	}
}

func (c *consumer) log() string {
	text, err := os.ReadFile(c.logFile)
	harness.Must(c.s.t, err)
	return string(text)
}

// received returns the offsets that the consumer has got, in their order.
func (c *consumer) received() map[harness.Partition][]int64 {
	all := map[harness.Partition][]int64{}
	for line := range strings.Lines(c.log()) {
		var p harness.Partition
		var offset int64
		if _, err := fmt.Sscanf(line, "record %s %d %d\n", &p.Topic, &p.Number, &offset); err == nil {
			all[p] = append(all[p], offset)
		}
	}
	return all
}

// awaitMember waits until the group has a member of the classic protocol.
func (s *scene) awaitMember() {
	s.await("the group has a member", func() bool {
		described, err := s.kafka.Admin().DescribeGroups(s.t.Context(), s.group)
		return err == nil && described[s.group].State == "Stable"
	})
}

// awaitCommitsAtEnd waits until the group has committed every log end.
func (s *scene) awaitCommitsAtEnd() {
	s.t.Helper()
	ends := s.logEnds()
	s.await("the group commits the log ends", func() bool { return maps.Equal(s.commits().offsets(), ends) })
}

// writeUntilCommitted writes until the group has committed the log ends. A consumer that skips its backlog commits only after a
// later record.
func (s *scene) writeUntilCommitted() {
	s.await("the group commits the log ends", func() bool {
		s.writeNew(1)
		s.awaitPolls(1)
		return maps.Equal(s.commits().offsets(), s.logEnds())
	})
}

// wantReadsFrom starts a consumer with latest. It must get each record from some offsets on exactly once, and no other.
// No alert about a skip may follow.
func (s *scene) wantReadsFrom(first harness.Offsets, options ...string) {
	s.t.Helper()
	skipsBefore := s.loggedSkips()
	c := s.start(options...)
	s.writeUntilCommitted()
	received := c.received()
	var unread, missed, extra int64
	for p, end := range s.logEnds() {
		distinct := slices.Compact(slices.Sorted(slices.Values(received[p])))
		wanted := int64(len(slices.DeleteFunc(distinct, func(offset int64) bool { return offset < first[p] })))
		unread += end - first[p]
		missed += end - first[p] - wanted
		extra += int64(len(received[p])) - wanted
	}
	s.t.Logf("of %d unread records, the consumer missed %d; it read %d again", unread, missed, extra)
	if missed > 0 || extra > 0 {
		s.t.Error("the consumer must get each unread record once, and no other")
	}
	s.wantNoSkip()
	if s.loggedSkips() > skipsBefore {
		s.t.Error("the exporter has logged a skip after the start")
	}
}
