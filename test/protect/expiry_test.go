package protect

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

func offsetsExpire(s *stage) {
	_, billing := expireDuringExtension(s)
	s.sleepUntil(returnsAt - 15)
	resetAsPaged(billing)
}

// The new instance knows the group only from the state topic.
func offsetsExpireBeforeRestart(s *stage) {
	controller, billing := expireDuringExtension(s)
	controller.kill()
	restarted := s.startController(nil)
	restarted.awaitPolls(3)
	s.wantText("the critical verdicts", restarted.get("/api/v1/forecasts?severity=critical"), `"risk":"offsets_expired"`, billing.resetFlags())
	s.sleepUntil(120)
	s.wantFiring(pageBy, 115, billing.l.lossPage())
	resetAsPaged(billing)
}

// The consumer stops reading at stopsAt, and leaves 15 s later, so that its offsets expire after the first raise.
func expireDuringExtension(s *stage) (*instance, *consumer) {
	orders := s.createTopic("orders", byTime)
	controller, billing := s.begin(), orders.consume("billing")
	s.sleepUntil(stopsAt)
	billing.rate.Store(0)
	s.sleepUntil(stopsAt + 15)
	billing.leave()
	orders.awaitRaise()
	if billing.expired() {
		s.t.Fatal("the offsets expired before the raise")
	}
	s.await("the offsets expire", billing.expired)
	s.t.Logf("the offsets expired at %.0f", s.now())
	controller.awaitPolls(3)
	return controller, billing
}

// resetFlags are those of kafka-consumer-groups.sh that return the group to where it stopped.
func (c *consumer) resetFlags() string {
	return fmt.Sprintf("--topic %s:0 --reset-offsets --to-offset %d ", c.l.name, c.next())
}

var resetCommand = regexp.MustCompile(`kafka-consumer-groups\.sh .*--to-offset \d+ --dry-run`)

// resetAsPaged runs the command of the page. Without it, the consumer would resume at the log end.
func resetAsPaged(billing *consumer) {
	orders, s := billing.l, billing.l.s
	page := match{severity: "critical", topic: orders.name, saying: billing.resetFlags()}
	s.awaitAlert(page)
	if len(orders.restores()) > 0 || orders.setting() == orders.original() {
		s.t.Fatal("the extension has ended")
	}
	command := resetCommand.FindString(s.fired(ruleSets[0], page)[0].text)
	shell := exec.CommandContext(s.t.Context(), "bash", "-euc", strings.Replace(command, "--dry-run", "--execute", 1))
	shell.Dir, shell.Env = s.dir, append(os.Environ(), "PATH="+s.tools+":"+os.Getenv("PATH"), "BOOTSTRAP="+s.kafka.Addresses()[0])
	if out, err := shell.CombinedOutput(); err != nil || command == "" {
		s.t.Fatalf("the page's command %q: %v\n%s", command, err, out)
	}
	billing.rate.Store(fullSpeed)
	billing.joinOr(kgo.NewOffset().AtEnd())
	billing.wantSaved()
	orders.awaitRestore()
	s.awaitNoPage()
	orders.wantRestoredOnce()
}

// committed returns the group's offsets on the consumer's topic.
func (c *consumer) committed() map[int32]kadm.OffsetResponse {
	fetched, err := c.l.s.kafka.Admin().FetchOffsets(c.l.s.t.Context(), c.group)
	if !errors.Is(err, kerr.GroupIDNotFound) {
		c.l.s.kafka.Must(err)
	}
	return fetched[c.l.name]
}

func (c *consumer) expired() bool { return len(c.committed()) == 0 }

// byMinute keeps records for as long as the cluster shortOffsets keeps offsets.
var byMinute = limit{"retention.ms", 60_000}

func returnsAtLatest(s *stage) {
	orders := s.createTopic("orders", byMinute)
	controller, billing := s.beginAndStop(orders)
	stoppedAt := billing.next()
	orders.awaitRaise()
	s.await("the offsets expire", billing.expired)
	controller.awaitPolls(3)
	billing.joinOr(kgo.NewOffset().AtEnd())
	s.awaitAlert(match{name: "RecordsLost", severity: "critical", topic: orders.name})
	s.sleep(releaseAfter + 5)
	controller.kill()
	s.startController(nil)
	s.sleep(2*releaseAfter + 5)
	status, _ := s.inspect("protect", "status")
	s.wantText("the status", status, "read or skipped records that it can still read")
	if len(orders.restores()) > 0 || orders.start() > stoppedAt {
		s.t.Fatalf("the log starts at %d after the changes %v; the group stopped at %d", orders.start(), orders.changes(), stoppedAt)
	}

	billing.leave()
	var offsets kadm.Offsets
	offsets.AddOffset(orders.name, 0, stoppedAt, -1)
	s.kafka.Must(s.kafka.Admin().CommitAllOffsets(s.t.Context(), billing.group, offsets))
	s.sleep(3)
	billing.join()
	orders.awaitRestore()
	billing.wantSaved()
	orders.wantRestoredOnce()
}

// The offsets expire at about 70 s, and again a minute after each commit.
func offsetsAreCommittedAgain(s *stage) {
	s.policy.restoreOffsets = true
	orders := s.createTopic("orders", byMinute)
	controller, billing := s.beginAndStop(orders)
	before := billing.committed()[0]
	s.sleepUntil(130)
	s.await("the offsets are committed twice", func() bool { return len(controller.seen().groups) == 2 && !billing.expired() })
	if after := billing.committed()[0]; after.At != before.At || after.Metadata != before.Metadata || before.Metadata == "" {
		s.t.Errorf("%+v was committed in place of %+v", after, before)
	}
	s.wantText("the log", controller.log(), "Committed the expired offsets again")
	billing.joinOr(kgo.NewOffset().AtEnd())
	orders.awaitRestore()
	billing.wantSaved()
	orders.wantRestoredOnce()
	s.wantNoAlert(match{name: "RecordsLost"})
}

// The group billing is deleted during the extension, and reports commits as a consumer with assign() does.
func nothingIsCommittedForOthers(s *stage) {
	s.policy.restoreOffsets = true
	orders := s.createTopic("orders", byMinute)
	controller, billing := s.begin(), orders.consume("billing")
	reports := &consumer{l: orders, group: s.name("reports")}
	for s.now() < stopsAt {
		var offsets kadm.Offsets
		offsets.AddOffset(orders.name, 0, orders.end(), 0)
		s.kafka.Must(s.kafka.Admin().CommitAllOffsets(s.t.Context(), reports.group, offsets))
		s.sleep(1)
	}
	billing.leave()
	s.sleepUntil(50)
	s.await("the topic is raised", func() bool { return len(orders.raises()) > 0 })
	_, err := s.kafka.Admin().DeleteGroup(s.t.Context(), billing.group)
	s.kafka.Must(err)
	s.await("the offsets of reports expire", reports.expired)
	s.sleepUntil(100)
	if groups := controller.seen().groups; len(groups) > 0 || !billing.expired() || !reports.expired() || len(orders.restores()) > 0 {
		s.t.Errorf("it committed for %v, and made the changes %v", groups, orders.changes())
	}
	s.awaitAlert(match{severity: "critical", topic: orders.name, saying: "offsets have expired"})
}

// The first unread record is written at 75 s, after the offsets have expired.
func idleUntilExpiry(s *stage) {
	orders := s.createTopic("orders", byMinute)
	controller, billing := s.begin(), orders.consume("billing")
	s.sleepUntil(stopsAt - 3)
	orders.stopProducing()
	s.sleepUntil(stopsAt)
	billing.leave()
	s.sleepUntil(60)
	s.await("the offsets expire", billing.expired)
	s.sleepUntil(75)
	orders.wantChanges(0, 0)
	orders.produce()
	controller.kill()
	s.startController(nil)
	s.sleepUntil(180)
	if raises := orders.raises(); len(raises) == 0 || raises[0].at() < 105 {
		s.t.Errorf("the raises are %v, want the first shortly before 135 s", raises)
	}
	billing.rate.Store(15 * normalRate) // reading all within one poll would look like a skip
	billing.join()
	orders.awaitRestore()
	billing.wantSaved()
}
