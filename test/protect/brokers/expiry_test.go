package brokers

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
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
	s.wantText("the critical verdicts", restarted.get("/api/v1/forecasts?severity=critical"), `"risk":"offsets_expired"`, harness.Recover)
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

// recoverPage is the page that says not to start the group before recover has run.
func (l *topic) recoverPage() match {
	return match{severity: "critical", topic: l.name, saying: harness.DoNotStart}
}

// resetAsPaged runs the page's recover command. Without it, the consumer would resume at the log end.
func resetAsPaged(billing *consumer) {
	orders, s := billing.l, billing.l.s
	page := orders.recoverPage()
	s.awaitAlert(page)
	if len(orders.restores()) > 0 || orders.setting() == orders.original() {
		s.t.Fatal("the extension has ended")
	}
	shell := harness.Shell{Dir: s.dir, Tools: s.tools, Exporter: s.suite.binary, Bootstrap: s.kafka.Addresses()[0]}
	harness.WantStart(s.t, shell.Paste(s.t, harness.RecoverCommand(s.t, s.fired(page)[0].text)))
	if got := billing.committed()[0].At; got != billing.next() {
		s.t.Fatalf("recover has committed %d, and the group stopped at %d", got, billing.next())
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

// resetTo moves a stopped group on partition 0, as an operator does.
func (c *consumer) resetTo(offset int64) {
	s := c.l.s
	s.kafka.Must(s.kafka.Commit(s.t.Context(), c.group, c.l.name, 0, offset))
}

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
	s.wantText("the status", status, "may have skipped records that can still be read")
	rereadSkipped(billing, stoppedAt)
}

// The controller is paused from before the expiry, at about 70 s, until the consumer has committed at the log end. So
// no poll finds the offsets missing.
func returnsUnseen(s *stage) {
	s.policy.literal = true
	orders := s.createTopic("orders", byMinute)
	controller, billing := s.beginAndStop(orders)
	stoppedAt := billing.next()
	s.sleepUntil(65)
	orders.wantChanges(1, 0)
	controller.pauseDuring(func() {
		if billing.expired() {
			s.t.Fatal("the offsets expired before the pause")
		}
		s.await("the offsets expire", billing.expired)
		billing.joinOr(kgo.NewOffset().AtEnd())
		s.await("the consumer commits", func() bool { return !billing.expired() })
	})
	s.awaitAlert(match{name: "RecordsLost", severity: "critical", topic: orders.name, saying: harness.StillReadable})
	s.sleepUntil(115) // the first raise alone would have deleted at 100 s
	rereadSkipped(billing, stoppedAt)
}

// rereadSkipped checks that the records which a running consumer has skipped are kept, and that the extension ends once
// it has gone back and read them.
func rereadSkipped(billing *consumer, stoppedAt int64) {
	orders, s := billing.l, billing.l.s
	s.t.Helper()
	if billing.missed() == 0 {
		s.t.Fatalf("%s skipped nothing", billing.group)
	}
	if len(orders.restores()) > 0 || orders.start() > stoppedAt {
		s.t.Fatalf("the log starts at %d after the changes %v; the group stopped at %d", orders.start(), orders.changes(), stoppedAt)
	}
	billing.leave()
	billing.resetTo(stoppedAt)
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
	controller.awaitCommits(billing, 2)
	billing.wantCommitted(before)
	s.wantText("the log", controller.log(), "Committed the expired offsets again")
	billing.joinOr(kgo.NewOffset().AtEnd())
	orders.awaitRestore()
	billing.wantSaved()
	billing.wantReadTwice(0)
	orders.wantRestoredOnce()
	s.wantNoAlert(match{name: "RecordsLost"})
}

// awaitCommits waits until the instance has sent n commits for a group, which then has an offset on every partition.
func (in *instance) awaitCommits(c *consumer, n int) {
	in.s.t.Helper()
	in.s.await(fmt.Sprintf("%s has made %d commits for %s", in.name, n, c.group), func() bool {
		return in.commitsFor(c) >= n && len(c.committed()) == int(c.l.partitions)
	})
}

func (in *instance) commitsFor(c *consumer) (n int) {
	for _, group := range in.seen().groups {
		if group == c.group {
			n++
		}
	}
	return n
}

// wantCommitted checks that a member's commit is back, with its metadata.
func (c *consumer) wantCommitted(before kadm.OffsetResponse) {
	c.l.s.t.Helper()
	if after := c.committed()[before.Partition]; after.At != before.At || after.Metadata != before.Metadata || before.Metadata == "" {
		c.l.s.t.Errorf("%+v was committed in place of %+v", after, before)
	}
}

// The offsets of both groups are due at about 70 s, and billing is deleted before that, during the extension.
func onlyExpiredGroupComesBack(s *stage) {
	s.policy.restoreOffsets = true
	orders := s.createTopic("orders", byMinute)
	controller := s.begin()
	billing, reports := orders.consume("billing"), orders.consumeWith("reports", assign, fullSpeed)
	s.sleepUntil(stopsAt)
	billing.leave()
	reports.leave()
	s.sleepUntil(50)
	s.await("the topic is raised", func() bool { return len(orders.raises()) > 0 })
	_, err := s.kafka.Admin().DeleteGroup(s.t.Context(), billing.group)
	s.kafka.Must(err)
	s.sleepUntil(115)
	if controller.commitsFor(reports) != 1 || controller.commitsFor(billing) > 0 || !billing.expired() {
		s.t.Errorf("it committed for %v, want once for %s", controller.seen().groups, reports.group)
	}
	reports.joinOr(kgo.NewOffset().AtEnd())
	reports.wantSaved()
	reports.wantReadTwice(0)
}

// The controller starts at 20 s, after the group has stopped, and the offsets expire at about 70 s without a raise. An
// operator has moved the group back before that, so just those records are read twice.
func resetGroupExpires(beforeStart bool) func(*stage) {
	const rewound = 50
	return func(s *stage) {
		s.policy.restoreOffsets, s.policy.literal = true, true
		orders := s.createTopic("orders", byWeek)
		s.beginWithoutController()
		billing := orders.consume("billing")
		s.sleepUntil(stopsAt)
		billing.leave()
		if beforeStart {
			billing.resetTo(billing.next() - rewound)
		}
		s.sleepUntil(20)
		controller := s.startController(nil)
		s.sleepUntil(45)
		if !beforeStart {
			billing.resetTo(billing.next() - rewound)
		}
		controller.awaitCommits(billing, 1)
		billing.joinOr(kgo.NewOffset().AtEnd())
		wantResumed(billing, rewound)
	}
}

// Under KIP-848 each offset expires a minute after its own commit, so partition 1 follows 15 s after partition 0.
func offsetsExpireOneByOne(s *stage) {
	s.policy.restoreOffsets, s.policy.literal = true, true
	orders := s.createQuietTopic("orders", byWeek, 2)
	controller, billing := s.begin(), orders.consumeWith("billing", kip848, fullSpeed)
	orders.write(0, 20)
	billing.catchUp()
	s.sleep(15)
	orders.write(1, 30)
	billing.catchUp()
	described, err := s.kafka.Admin().DescribeConsumerGroups(s.t.Context(), billing.group)
	s.kafka.Must(err)
	if g := described[billing.group]; len(g.Members) != 1 {
		s.t.Fatalf("the consumer does not use KIP-848: %+v", g)
	}
	billing.leave()
	orders.write(0, 40)
	orders.write(1, 40)
	s.sleepUntil(55)
	controller.awaitCommits(billing, 2)
	billing.joinOr(kgo.NewOffset().AtEnd())
	wantResumed(billing, 0)
}

// wantResumed checks that a consumer went on from its offsets, on a topic that never needed a raise.
func wantResumed(billing *consumer, readTwice int) {
	orders, s := billing.l, billing.l.s
	s.t.Helper()
	billing.wantNothingMissed()
	billing.wantReadTwice(readTwice)
	s.sleep(releaseAfter) // a page for a skip would fire within this time
	s.wantNoAlert(match{name: "RecordsLost"})
	s.wantNoAlert(match{name: "ProtectFailing", severity: "critical"})
	orders.wantChanges(0, 0)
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
	billing.rate.Store(overSeveralPolls)
	billing.join()
	orders.awaitRestoreAfterDoubt()
	billing.wantSaved()
}
