package verdict_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

const gib = model.Bytes(1 << 30)

// lagUnderBothLimits makes billing lag by some shares of a retention.ms of 7 days and a retention.bytes of 10 GiB.
func (c *cluster) lagUnderBothLimits(ageUsed, sizeUsed float64) *forecast.Pair {
	for i := range c.report.Pairs {
		c.report.Pairs[i].Log.RetentionBytes = model.Known(10 * gib)
	}
	f := c.lag(c.in(hour))
	f.Backlog.Used, f.IfStopped.Rule = model.Known(max(ageUsed, sizeUsed)), model.Known(logs.BySize)
	f.Backlog.NextTimestamp = c.in(-model.Millis(ageUsed * float64(7*day)))
	f.Backlog.Bytes = model.Known(model.Bytes(sizeUsed * float64(10*gib)))
	return f
}

func TestOnlyALimitThatBindsIsRaised(t *testing.T) {
	for name, test := range map[string]struct {
		ageUsed, sizeUsed float64
		want              topicconfig.Limits
	}{
		"the size binds":            {0.04, 0.9, topicconfig.Limits{Size: 30 * gib}},
		"the age binds":             {0.99, 0.1, topicconfig.Limits{Age: 21 * day}},
		"the age would bind next":   {0.4, 0.9, topicconfig.Limits{Age: 21 * day, Size: 30 * gib}},
		"the lag exceeds the limit": {0.04, 1.07, topicconfig.Limits{Size: 40 * gib}},
	} {
		c := newCluster(t)
		c.lagUnderBothLimits(test.ageUsed, test.sizeUsed)
		if got := c.expect(0, critical).Decision.SuggestedLimits(); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestARaiseInASurgeBuysTwelveHoursIfTheDisksHaveRoom(t *testing.T) {
	for name, test := range map[string]struct {
		free, want model.Bytes
		says       string
	}{
		// The backlog grows by 4 MiB a second, which is 169 GiB in 12 hours. Each of the two logs also exceeds its
		// limit by a segment of 1 GiB, and by the 1.8 GiB that it gets until a retention check has removed the files.
		"there is room":       {1000 * gib, 220 * gib, "To buy at least 12 hours"},
		"there is some room":  {100 * gib, 47 * gib, "Raise the retention"},
		"the disks are tight": {12 * gib, 12 * gib, "Raise the retention"},
	} {
		c := newCluster(t)
		f := c.lagUnderBothLimits(0.01, 0.6)
		f.Log.ByteRate = model.Known(5.0 * (1 << 20))
		for _, pair := range c.report.Pairs {
			c.report.Partitions[pair.Key.PartitionKey] = logs.Outlook{Surge: model.Known(logs.Surge{ByteRate: model.Known[float64](5 << 20)})}
		}
		replicas := map[model.PartitionKey]model.Bytes{{Topic: "orders"}: 10 * gib, {Topic: "orders", Partition: 1}: 10 * gib}
		c.snapshot.Topics = map[string]model.Topic{"orders": {Partitions: 2}}
		c.snapshot.Brokers = map[model.BrokerID]model.Broker{1: {Dirs: map[string]model.Volume{
			"/data": {Usable: model.ReadAt(test.free, c.now), Replicas: replicas},
		}}}
		if text := wording.Of(c.expect(0, critical).Decision); text.Raise.Size != test.want || !strings.Contains(text.Notes, test.says) {
			t.Errorf("%s: %+v", name, text)
		}
	}
}

// A limit may have been lowered because the disk was full.
func TestAnEarlierLimitIsSuggestedOnlyIfItIsFiniteAndFits(t *testing.T) {
	for name, test := range map[string]struct{ earlier, free, want model.Bytes }{
		"it fits":                     {100 * gib, 1000 * gib, 100 * gib},
		"it was unlimited":            {topicconfig.Unlimited, 1000 * gib, 30 * gib},
		"only a smaller raise fits":   {100 * gib, 50 * gib, 30 * gib},
		"only a part of that fits":    {100 * gib, 5 * gib, 14 * gib},
		"not even a small raise fits": {100 * gib, gib, 0},
	} {
		c := newCluster(t)
		partition := c.lagUnderBothLimits(0.01, 0.9).Key.PartitionKey
		settings := model.Settings{Policy: model.PolicyDelete, RetentionMs: topicconfig.Unlimited, RetentionBytes: 10 * gib}
		c.snapshot.Topics = map[string]model.Topic{"orders": {Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(settings, c.now)}}}
		c.snapshot.Partitions = model.PartitionsOf(model.Partition{Key: partition, Leader: 1, Replicas: []model.BrokerID{1}})
		c.snapshot.Brokers = map[model.BrokerID]model.Broker{1: {Dirs: map[string]model.Volume{
			"/data": {Usable: model.ReadAt(test.free, c.now), Replicas: map[model.PartitionKey]model.Bytes{partition: 10 * gib}},
		}}}
		c.report.At = c.now
		lowered := map[string][]plan.Lowering{"orders": {{Key: topicconfig.RetentionBytes, From: int64(test.earlier), At: c.now}}}
		d := c.judge.Evaluate(verdict.Input{Snapshot: &c.snapshot, Report: c.report.Pack(), Changes: plan.Changes{Lowered: lowered}})[0].Decision
		message := wording.Of(d).Notes
		if d.SuggestedLimits().Size != test.want || strings.Contains(message, "more disk") != (test.want > 0) {
			t.Errorf("%s: %s", name, message)
		}
	}
}
