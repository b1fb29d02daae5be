package metrics_test

import (
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestAGroupThatPagesOnTwoTopicsHasOneAlertSeries(t *testing.T) {
	twoTopics := func(now model.Instant) *model.Snapshot {
		s := exportertest.HealthyCluster(now)
		orders, refunds := model.PartitionKey{Topic: "orders"}, model.PartitionKey{Topic: "refunds"}
		topic, partition, group := s.Topics["orders"], s.Partitions.Get(orders), s.Groups["billing"]
		topic.Name, partition.Key = refunds.Topic, refunds
		s.Topics[topic.Name] = topic
		s.Partitions.Put(refunds, partition)
		commit := group.Offsets.Get(orders)
		group.Offsets = model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{orders: commit, refunds: commit})
		s.Groups["billing"] = group
		return s
	}
	pageTopic := regexp.MustCompile(`(?m)^kafka_retention_verdict_alert\{alert="LossPredicted",.*,topic="(.*)"\}`)
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, twoTopics)
		r.Predictor.ReportFunc = exportertest.SimpleReport
		r.Start()
		synctest.Wait()
		var topics []string
		for _, match := range pageTopic.FindAllStringSubmatch(r.Scrape(), -1) {
			topics = append(topics, match[1])
		}
		if want := []string{"(several: LossPredicted, critical)"}; !slices.Equal(topics, want) {
			t.Errorf("the pages have the topics %q, want %q", topics, want)
		}
	})
}
