package brokers

import (
	"context"
	"encoding/base64"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// After the restart, the group seems abandoned, because it is below the log start of clicks. The policy requires it, so it is stopped.
func losesOnAnotherTopic(s *stage) {
	orders, clicks := s.createTopic("orders", byTime), s.createTopic("clicks", byMinute)
	clicks.unnamed = true
	controller, billing := s.beginAndStop(orders)
	var offsets kadm.Offsets
	offsets.AddOffset(clicks.name, 0, clicks.end(), -1)
	s.kafka.Must(s.kafka.Admin().CommitAllOffsets(s.t.Context(), billing.group, offsets))
	orders.awaitRaise()
	s.sleepUntil(100)
	controller.kill()
	restarted := s.startController(nil)
	s.sleepUntil(140)
	s.wantText("the forecasts", restarted.get("/api/v1/forecasts?topic="+orders.name), `"status":"stopped"`, `"required_by":"policy"`)
	refused, exit := s.run("protect", "release", "--all")
	if s.wantText("the refusal", refused.log(), billing.group, "--force"); exit == 0 || len(orders.restores()) > 0 {
		s.t.Errorf("the release has exit code %d after the changes %v", exit, orders.changes())
	}
	s.sleepUntil(returnsAt)
	billing.join()
	orders.awaitRestore()
	billing.wantSaved()
	orders.wantRestoredOnce()
	s.wantFiring(115, returnsAt, orders.lossPage())
}

func alreadyLosing(s *stage) {
	s.policy.literal = true
	orders := s.createTopic("orders", byTime)
	s.prepare()
	plain := s.serve(s.addresses[1], nil)
	s.startClock(plain)
	billing := orders.consume("billing")
	s.sleepUntil(stopsAt)
	billing.leave()
	plain.kill()
	billing.awaitLoss(90)
	s.sleep(5)
	status, exit := s.inspect("protect", "status")
	if s.wantText("the status", status, "NOT COVERED", "no instance of protect is active"); exit != 1 {
		s.t.Errorf("protect status has exit code %d", exit)
	}

	s.startController(nil)
	orders.awaitRaise()
	s.awaitAlert(orders.lossPage())
	start := orders.start()
	s.sleepUntil(returnsAt)
	if now := orders.start(); now != start {
		s.t.Errorf("the log start has moved from %d to %d", start, now)
	}
	billing.rate.Store(overSeveralPolls)
	billing.join()
	if missed := billing.missed(); missed > start {
		s.t.Errorf("it missed %d records, and only %d were deleted before the raise", missed, start)
	}

	// Only the running instance has seen the group jump from below the log start.
	s.sleep(2 * releaseAfter)
	doubt := "Kafka does not show whether group " + billing.group + " read or skipped"
	status, _ = s.inspect("protect", "status")
	s.wantText("the status", status, doubt, "auto_offset_reset: earliest")
	refused, exit := s.run("protect", "release", "--all")
	if s.wantText("the refusal", refused.log(), doubt, "--force"); exit == 0 || len(orders.restores()) > 0 {
		s.t.Errorf("the release has exit code %d after the changes %v", exit, orders.changes())
	}
	if forced, exit := s.run("protect", "release", "--all", "--force"); exit != 0 {
		s.t.Errorf("the forced release has exit code %d:\n%s", exit, forced.log())
	}
	s.awaitAlert(match{name: "ProtectFailing", severity: "warning", reason: "ended", saying: doubt})
	s.wantNoAlert(match{name: "ProtectFailing", severity: "critical", reason: "ended"})
	orders.wantSetting(orders.original())
}

// quietReturnsAt is 30 s after the original retention would have deleted the records of stopsAt.
const quietReturnsAt second = 130

// The group has read all of partition 0, so only the records on partition 1 can cause a raise.
func noOffsetOnOnePartition(s *stage) {
	s.policy.literal = true
	orders := s.createQuietTopic("orders", byTime, 2)
	s.begin()
	billing := orders.consume("billing")
	orders.write(0, 5)
	billing.catchUp()
	s.sleepUntil(stopsAt - 3)
	billing.leave()
	s.sleepUntil(stopsAt)
	orders.write(1, 10)
	orders.awaitRaise()
	s.sleepUntil(quietReturnsAt)
	if offsets := billing.committed(); len(offsets) != 1 || offsets[0].At != 5 {
		s.t.Fatalf("the offsets are %+v, want one on partition 0", offsets)
	}
	s.wantAlertBy(pageBy, match{name: "LossPredicted", severity: "critical", saying: "has no committed offset on partition 1"})
	billing.join()
	wantQuietRecovery(billing)
}

// The consumer stays a member, and no record follows the ten that it does not read.
func hangsOnFewRecords(s *stage) {
	s.policy.literal = true
	orders := s.createQuietTopic("orders", byTime, 1)
	s.begin()
	billing := orders.consume("billing")
	orders.write(0, 5)
	billing.catchUp()
	billing.rate.Store(0)
	s.sleepUntil(stopsAt)
	orders.write(0, 10)
	orders.awaitRaise()
	s.sleepUntil(quietReturnsAt)
	s.wantAlertBy(pageBy, match{name: "LossPredicted", severity: "critical", saying: "members do not commit"})
	billing.rate.Store(fullSpeed)
	wantQuietRecovery(billing)
}

// wantQuietRecovery checks the end of an extension whose group has begun to read again at quietReturnsAt.
func wantQuietRecovery(billing *consumer) {
	orders, s := billing.l, billing.l.s
	s.t.Helper()
	s.wantFiring(pageBy, quietReturnsAt, orders.lossPage())
	billing.wantSaved()
	billing.wantReadTwice(0)
	if restore := orders.awaitRestoreAfterDoubt(); restore.at() < quietReturnsAt+releaseAfter {
		s.t.Errorf("%v: release_after has not passed", restore)
	}
	orders.wantRestoredOnce()
	s.wantNoAlert(match{name: "RecordsLost"})
	s.awaitNoPage()
}

// The timestamps are those of a week in which the group was stopped. Its first unread record is a week old at 30 s,
// which is 20 polls after the controller starts. The last one is new and in the same segment, so Kafka deletes nothing
// for another week. No deletion has shown that to the controller, so it must raise by the age of the records.
func segmentStaysOpen(s *stage) {
	const floor second = 30
	s.policy.literal, s.policy.maxDuration = true, 3*24*60*60
	orders := s.createQuietTopic("orders", byWeek, 1, "segment.ms", fmt.Sprint(2*week.Milliseconds()))
	s.beginWithoutController()
	stopped := s.zero.Add(floor.duration() - week)
	orders.writeDated(0, stopped)
	billing := orders.consume("billing")
	billing.catchUp()
	billing.leave()
	for at := stopped; at.Before(s.zero); at = at.Add(time.Hour) {
		orders.writeDated(0, at)
	}
	orders.write(0, 1)
	s.sleepUntil(floor - 20)
	s.startController(nil)
	s.awaitAlert(match{name: "HalfUsed", topic: orders.name})
	s.sleepUntil(floor)
	orders.wantChanges(1, 0)
	s.sleepUntil(floor + afterwards)
	orders.wantChanges(1, 0)
	billing.join()
	billing.wantNothingMissed()
}

// The records are those that MirrorMaker 2 would copy from a cluster whose topic of the same name is extended.
func foreignRecords(s *stage) {
	orders := s.createTopic("orders", byTime)
	controller, billing := s.beginAndStop(orders)
	client := s.kafka.Client()
	stopCopying := s.everyTick(func(ctx context.Context) {
		now := time.Now().UnixMilli()
		heartbeat := fmt.Sprintf(`{"version":1,"cluster":"source","instance":"other","at":%d,"lasts_ms":90000}`, now)
		record := fmt.Sprintf(`{"version":1,"cluster":"source","topic_id":"RNlLEMIgQ_CM7k2mzAw36g","start":%d,"end":%d,"at":%[1]d,"reason":"at_risk","limits":[`+
			`{"key":"retention.ms","original":{"value":5000,"source":1},"next":{"value":7499,"source":1},"written":[7499]}]}`, now, now+600_000)
		err := client.ProduceSync(ctx,
			&kgo.Record{Topic: s.stateTopic(), Key: []byte("heartbeat"), Value: []byte(heartbeat)},
			&kgo.Record{Topic: s.stateTopic(), Key: []byte("topic/" + orders.name), Value: []byte(record)}).FirstErr()
		if err != nil && ctx.Err() == nil {
			s.t.Error(err)
		}
	}, func() {})
	orders.awaitRaise()
	s.awaitAlert(match{name: "ProtectFailing", severity: "warning", saying: "another cluster"})
	s.sleepUntil(120)
	stopCopying()
	controller.awaitPolls(3)
	controller.kill()
	s.startController(nil) // it has only what the first one wrote again
	s.sleepUntil(returnsAt)
	billing.join()
	orders.awaitRestore()
	billing.wantSaved()
	orders.wantRestoredOnce()
}

func extensionOfFirstProtect(s *stage) {
	orders := s.createTopic("orders", byTime)
	s.binary = s.released["0.3.0"]
	old, billing := s.beginAndStop(orders)
	orders.awaitRaise()
	old.awaitPolls(2)
	s.binary = s.suite.binary
	successor := s.serve(s.addresses[1], nil, "protect", s.policyFlag())
	successor.awaitPolls(5)
	successor.wantNoWrites()
	old.kill()
	s.sleepUntil(returnsAt)
	billing.join()
	wantRecovery(billing)
	if raises := orders.raises(); raises[0].by != old || raises[len(raises)-1].by != successor {
		s.t.Errorf("the raises are %v", raises)
	}
}

// The offsets expire at about 70 s, while no instance runs. The successor has only what the old release has saved.
func restoreOffsetsSavedBy(s *stage, release string) {
	s.policy.restoreOffsets = true
	orders := s.createTopic("orders", byMinute)
	s.binary = s.released[release]
	old, billing := s.beginAndStop(orders)
	before := billing.committed()[0]
	s.sleepUntil(65)
	old.kill()
	orders.wantChanges(1, 0)
	s.await("the offsets expire", billing.expired)
	s.binary = s.suite.binary
	successor := s.startController(nil)
	successor.awaitCommits(billing, 1)
	billing.wantCommitted(before)
	s.sleepUntil(115) // the first raise alone would have deleted at 100 s
	billing.joinOr(kgo.NewOffset().AtEnd())
	orders.awaitRestore()
	billing.wantSaved()
	billing.wantReadTwice(0)
	orders.wantRestoredOnce()
	s.wantNoAlert(match{name: "RecordsLost"})
	s.awaitNoPage()
}

func doctorTestsOffsetsAndRestore(s *stage) {
	s.policy.restoreOffsets, s.policy.literal = true, true
	orders, kept := s.createTopic("orders", byTime), s.createTopic("kept", limit{"retention.ms", 134_999})
	s.prepare()
	s.started()
	topics, err := s.kafka.Admin().ListTopics(s.t.Context(), kept.name)
	s.kafka.Must(err)
	id := topics[kept.name].ID
	extended := fmt.Sprintf(`{"version":1,"topic_id":%q,"start":1,"end":%d,"reason":"at_risk","limits":[{"key":"retention.ms",`+
		`"original":{"value":90000,"source":5},"next":{"value":134999,"source":1},"written":[134999]}]}`, base64.RawURLEncoding.EncodeToString(id[:]), time.Now().Add(time.Hour).UnixMilli())
	s.kafka.Must(s.kafka.Client().ProduceSync(s.t.Context(), &kgo.Record{Topic: s.stateTopic(), Key: []byte("topic/" + kept.name), Value: []byte(extended)}).FirstErr())
	output, _ := s.inspect("doctor")
	s.wantText("doctor", output, "no ACL for restore_offsets is missing", "the brokers would accept the restore", "the restore fails", "retention.ms must be a number")

	const anyone = "User:*"
	for _, resource := range []*kadm.ACLBuilder{kadm.NewACLs().Groups(s.name("billing")), kadm.NewACLs().Topics(orders.name)} {
		resource.ResourcePatternType(kadm.ACLPatternLiteral).Allow(anyone).AllowHosts("*").Operations(kadm.OpDescribe, kadm.OpDescribeConfigs, kadm.OpAlterConfigs)
		_, err := s.kafka.Admin().CreateACLs(s.t.Context(), resource)
		s.kafka.Must(err)
	}
	s.sleep(2) // for the broker to apply them
	output, _ = s.inspect("doctor")
	s.wantText("doctor", output, "Read on a group with restore_offsets", "Read on a topic with restore_offsets")
}
