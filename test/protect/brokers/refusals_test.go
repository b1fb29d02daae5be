package brokers

import (
	"html"

	"github.com/twmb/franz-go/pkg/kadm"
)

// Scenarios in which protect may not change the topic.

func aclRefuses(s *stage) {
	orders := s.createTopic("orders", byTime)
	onTopic := func() *kadm.ACLBuilder {
		return kadm.NewACLs().Topics(orders.name).ResourcePatternType(kadm.ACLPatternLiteral)
	}
	for _, acl := range []*kadm.ACLBuilder{
		onTopic().Allow("User:ANONYMOUS").AllowHosts("*").Operations(kadm.OpAll),
		onTopic().Deny("User:ANONYMOUS").DenyHosts("*").Operations(kadm.OpAlterConfigs),
	} {
		created, err := s.kafka.Admin().CreateACLs(s.t.Context(), acl)
		s.kafka.Must(err)
		s.kafka.Must(created[0].Err)
	}
	wantRefusal(orders, orders.failingPage("refused", "AlterConfigs"), "AlterConfigs")
}

func brokerPolicyRefuses(s *stage) {
	const reason = "ask the platform team"
	orders := s.createTopic("fixed", byTime)
	wantRefusal(orders, orders.failingPage("refused", reason), reason)
}

func stateTopicIsMissing(s *stage) {
	s.policy.noStateTopic = true
	create := "--create --topic " + s.stateTopic()
	wantRefusal(s.createTopic("orders", byTime), match{name: "ProtectFailing", severity: "critical", reason: "state_topic", saying: create}, create)
	if sent := s.changes(); len(sent) > 0 {
		s.t.Errorf("the controller sent %v", sent)
	}
}

// wantRefusal stops the group, and checks that doctor and a page give the reason before the loss.
func wantRefusal(orders *topic, page match, reason string) {
	s := orders.s
	_, billing := s.beginAndStop(orders)
	s.sleepUntil(30)
	output, exit := s.inspect("doctor")
	if exit == 0 {
		s.t.Error("doctor has exit code 0")
	}
	s.wantText("doctor's output", output, reason)

	loss := billing.awaitLoss(90)
	s.sleep(10)
	s.wantAlertBy(loss, page)
	s.wantAlertBy(pageBy, orders.lossPage())
	orders.wantChanges(0, 0)
	orders.wantSetting(orders.original())
	billing.wantLoss()
}

func dryRun(s *stage) {
	s.policy.defaultDryRun = true
	orders := s.createTopic("orders", byTime)
	// The group exists before the controller starts. The policy of a dry run affects no alert, so a new group that
	// runs for only ten seconds would not page.
	s.kafka.Must(s.kafka.Commit(s.t.Context(), s.name("billing"), orders.name, 0, 0))
	controller, billing := s.beginAndStop(orders)
	s.sleepUntil(82)
	wantStatus(controller, orders.name, "Dry run: it would set retention.ms")
	billing.awaitLoss(90)
	s.sleep(10)
	controller.wantNoWrites()
	orders.wantSetting(orders.original())
	s.wantAlertBy(pageBy, orders.lossPage())
	s.wantNoAlert(match{name: "ProtectFailing"})
	billing.wantLoss()
}

func compactedAndTiered(s *stage) {
	compacted := s.createTopic("compacted", byTime, "cleanup.policy", "compact,delete", "min.compaction.lag.ms", "600000")
	tiered := s.createTopic("tiered", byTime, "remote.storage.enable", "true", "local.retention.ms", "10000")
	controller := s.begin()
	groups := map[string]*consumer{"it is compacted": compacted.consume("billing"), "it is tiered": tiered.consume("reports")}
	s.sleepUntil(stopsAt)
	for _, c := range groups {
		c.leave()
	}
	s.sleepUntil(82)
	wantStatus(controller, compacted.name, "it is compacted", tiered.name, "it is tiered")
	s.sleepUntil(120)
	if sent, records := s.changes(), controller.seen().records; len(sent) > 0 || records > 0 {
		s.t.Errorf("the controller sent the changes %v and committed %d records", sent, records)
	}
	for reason, c := range groups {
		c.l.wantSetting(c.l.original())
		s.wantAlertBy(100, c.l.failingPage("unsupported", reason))
		c.wantLoss()
	}
}

// wantStatus checks the status page and protect status.
func wantStatus(controller *instance, texts ...string) {
	s := controller.s
	s.t.Helper()
	s.wantText("the status page", html.UnescapeString(controller.get("/")), texts...)
	output, _ := s.inspect("protect", "status")
	s.wantText("protect status", output, texts...)
}
