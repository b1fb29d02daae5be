package protect

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Two brokers on one file system each have a replica with a day of records, at 1,000 bytes a second.
func TestAPlanAndProtectExpectTheSameGrowth(t *testing.T) {
	const (
		day   = model.Millis(86_400_000)
		now   = model.Instant(1_800_000_000_000)
		ofDay = model.Bytes(86_400_000)
		// A log exceeds its limit by a segment, and by what it gets in a check interval and in file.delete.delay.ms.
		segment, ofDelays = model.Bytes(10_000_000), model.Bytes(360_000)
		excess            = segment + ofDelays
	)
	key := model.PartitionKey{Topic: "orders"}
	settings := model.DefaultSettings()
	settings.RetentionMs, settings.RetentionBytes, settings.SegmentBytes = day, 10*ofDay, segment
	present := topicconfig.LimitsOf(settings)
	observed := logs.Outlook{Rose: model.Known(now), ByteRate: model.Known(1000.0)}
	delayed, surging := observed, observed
	delayed.Delay = model.Known(day / 2)
	surging.Surge = model.Known(logs.Surge{ByteRate: model.Known[float64](2000)})

	for name, test := range map[string]struct {
		outlook logs.Outlook
		raised  topicconfig.Limits
		growth  model.Bytes // of each replica
	}{
		"an observed rate":             {observed, topicconfig.Limits{Age: 3 * day}, 2*ofDay + excess},
		"a rate that was not observed": {logs.Outlook{}, topicconfig.Limits{Age: 3 * day}, 2*ofDay + excess},
		"retention.bytes comes first":  {observed, topicconfig.Limits{Age: 30 * day}, 9*ofDay + excess},
		"both limits are raised":       {observed, topicconfig.Limits{Age: 30 * day, Size: 20 * ofDay}, 19*ofDay + excess},
		"delayed timestamps":           {delayed, topicconfig.Limits{Age: 3 * day}, 3*ofDay/2 + excess},
		"a surge":                      {surging, topicconfig.Limits{Age: 3 * day}, 5*ofDay + excess + ofDelays},
	} {
		report := reporttest.Draft{At: now, Partitions: map[model.PartitionKey]logs.Outlook{key: test.outlook}}.Pack()
		oldest := model.OffsetAndTimestamp{Found: true, Timestamp: now.Add(-day)}
		// fits returns the answers of a plan and of protect if their policies leave so many bytes for the raise.
		fits := func(allowed model.Bytes) (forPlan, forProtect bool) {
			usable := allowed * 5 / 4
			total, sizes := 2*usable, map[model.PartitionKey]model.Bytes{key: ofDay}
			dirs := map[string]model.Volume{"/data": {Total: model.ReadAt(total, now), Usable: model.ReadAt(usable, now), Replicas: sizes}}
			s := &model.Snapshot{
				Brokers:    map[model.BrokerID]model.Broker{1: {Address: "a:9092", Dirs: dirs}, 2: {Address: "a:9093", Dirs: dirs}},
				Topics:     map[string]model.Topic{"orders": {Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(settings, now)}}},
				Partitions: model.PartitionsOf(model.Partition{Key: key, Leader: 1, Replicas: []model.BrokerID{1, 2}, Oldest: model.ReadAt(oldest, now)}),
			}
			planned := disks.NewBudget(s).Topic(s, report, nil, "orders", present)
			planned.Reserve(topicconfig.Limits{})

			// A tenth of the total space is the fifth of the free space that a plan leaves.
			in := &Input{Snapshot: s, Report: report, Now: now, Policy: &policy.Policy{MinFree: 0.1}}
			for id := range s.Brokers {
				in.LogDirs = append(in.LogDirs, LogDir{Broker: id, Host: "a", Total: total, Usable: usable, Sizes: sizes})
			}
			orders := &topic{in: in, name: "orders", settings: settings}
			tooSmall := newDiskBudget(in, []*topic{orders}).fileSystemTooSmall(orders, present.After(test.raised), now.Add(100*day))
			return planned.Fits(test.raised), tooSmall == ""
		}
		const rounding = 100
		if forPlan, forProtect := fits(2*test.growth + rounding); !forPlan || !forProtect {
			t.Errorf("%s: with enough space, it fits for the plan: %t, and for protect: %t", name, forPlan, forProtect)
		}
		if forPlan, forProtect := fits(2*test.growth - rounding); forPlan || forProtect {
			t.Errorf("%s: with too little space, it fits for the plan: %t, and for protect: %t", name, forPlan, forProtect)
		}
	}
}
