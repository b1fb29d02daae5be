package brokers

import (
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Scenarios whose rule names billing literally, and does not set restore_offsets. The offsets expire at about 70 s.

// The controller that saw the group stop is replaced, so its successor has only the state topic.
func offsetsComeBackByDefault(s *stage) {
	s.policy.literal, s.policy.commitsByDefault = true, true
	orders := s.createTopic("orders", byMinute)
	controller, billing := s.beginAndStop(orders)
	before := billing.committed()[0]
	s.sleepUntil(35)
	controller.kill()
	s.startController(nil).awaitCommits(billing, 1)
	billing.wantCommitted(before)
	s.sleepUntil(120)
	billing.joinOr(kgo.NewOffset().AtEnd())
	orders.awaitRestore()
	billing.wantSaved()
	billing.wantReadTwice(0)
	s.wantFiring(75, 120, orders.lossPage())
	s.wantNoAlert(match{name: "RecordsLost"})
	s.wantNoAlert(match{name: "ProtectFailing", severity: "critical"})
}

// All clients have the same principal, so Read on the group is denied only while the consumer is stopped.
func defaultCommitLacksACL(s *stage) {
	s.policy.literal, s.policy.commitsByDefault = true, true
	orders := s.createTopic("orders", byMinute)
	controller, billing := s.beginAndStop(orders)
	onGroup := func() *kadm.ACLBuilder {
		return kadm.NewACLs().Groups(billing.group).ResourcePatternType(kadm.ACLPatternLiteral).Allow("User:*").AllowHosts("*")
	}
	grant := func(operation kadm.ACLOperation) {
		created, err := s.kafka.Admin().CreateACLs(s.t.Context(), onGroup().Operations(operation))
		s.kafka.Must(err)
		s.kafka.Must(created[0].Err)
	}
	grant(kadm.OpDescribe) // A group that has an ACL allows nothing else.
	s.sleepUntil(25)
	controller.kill()
	controller = s.startController(nil) // It tests the ACLs at its start.

	missing := "Read on group " + billing.group
	s.awaitAlert(match{name: "ProtectFailing", severity: "warning", reason: "refused", saying: missing})
	status, _ := s.inspect("protect", "status")
	s.wantText("the status", status, missing)
	report, exit := s.inspect("doctor")
	if s.wantText("doctor", report, "Read on a group with restore_offsets", "the retention is still raised"); exit != 0 {
		s.t.Errorf("doctor has exit code %d:\n%s", exit, report)
	}
	s.await("the offsets expire", billing.expired)
	s.awaitAlert(orders.recoverPage())
	s.sleepUntil(120)
	s.wantNoAlert(match{name: "ProtectFailing", severity: "critical"})

	grant(kadm.OpRead)
	controller.awaitCommits(billing, 1)
	billing.joinOr(kgo.NewOffset().AtEnd())
	orders.awaitRestore()
	billing.wantSaved()
}
