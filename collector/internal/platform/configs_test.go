package platform

import (
	"maps"
	"math"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// configsWith returns base with changes applied. An empty value removes a config.
func configsWith(base, changes map[string]string) Configs {
	values := maps.Clone(base)
	maps.Copy(values, changes)
	var list []kmsg.DescribeConfigsResponseResourceConfig
	for name, text := range values {
		if text != "" {
			list = append(list, kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &text, Source: kmsg.ConfigSourceDefaultConfig})
		}
	}
	return NewConfigs(list)
}

func completeTopic() map[string]string {
	return map[string]string{
		"cleanup.policy": "delete", "retention.ms": "604800000", "retention.bytes": "-1", "segment.bytes": "1073741824",
		"segment.ms": "604800000", "segment.jitter.ms": "7", "segment.index.bytes": "10485760", "index.interval.bytes": "4096",
		"max.compaction.lag.ms": strconv.Itoa(math.MaxInt64), "message.timestamp.type": "CreateTime", "file.delete.delay.ms": "60000",
	}
}

func TestTopicSettings(t *testing.T) {
	base := model.Settings{
		Policy: model.PolicyDelete, RetentionMs: 604_800_000, RetentionBytes: -1, SegmentBytes: 1 << 30, SegmentMs: 604_800_000,
		SegmentJitterMs: 7, SegmentIndexBytes: 10 << 20, IndexIntervalBytes: 4096, TimestampType: model.CreateTime, FileDeleteDelay: 60_000,
		LocalRetentionMs: -2, LocalRetentionBytes: -2, RetentionMsSource: model.SourceDefault, RetentionBytesSource: model.SourceDefault,
	}
	for name, test := range map[string]struct {
		changes map[string]string
		want    func(*model.Settings)
	}{
		"defaults":            {nil, func(*model.Settings) {}},
		"retention for ever":  {map[string]string{"retention.ms": "9223372036854775807"}, func(s *model.Settings) { s.RetentionMs = math.MaxInt64 }},
		"compact and delete":  {map[string]string{"cleanup.policy": "compact,delete"}, func(s *model.Settings) { s.Policy = model.PolicyCompactDelete }},
		"internal segment":    {map[string]string{"internal.segment.bytes": "20000"}, func(s *model.Settings) { s.SegmentBytes = 20_000 }},
		"append time":         {map[string]string{"message.timestamp.type": "LogAppendTime"}, func(s *model.Settings) { s.TimestampType = model.LogAppendTime }},
		"lag without compact": {map[string]string{"max.compaction.lag.ms": "100"}, func(*model.Settings) {}},
		"lag with compact": {map[string]string{"max.compaction.lag.ms": "100", "cleanup.policy": "compact"}, func(s *model.Settings) {
			s.Policy, s.MaxCompactionLagMs = model.PolicyCompact, 100
		}},
		"tombstones without compact": {map[string]string{"delete.retention.ms": "100"}, func(s *model.Settings) {
			s.DeleteRetentionMs = model.Known[model.Millis](100)
		}},
		"tombstones with compact": {map[string]string{"delete.retention.ms": "0", "cleanup.policy": "compact"}, func(s *model.Settings) {
			s.Policy, s.DeleteRetentionMs = model.PolicyCompact, model.Known[model.Millis](0)
		}},
		"tiered": {map[string]string{"remote.storage.enable": "true", "local.retention.bytes": "5"}, func(s *model.Settings) {
			s.Tiered, s.LocalRetentionBytes = true, 5
		}},
	} {
		t.Run(name, func(t *testing.T) {
			expected := base
			test.want(&expected)
			if got, err := configsWith(completeTopic(), test.changes).TopicSettings(); err != nil || got != expected {
				t.Errorf("have %+v and %v, want %+v", got, err, expected)
			}
		})
	}
}

func TestOnlyRetentionMsIsRequired(t *testing.T) {
	for _, name := range []string{"cleanup.policy", "retention.ms", "retention.bytes", "segment.bytes", "segment.ms", "message.timestamp.type"} {
		got, err := configsWith(completeTopic(), map[string]string{name: ""}).TopicSettings()
		if age, timed := got.TimeLimit(); (err != nil) != (name == "retention.ms") || err == nil && (!got.Nominal || !timed || age != 604_800_000) {
			t.Errorf("without %s: %+v and %v", name, got, err)
		}
		if _, err := configsWith(completeTopic(), map[string]string{name: "strange"}).TopicSettings(); err == nil {
			t.Errorf("no error with a strange %s", name)
		}
	}
}

func TestEmptyPolicyKeepsForEver(t *testing.T) {
	empty := ""
	list := []kmsg.DescribeConfigsResponseResourceConfig{{Name: "cleanup.policy", Value: &empty}}
	for name, text := range completeTopic() {
		if name != "cleanup.policy" {
			list = append(list, kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &text})
		}
	}
	if got, err := NewConfigs(list).TopicSettings(); err != nil || got.Policy != model.PolicyNone {
		t.Errorf("have %v and %v", got.Policy, err)
	}
}

func TestBrokerSettings(t *testing.T) {
	base := map[string]string{
		"log.retention.check.interval.ms": "300000", "log.cleaner.backoff.ms": "15000", "offsets.retention.minutes": "10080",
		"offsets.retention.check.interval.ms": "600000", "remote.log.manager.task.interval.ms": "1000",
	}
	got, err := configsWith(base, nil).BrokerSettings()
	if want := (model.BrokerSettings{CheckInterval: 300_000, CleanerBackoff: 15_000, OffsetsRetention: 604_800_000, OffsetsCheck: 600_000, RemoteTaskMs: 1000}); err != nil || got != want {
		t.Errorf("have %+v and %v, want %+v", got, err, want)
	}
	got, err = configsWith(base, map[string]string{"remote.log.manager.task.interval.ms": ""}).BrokerSettings()
	if err != nil || got.RemoteTaskMs != 30_000 {
		t.Errorf("have %+v and %v, want the built-in defaults for the omitted configs", got, err)
	}
	if _, err := configsWith(base, map[string]string{"log.retention.check.interval.ms": ""}).BrokerSettings(); err == nil {
		t.Error("no error without a check interval")
	}
}

func TestNullConfigValuesAreSkipped(t *testing.T) {
	if got := NewConfigs([]kmsg.DescribeConfigsResponseResourceConfig{{Name: "retention.ms"}}); len(got) != 0 {
		t.Errorf("have %v", got)
	}
}

func TestATransactionHasNoLimitIfThatIsUnreadableOrTwoPhaseCommitIsOn(t *testing.T) {
	base := map[string]string{
		keyCheckInterval: "300000", keyCleanerBackoff: "15000", keyOffsetsRetention: "10080", keyOffsetsCheck: "600000", keyTransactionTime: "900000",
	}
	for name, test := range map[string]struct {
		changes map[string]string
		want    model.Millis
	}{
		"the default":      {map[string]string{keyTwoPhaseCommit: "false"}, 900_000},
		"unreadable":       {map[string]string{keyTransactionTime: ""}, 0},
		"two-phase commit": {map[string]string{keyTwoPhaseCommit: "true"}, 0},
	} {
		if got, err := configsWith(base, test.changes).BrokerSettings(); err != nil || got.LongestTransaction != test.want {
			t.Errorf("%s: have %d and %v, want %d", name, got.LongestTransaction, err, test.want)
		}
	}
}
