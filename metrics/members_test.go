package metrics_test

import (
	"testing"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

// withMembers has three partitions of 9,000 bytes, each with two replicas and 40 unread offsets. Two of three members look alike.
func withMembers(now model.Instant) *model.Snapshot {
	s := exportertest.HealthyCluster(now)
	first := model.PartitionKey{Topic: "orders"}
	topic, group, partition := s.Topics["orders"], s.Groups["billing"], s.Partitions.Get(first)
	topic.Partitions, partition.Replicas = 3, []model.BrokerID{1, 2}
	for n, host := range []string{"a", "b", "a"} {
		partition.Key.Partition = int32(n)
		s.Partitions.Put(partition.Key, partition)
		group.Offsets.Put(partition.Key, group.Offsets.Get(first))
		group.Assignments = append(group.Assignments, model.Assignment{Host: host, ClientID: "app", Topic: "orders", Partitions: []int32{int32(n)}})
	}
	s.Topics["orders"], s.Groups["billing"] = topic, group
	return s
}

func memberSeries(host string) string {
	return `kafka_retention_group_member_lag_records{client_id="app",consumergroup="billing",member_host="` + host + `",topic="orders"}`
}

func TestTheSummaryHasMembersOnlyWithAnAlert(t *testing.T) {
	page, _ := scrapeShape(t, summary, withMembers, exportertest.SimpleReport)
	exportertest.Has(t, page, memberSeries("a")+" 80", memberSeries("b")+" 40", `kafka_retention_topic_size_bytes{topic="orders"} 54000`)
	exportertest.HasNot(t, page, "kafka_retention_group_catch_up_seconds{")

	page, _ = scrapeShape(t, summary, withMembers, exportertest.CatchingUp)
	exportertest.Has(t, page, `kafka_retention_group_catch_up_seconds{consumergroup="billing",topic="orders"} 3600`)
	exportertest.HasNot(t, page, memberSeries("b"))

	page, _ = scrapeShape(t, exporter.Shape{}, withMembers, exportertest.CatchingUp)
	exportertest.Has(t, page, memberSeries("b")+" 7200")
}

func TestAPartOfAMemberOrTopicHasNoSum(t *testing.T) {
	page, _ := scrapeShape(t, summary, func(now model.Instant) *model.Snapshot {
		s, unseen := withMembers(now), model.PartitionKey{Topic: "orders", Partition: 2}
		s.Partitions = s.Partitions.Filter(func(key model.PartitionKey) bool { return key != unseen })
		billing := s.Groups["billing"]
		billing.Offsets = billing.Offsets.Without(func(key model.PartitionKey) bool { return key == unseen })
		s.Groups["billing"] = billing
		return s
	}, exportertest.SimpleReport)
	exportertest.Has(t, page, memberSeries("b")+" 40")
	exportertest.HasNot(t, page, memberSeries("a"), "kafka_retention_topic_size_bytes{")
}
