// Package brokerdefault works out the value that a topic config would have without the topic's override.
package brokerdefault

import (
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// source is a broker config from which a topic can inherit a value.
type source struct {
	name string
	// unit is the length of the config's unit in milliseconds, or 0 if it has the unit of the topic config.
	unit int64
}

// sources has the broker configs that can supply each topic config. The first one that is set takes precedence.
var sources = map[string][]source{
	"retention.ms": {
		{name: "log.retention.ms"},
		{"log.retention.minutes", time.Minute.Milliseconds()},
		{"log.retention.hours", time.Hour.Milliseconds()},
	},
	"retention.bytes":        {{name: "log.retention.bytes"}},
	"segment.ms":             {{name: "log.roll.ms"}, {"log.roll.hours", time.Hour.Milliseconds()}},
	"segment.bytes":          {{name: "log.segment.bytes"}},
	"cleanup.policy":         {{name: "log.cleanup.policy"}},
	"file.delete.delay.ms":   {{name: "log.segment.delete.delay.ms"}},
	"message.timestamp.type": {{name: "log.message.timestamp.type"}},
	"delete.retention.ms":    {{name: "log.cleaner.delete.retention.ms"}},
	"min.compaction.lag.ms":  {{name: "log.cleaner.min.compaction.lag.ms"}},
}

// Resource returns the part of a DescribeConfigs request that asks a broker for the sources of some topic configs. The
// synonyms of a topic's config are not enough, because they omit the broker configs in minutes and hours.
func Resource(broker int32, topicConfigs ...string) kmsg.DescribeConfigsRequestResource {
	resource := kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(broker))}
	for _, config := range topicConfigs {
		for _, s := range sources[config] {
			resource.ConfigNames = append(resource.ConfigNames, s.name)
		}
	}
	return resource
}

// Config is one config in a DescribeConfigs response.
type Config = kmsg.DescribeConfigsResponseResourceConfig

// Of returns the value that a topic's config would have without its override. It looks for each source first among the
// config's synonyms, and then among the broker's configs. ok is false if the broker shows no source.
func Of(config Config, brokerConfigs []Config) (value string, ok bool) {
	for _, s := range sources[config.Name] {
		if text := find(s.name, config, brokerConfigs); text != nil {
			return s.inTopicUnit(*text), true
		}
	}
	return "", false
}

func find(name string, config Config, brokerConfigs []Config) *string {
	for _, synonym := range config.ConfigSynonyms { // Kafka lists the synonyms in order of precedence.
		if synonym.Name == name && synonym.Value != nil {
			return synonym.Value
		}
	}
	if i := slices.IndexFunc(brokerConfigs, func(c Config) bool { return c.Name == name }); i >= 0 {
		return brokerConfigs[i].Value
	}
	return nil
}

// inTopicUnit converts minutes and hours to milliseconds. As on a broker, any negative number becomes -1, which is unlimited.
func (s source) inTopicUnit(text string) string {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return text
	}
	return strconv.FormatInt(max(-1, n*max(1, s.unit)), 10)
}
