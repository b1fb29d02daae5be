package lowering

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/topicconfig"
)

func TestALowerRetentionBytesMayDeleteSoonerUnlessRetentionMsKeepsTheLogBelowIt(t *testing.T) {
	const size, tenSeconds = 500, 10_000 // At 100 bytes a second, the log can reach 1,500 bytes.
	key, rate := model.PartitionKey{Topic: "orders"}, model.Known(100.0)
	partitions := model.PartitionsOf(model.Partition{Key: key, Size: model.ReadAt(model.SizeRead{Bytes: size}, 1)})
	for name, test := range map[string]struct {
		age   model.Millis
		lower model.Bytes
		rate  model.Maybe[float64]
		want  bool
	}{
		"the log stays below it": {tenSeconds, 1500, rate, false},
		"the log can exceed it":  {tenSeconds, 1499, rate, true},
		"no retention.ms":        {topicconfig.Unlimited, 1500, rate, true},
		"an unknown rate":        {tenSeconds, 1500, model.Maybe[float64]{}, true},
	} {
		j := judge{Poll: &Poll{Snapshot: &model.Snapshot{Partitions: partitions}}}
		j.Present, j.Lower = topicconfig.Limits{Age: test.age, Size: topicconfig.Unlimited}, topicconfig.Limits{Age: test.age, Size: test.lower}
		j.Forecasts = &forecast.TopicReport{Partitions: map[model.PartitionKey]logs.Outlook{key: {ByteRate: test.rate}}}
		if got := MayDeleteSooner(j.Poll, j.Question); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
