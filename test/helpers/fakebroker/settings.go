package fakebroker

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// Broker settings that this package acts on.
const (
	keyCheckInterval  = "log.retention.check.interval.ms"
	keyCleanerBackoff = "log.cleaner.backoff.ms"
	defaultBackoff    = 15 * time.Second
)

// brokerDefaults returns the broker configs that are not topic defaults.
func brokerDefaults() map[string]string {
	return map[string]string{
		keyCheckInterval:                          "300000",
		keyCleanerBackoff:                         strconv.FormatInt(defaultBackoff.Milliseconds(), 10),
		"offsets.retention.minutes":               "10080",
		"offsets.retention.check.interval.ms":     "600000",
		"remote.log.manager.task.interval.ms":     "30000",
		"group.initial.rebalance.delay.ms":        "3000",
		"log.message.timestamp.after.max.ms":      "3600000",
		"log.message.timestamp.before.max.ms":     strconv.FormatInt(math.MaxInt64, 10),
		"remote.log.storage.system.enable":        "false",
		"unclean.leader.election.enable":          "false",
		"auto.leader.rebalance.enable":            "true",
		"leader.imbalance.check.interval.seconds": "300",
	}
}

// setting describes a topic config: its name, its broker-level synonym (see LogConfig), Kafka's
// default, and how it applies to the model.
type setting struct {
	name, broker, defaultValue string
	set                        func(s *model.Settings, v value) error
}

// value is a setting's value and where it comes from.
type value struct {
	name, text string
	source     kmsg.ConfigSource
}

// topicSettings returns the topic configs that affect retention. internal.segment.bytes has no
// default: Kafka reports it only if set.
func topicSettings() []setting {
	forever := strconv.FormatInt(math.MaxInt64, 10)
	ignored := func(*model.Settings, value) error { return nil }
	return []setting{
		{"cleanup.policy", "log.cleanup.policy", "delete", setPolicy},
		{"retention.ms", "log.retention.ms", "604800000", func(s *model.Settings, v value) error {
			s.RetentionMsSource = model.ConfigSource(v.source)
			return parseInt(v, &s.RetentionMs)
		}},
		{"retention.bytes", "log.retention.bytes", "-1", func(s *model.Settings, v value) error {
			s.RetentionBytesSource = model.ConfigSource(v.source)
			return parseInt(v, &s.RetentionBytes)
		}},
		{"segment.bytes", "log.segment.bytes", "1073741824", func(s *model.Settings, v value) error { return parseInt(v, &s.SegmentBytes) }},
		{"internal.segment.bytes", "", "", func(s *model.Settings, v value) error { return parseInt(v, &s.SegmentBytes) }},
		{"segment.ms", "log.roll.ms", "604800000", func(s *model.Settings, v value) error { return parseInt(v, &s.SegmentMs) }},
		{"segment.jitter.ms", "log.roll.jitter.ms", "0", func(s *model.Settings, v value) error { return parseInt(v, &s.SegmentJitterMs) }},
		{"segment.index.bytes", "log.index.size.max.bytes", "10485760", func(s *model.Settings, v value) error { return parseInt(v, &s.SegmentIndexBytes) }},
		{"index.interval.bytes", "log.index.interval.bytes", "4096", func(s *model.Settings, v value) error { return parseInt(v, &s.IndexIntervalBytes) }},
		{"max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms", forever, setCompactionLag},
		{"delete.retention.ms", "log.cleaner.delete.retention.ms", "86400000", ignored}, // kafkalog.Log does not compact
		{"min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms", "0", ignored},
		{"message.timestamp.type", "log.message.timestamp.type", "CreateTime", setTimestampType},
		{"file.delete.delay.ms", "log.segment.delete.delay.ms", "60000", func(s *model.Settings, v value) error { return parseInt(v, &s.FileDeleteDelay) }},
		{"remote.storage.enable", "", "false", ignored}, // kafkalog.Log has no tiers
		{"local.retention.ms", "log.local.retention.ms", "-2", ignored},
		{"local.retention.bytes", "log.local.retention.bytes", "-2", ignored},
		{"remote.log.copy.disable", "", "false", ignored},
	}
}

func parseInt[T ~int64](v value, to *T) error {
	n, err := strconv.ParseInt(v.text, 10, 64)
	if err != nil {
		return fmt.Errorf("%s: %w", v.name, err)
	}
	*to = T(n)
	return nil
}

func setPolicy(s *model.Settings, v value) error {
	policy, ok := model.ParsePolicy(v.text)
	if !ok {
		return fmt.Errorf("%s: unknown policy %q", v.name, v.text)
	}
	s.Policy = policy
	return nil
}

// setCompactionLag maps Kafka's unlimited (MaxInt64) to the model's (0).
func setCompactionLag(s *model.Settings, v value) error {
	err := parseInt(v, &s.MaxCompactionLagMs)
	if s.MaxCompactionLagMs == math.MaxInt64 {
		s.MaxCompactionLagMs = 0
	}
	return err
}

func setTimestampType(s *model.Settings, v value) error {
	for _, t := range []model.TimestampType{model.CreateTime, model.LogAppendTime} {
		if v.text == t.String() {
			s.TimestampType = t
			return nil
		}
	}
	return fmt.Errorf("%s: unknown type %q", v.name, v.text)
}

// resolve returns a topic's effective configs: its overrides, else the broker's, else the defaults.
func (c *Cluster) resolve(own map[string]*string) []value {
	var out []value
	known := map[string]bool{}
	for _, s := range topicSettings() {
		known[s.name] = true
		override, set := own[s.name]
		brokers, configured := c.brokerConfigs[s.broker]
		switch {
		case set && override != nil:
			out = append(out, value{s.name, *override, kmsg.ConfigSourceDynamicTopicConfig})
		case configured:
			out = append(out, value{s.name, brokers, kmsg.ConfigSourceStaticBrokerConfig})
		case s.defaultValue != "":
			out = append(out, value{s.name, s.defaultValue, kmsg.ConfigSourceDefaultConfig})
		}
	}
	for name, v := range own {
		if !known[name] && v != nil {
			out = append(out, value{name, *v, kmsg.ConfigSourceDynamicTopicConfig})
		}
	}
	return out
}

func settingsOf(values []value) (model.Settings, error) {
	s := model.DefaultSettings()
	for _, one := range topicSettings() {
		for _, v := range values {
			if v.name != one.name {
				continue
			}
			if err := one.set(&s, v); err != nil {
				return s, err
			}
		}
	}
	return s, nil
}
