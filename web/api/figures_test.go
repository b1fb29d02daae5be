package api_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/report"
	"kafka-retention-exporter/test/helpers/exportertest"
)

// withUnreadTopic serves a cluster in which billing reads orders, and no watched group reads clicks.
func withUnreadTopic(t *testing.T, shard model.Shard, f func(*exportertest.Rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			inert := exportertest.DayOrGigabyte()
			inert.Policy, inert.RetentionMsSource = model.PolicyCompact, model.SourceTopic
			s.Topics["clicks"] = model.Topic{Name: "clicks", Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(inert, now)}}
			orders := s.Partitions.Get(model.PartitionKey{Topic: "orders"})
			clicks := orders
			clicks.Key.Topic = "clicks"
			s.Partitions, s.Shard = model.PartitionsOf(clicks, orders), shard
			return s
		})
		r.Start()
		synctest.Wait()
		f(r)
	})
}

func TestOnlyAnExporterThatSeesAllGroupsSaysThatATopicHasNoReader(t *testing.T) {
	part := model.ShardOf(50, []int32{model.OffsetsPartition("billing", 50), model.OffsetsPartition("clicks", 50)})
	for _, shard := range []model.Shard{{}, part} {
		withUnreadTopic(t, shard, func(r *exportertest.Rig) {
			text := r.Get("/api/v1/report?format=markdown").Body.String()
			if strings.Contains(text, "no known reader") != shard.Whole() {
				t.Errorf("sees all groups: %v\n%s", shard.Whole(), text)
			}
			// On the shard, orders belongs to another exporter, but its config still limits the outage.
			if groups := getJSON[report.Report](r, "/api/v1/report").Groups; len(groups) != 1 || groups[0].LimitedOn != "orders" {
				t.Errorf("sees all groups: %v, got %+v", shard.Whole(), groups)
			}
		})
	}
}

func TestCheckCountsOnlyTheGroupsOfANamedTopicAndPrintsItsFindings(t *testing.T) {
	withUnreadTopic(t, model.Shard{}, func(r *exportertest.Rig) {
		if got := getJSON[answers.Check](r, "/api/v1/check?topic=orders").Groups; got != 1 {
			t.Errorf("%d groups checked on orders, want 1", got)
		}
		c := getJSON[answers.Check](r, "/api/v1/check?topic=clicks")
		var text strings.Builder
		if err := c.Summary(&text, 0); err != nil || c.Exit != answers.ExitSafe || c.Groups != 0 {
			t.Fatalf("%v: %+v", err, c)
		}
		for _, want := range []string{"No group is at risk. There is no group to check.", "inert_retention on 1 topic: clicks"} {
			if !strings.Contains(text.String(), want) {
				t.Errorf("no %q in:\n%s", want, &text)
			}
		}
	})
}
