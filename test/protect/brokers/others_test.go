package brokers

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/test/helpers/harness"
)

// Scenarios in which someone else changes the topic.

func defaultIsRaised(s *stage) {
	orders := s.createTopic("orders", byTime, byTime.key, "")
	controller, billing := s.beginAndStop(orders)
	orders.awaitRaise()
	s.sleepUntil(100)
	orders.wantChanges(1, 0)

	ctx, admin := s.t.Context(), s.kafka.Admin()
	altered, err := admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Name: "log.retention.ms", Value: new("600000")}})
	s.kafka.Must(err)
	s.kafka.Must(altered[0].Err)
	s.await("the broker has the new default", func() bool {
		described, err := admin.DescribeBrokerConfigs(ctx, 1)
		s.kafka.Must(err)
		return slices.ContainsFunc(described[0].Configs, func(c kadm.Config) bool { return c.Key == "log.retention.ms" && c.MaybeValue() == "600000" })
	})
	controller.awaitPolls(2)
	orders.wantChanges(1, 1)

	s.sleepUntil(152) // our value would have deleted at 145 s
	billing.join()
	s.sleep(2 * releaseAfter)
	billing.wantSaved()
	orders.wantChanges(1, 1)
	orders.wantSetting(setting{value: 600_000})
	s.wantNoAlert(match{name: "ProtectFailing", severity: "critical"})
}

// The person's value is the round one next to ours. Its floor comes within the lead time at 111 s, and then the group
// recovers, so a raise and a restore both have their occasion.
func personSetsValue(s *stage) {
	const value = 135_000
	orders := s.createTopic("orders", byTime)
	_, billing := s.beginAndStop(orders)
	orders.awaitRaise()
	s.sleepUntil(90)
	s.kafka.Must(orders.set(s.t.Context(), value))
	s.sleepUntil(135)
	billing.join()
	s.sleep(releaseAfter + afterwards)
	billing.wantSaved()
	orders.wantChanges(1, 0)
	orders.wantSetting(setting{value, true})
	s.wantAlertBy(135, orders.failingPage("foreign_change", "retention.ms"))
	s.awaitNoPage()
}

func toolReverts(s *stage) {
	orders := s.createTopic("orders", byTime)
	_, billing := s.beginAndStop(orders)
	s.sleepUntil(25) // the first revert after the raise is at 85 s
	harness.Every(s.t, 20*time.Second, func(ctx context.Context) error { return orders.set(ctx, byTime.original) })
	loss := billing.awaitLoss(90)
	s.sleepUntil(170)
	orders.wantChanges(1, 0)
	s.wantAlertBy(loss, orders.lossPage())
	s.wantAlertBy(loss, orders.failingPage("foreign_change", "Strimzi"))
	billing.wantLoss()
}

// The new topic has the value of the raise, so only its ID tells it from the old one. It outlives max_duration.
func topicIsRecreated(s *stage) {
	s.policy.maxDuration = 60
	orders := s.createTopic("orders", byTime)
	controller, _ := s.beginAndStop(orders)
	raise := orders.awaitRaise()
	s.sleep(5)
	orders.stopProducing()
	s.kafka.Must(s.kafka.DeleteTopic(s.t.Context(), orders.name))
	orders.configs[byTime.key] = fmt.Sprint(raise.value())
	orders.create()
	orders.produce()
	billing := orders.consume("billing")

	s.sleepUntil(raise.at() + s.policy.maxDuration + afterwards)
	billing.wantNothingMissed()
	if sent := s.changes(); len(sent) != 1 {
		s.t.Errorf("the changes are %v, want only the raise of the old topic", sent)
	}
	orders.wantSetting(setting{raise.value(), true})
	s.wantText("the metrics", controller.get("/metrics"), "kafka_retention_protect_extensions 0\n")
	s.wantAlertBy(s.now(), match{name: "RecordsLost", topic: orders.name}) // the backlog of the old topic
	s.wantNoAlert(match{name: "ProtectFailing", severity: "critical"})
}
