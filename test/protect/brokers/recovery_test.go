package brokers

import (
	"strings"
)

// Scenarios in which protect saves a group, or has nothing to do.

const (
	// pageBy precedes the loss under the original retention, which is at 100 s or up to a segment later.
	pageBy second = 95
	// halfUsedBy allows for the wait of the alert, whose condition holds from 55 s.
	halfUsedBy second = 70
	// afterwards is how long a scenario watches for changes that must not come.
	afterwards second = 30
)

func groupStops(s *stage) {
	orders := s.createTopic("orders", byTime)
	controller, billing := s.beginAndStop(orders)
	orders.awaitRaise()
	s.sleepUntil(returnsAt - 30)
	s.wantText("the metrics", controller.get("/metrics"), "kafka_retention_protect_extensions 1\n",
		`kafka_retention_protect_original_retention_seconds{topic="`+orders.name+`"} 90`+"\n")
	status, _ := s.inspect("protect", "status")
	s.wantText("the status", status, orders.name, billing.group)

	wantStopSurvived(billing)
	s.wantNoAlert(match{name: "ProtectFailing"})
	s.wantNoAlert(match{name: "ProtectDown"})
	log := controller.log()
	if strings.Count(log, "reason=at_risk") != len(orders.raises()) || strings.Count(log, "reason=recovered") != 1 {
		s.t.Error("the log does not have each change with its reason")
	}
}

// The leader restarts between the second and the third raise.
func brokerRestarts(s *stage) {
	orders := s.createTopic("orders", byTime)
	_, billing := s.beginAndStop(orders)
	orders.awaitRaise()
	s.sleepUntil(120)
	leader, err := s.kafka.AwaitLeader(s.t.Context(), orders.name, 0, func(int32) bool { return true })
	s.kafka.Must(err)
	s.kafka.Broker(leader).Stop()
	s.kafka.Must(s.kafka.Broker(leader).Start(s.t.Context()))
	s.kafka.Must(s.kafka.AwaitInSync(s.kafka.Context(patience)))
	s.kafka.Must(s.kafka.MoveLeader(s.kafka.Context(patience), orders.name, 0, leader)) // the group reads what this replica kept
	s.t.Logf("broker %d leads again at %.0f", leader, s.now())

	wantStopSurvived(billing)
	s.wantNoAlert(match{name: "ProtectFailing", severity: "critical"})
	s.wantNoAlert(match{name: "ProtectDown"})
}

// wantStopSurvived lets a group return that stopped on a topic with a time limit, and checks the changes and alerts.
func wantStopSurvived(billing *consumer) {
	orders, s := billing.l, billing.l.s
	s.t.Helper()
	s.sleepUntil(returnsAt)
	billing.join()
	wantRecovery(billing)
	if n := len(orders.raises()); n < 2 || n > 4 {
		s.t.Errorf("%d raises, want about three", n)
	}
	s.wantFiring(halfUsedBy, returnsAt, match{name: "HalfUsed", topic: orders.name})
	s.wantFiring(pageBy, returnsAt, orders.lossPage())
	s.wantAlertBy(pageBy, match{name: "LossPredicted", severity: "critical", saying: "protected until"})
}

// wantRecovery checks the end of an extension whose group has begun to catch up at returnsAt.
func wantRecovery(billing *consumer) {
	orders, s := billing.l, billing.l.s
	s.t.Helper()
	if restore := orders.awaitRestore(); restore.at() < returnsAt+releaseAfter {
		s.t.Errorf("%v: release_after has not passed", restore)
	}
	s.sleep(afterwards)
	billing.wantSaved()
	orders.wantRestoredOnce()
	if orders.start() < int64(stopsAt*normalRate) {
		s.t.Error("the broker has not deleted the surplus")
	}
	s.wantNoAlert(match{name: "RecordsLost"})
	s.awaitNoPage()
}

// At this rate, the original retention would overtake the group at 123 s.
const slowRate = normalRate / 5

func groupIsSlow(by limit) func(*stage) {
	return func(s *stage) {
		orders := s.createTopic("orders", by)
		s.begin()
		billing := orders.consume("billing")
		s.sleepUntil(stopsAt)
		billing.rate.Store(slowRate)
		s.sleepUntil(returnsAt)
		billing.rate.Store(fullSpeed)
		wantRecovery(billing)
	}
}

func groupStopsBySize(s *stage) {
	_, billing := s.beginAndStop(s.createTopic("orders", bySize))
	s.sleepUntil(returnsAt)
	billing.join()
	wantRecovery(billing)
	s.wantAlertBy(pageBy, billing.l.lossPage())
}

// The surge begins 8 s before the loss that it would cause.
func surge(s *stage) {
	s.policy.capFactor = 10
	orders := s.createTopic("orders", bySize)
	_, billing := s.beginAndStop(orders)
	s.sleepUntil(60)
	orders.rate.Store(5 * normalRate)
	s.sleepUntil(90)
	orders.rate.Store(normalRate)
	s.sleepUntil(returnsAt)
	billing.join()
	wantRecovery(billing)
}

func groupsAreHealthy(s *stage) {
	orders, clicks := s.createTopic("orders", byTime), s.createTopic("clicks", bySize)
	controller := s.begin()
	groups := []*consumer{orders.consume("billing"), clicks.consume("reports"), orders.consume("audit")}
	s.sleepUntil(170)
	for _, c := range groups {
		c.wantNothingMissed()
		if c.l.start() == 0 {
			s.t.Errorf("retention has deleted nothing of %s", c.l.name)
		}
	}
	if changes, w := s.changes(), controller.seen(); len(changes) > 0 || w.records > 0 || w.commits > 1 {
		s.t.Errorf("the controller sent the changes %v and %d commits, want only the commit at its start", changes, w.commits)
	}
	s.wantNoAlert(match{})
}

// The policy does not name the new group. It needs about 40 s until the original retention is safe for it.
func newGroupReads(s *stage) {
	orders := s.createTopic("orders", byTime)
	_, billing := s.beginAndStop(orders)
	s.sleepUntil(returnsAt - 5)
	audit := orders.consumeAt("audit", 4*normalRate)
	s.sleepUntil(returnsAt)
	billing.join()
	s.sleepUntil(returnsAt + 2*releaseAfter)
	billing.wantSaved()
	if len(orders.restores()) > 0 {
		s.t.Error("the restore did not wait for the new group")
	}
	orders.awaitRestore()
	audit.wantSaved()
	orders.wantRestoredOnce()
	s.wantNoAlert(match{name: "RecordsLost"})
}
