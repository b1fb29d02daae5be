package platform

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// The topic and broker configs that are requested.
const (
	keyPolicy              = "cleanup.policy"
	keyRetentionMs         = "retention.ms"
	keyRetentionBytes      = "retention.bytes"
	keySegmentBytes        = "segment.bytes"
	keyInternalSegment     = "internal.segment.bytes"
	keySegmentMs           = "segment.ms"
	keySegmentJitterMs     = "segment.jitter.ms"
	keySegmentIndexBytes   = "segment.index.bytes"
	keyIndexInterval       = "index.interval.bytes"
	keyMaxCompactionLag    = "max.compaction.lag.ms"
	keyMinCompactionLag    = "min.compaction.lag.ms"
	keyDeleteRetention     = "delete.retention.ms"
	keyTimestampType       = "message.timestamp.type"
	keyFileDeleteDelay     = "file.delete.delay.ms"
	keyTiered              = "remote.storage.enable"
	keyLocalRetentionMs    = "local.retention.ms"
	keyLocalRetentionBytes = "local.retention.bytes"
	keyRemoteCopyDisabled  = "remote.log.copy.disable"

	keyCheckInterval    = "log.retention.check.interval.ms"
	keyCleanerBackoff   = "log.cleaner.backoff.ms"
	keyOffsetsRetention = "offsets.retention.minutes"
	keyOffsetsCheck     = "offsets.retention.check.interval.ms"
	keyTransactionTime  = "transaction.max.timeout.ms"
	keyTwoPhaseCommit   = "transaction.two.phase.commit.enable"
	keyRemoteTask       = "remote.log.manager.task.interval.ms"
)

// TopicConfigNames returns the configs to request for a topic.
func TopicConfigNames() []string {
	return append([]string{
		keyPolicy, keyRetentionMs, keyRetentionBytes, keySegmentBytes, keyInternalSegment, keySegmentMs, keySegmentJitterMs,
		keySegmentIndexBytes, keyIndexInterval, keyMaxCompactionLag, keyTimestampType, keyFileDeleteDelay, keyTiered,
		keyLocalRetentionMs, keyLocalRetentionBytes, keyRemoteCopyDisabled, keyDeleteRetention, keyMinCompactionLag,
	}, vendorConfigNames(kmsg.ConfigResourceTypeTopic)...)
}

// BrokerConfigNames returns the configs to request for a broker.
func BrokerConfigNames() []string {
	return append([]string{
		keyCheckInterval, keyCleanerBackoff, keyOffsetsRetention, keyOffsetsCheck, keyRemoteTask, keyTransactionTime, keyTwoPhaseCommit,
	}, vendorConfigNames(kmsg.ConfigResourceTypeBroker)...)
}

// Configs holds the configs of one topic or broker. There are too few to be worth indexing.
type Configs []kmsg.DescribeConfigsResponseResourceConfig

// NewConfigs wraps a DescribeConfigs result. It drops null values, which brokers return for
// sensitive configs.
func NewConfigs(list []kmsg.DescribeConfigsResponseResourceConfig) Configs {
	isNull := func(c kmsg.DescribeConfigsResponseResourceConfig) bool { return c.Value == nil }
	if slices.ContainsFunc(list, isNull) {
		return slices.DeleteFunc(slices.Clone(list), isNull)
	}
	return list
}

type configValue struct {
	text    string
	source  model.ConfigSource
	present bool
}

func (c Configs) get(name string) configValue {
	for i := range slices.Backward(c) {
		if c[i].Name == name {
			return configValue{*c[i].Value, model.ConfigSource(c[i].Source), true}
		}
	}
	return configValue{}
}

// configParser parses values and keeps the first error.
type configParser struct {
	Configs
	err error
}

// required parses a config that must be present.
func (r *configParser) required(name string) int64 {
	v := r.get(name)
	if !v.present {
		r.fail(fmt.Errorf("read settings: the response omits %s", name))
		return 0
	}
	return r.number(name, v.text)
}

// optional parses a config that may be absent, because the broker is too old. Kafka's default then applies.
func (r *configParser) optional(name string, fallback int64) int64 {
	v := r.get(name)
	if !v.present {
		return fallback
	}
	return r.number(name, v.text)
}

func (r *configParser) number(name, text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		r.fail(fmt.Errorf("read settings: %s is not a number", name))
	}
	return n
}

func (r *configParser) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// Kafka's defaults for the optional configs.
const (
	defaultIndexBytes    = 10 << 20
	defaultIndexInterval = 4096
	defaultDeleteDelay   = 60_000
	defaultRemoteTask    = 30_000
	useRetention         = -2 // local.retention.*: as retention.*
)

// TopicSettings parses a topic's settings. It fails without retention.ms. If another config that every
// Apache release returns is missing, the settings are Nominal.
func (c Configs) TopicSettings() (model.Settings, error) {
	r := &configParser{Configs: c}
	s := model.Settings{
		RetentionMs:          model.Millis(r.required(keyRetentionMs)),
		RetentionBytes:       model.Bytes(r.optional(keyRetentionBytes, -1)),
		SegmentBytes:         model.Bytes(r.optional(keyInternalSegment, r.optional(keySegmentBytes, 0))),
		SegmentMs:            model.Millis(r.optional(keySegmentMs, 0)),
		SegmentJitterMs:      model.Millis(r.optional(keySegmentJitterMs, 0)),
		SegmentIndexBytes:    model.Bytes(r.optional(keySegmentIndexBytes, defaultIndexBytes)),
		IndexIntervalBytes:   model.Bytes(r.optional(keyIndexInterval, defaultIndexInterval)),
		FileDeleteDelay:      model.Millis(r.optional(keyFileDeleteDelay, defaultDeleteDelay)),
		LocalRetentionMs:     model.Millis(r.optional(keyLocalRetentionMs, useRetention)),
		LocalRetentionBytes:  model.Bytes(r.optional(keyLocalRetentionBytes, useRetention)),
		MinCompactionLagMs:   model.Millis(r.optional(keyMinCompactionLag, 0)),
		Overrides:            c.overrides(),
		RetentionMsSource:    c.get(keyRetentionMs).source,
		RetentionBytesSource: c.get(keyRetentionBytes).source,
	}
	for _, name := range []string{keyPolicy, keyRetentionBytes, keySegmentBytes, keySegmentMs, keyTimestampType} {
		if !c.get(name).present {
			s.Nominal = true
		}
	}
	s.Policy = r.policy()
	s.TimestampType = r.timestampType()
	s.MaxCompactionLagMs = r.compactionLag(s.Policy)
	if c.get(keyDeleteRetention).present {
		s.DeleteRetentionMs = model.Known(model.Millis(r.required(keyDeleteRetention)))
	}
	// A compacted topic is never tiered (UnifiedLog.isRemoteLogEnabled).
	s.Tiered = c.get(keyTiered).text == "true" && !s.Policy.Compacts()
	s.RemoteCopyDisabled = c.get(keyRemoteCopyDisabled).text == "true"
	return s, r.err
}

func (c Configs) overrides() (set model.ConfigSet) {
	for i := range c {
		if isInherited := model.ConfigSource(c[i].Source) > model.SourceTopic; !isInherited {
			set = set.With(c[i].Name)
		}
	}
	return set
}

func (r *configParser) policy() model.Policy {
	v := r.get(keyPolicy)
	if !v.present {
		return model.PolicyDelete
	}
	policy, known := model.ParsePolicy(strings.ToLower(strings.ReplaceAll(v.text, " ", "")))
	if !known {
		r.fail(fmt.Errorf("read settings: %s has an unknown value", keyPolicy))
	}
	return policy
}

func (r *configParser) timestampType() model.TimestampType {
	switch r.get(keyTimestampType).text {
	case model.CreateTime.String(), "":
		return model.CreateTime
	case model.LogAppendTime.String():
		return model.LogAppendTime
	}
	r.fail(fmt.Errorf("read settings: %s has an unknown value", keyTimestampType))
	return 0
}

// compactionLag returns max.compaction.lag.ms if it limits a segment's age, that is, if it is set
// on a compacted topic (LogConfig.maxSegmentMs). Otherwise it returns 0.
func (r *configParser) compactionLag(policy model.Policy) model.Millis {
	lag := r.optional(keyMaxCompactionLag, math.MaxInt64)
	if !policy.Compacts() || lag == math.MaxInt64 {
		return 0
	}
	return model.Millis(lag)
}

// BrokerSettings parses a broker's own settings.
func (c Configs) BrokerSettings() (model.BrokerSettings, error) {
	r := &configParser{Configs: c}
	s := model.BrokerSettings{
		CheckInterval:    model.Millis(r.required(keyCheckInterval)),
		CleanerBackoff:   model.Millis(r.required(keyCleanerBackoff)),
		OffsetsRetention: model.Millis(r.required(keyOffsetsRetention)) * model.MillisOf(time.Minute),
		OffsetsCheck:     model.Millis(r.required(keyOffsetsCheck)),
		RemoteTaskMs:     model.Millis(r.optional(keyRemoteTask, defaultRemoteTask)),
	}
	if c.get(keyTwoPhaseCommit).text != "true" {
		s.LongestTransaction = model.Millis(r.optional(keyTransactionTime, 0))
	}
	return s, r.err
}
