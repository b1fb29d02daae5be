package answers

import "kafka-retention-exporter/advice/whatif"

// Configs has the topic configs that whatif evaluates.
type Configs struct {
	// Topics has each watched topic whose config could be read, by name. It is empty without a current poll.
	Topics map[string]TopicConfig `json:"topics"`
}

// TopicConfig is the config of one topic.
type TopicConfig struct {
	// Values has the value of each config on which all replicas agree.
	Values map[string]string `json:"values"`
	// Overrides names the configs that are set on the topic.
	Overrides []string `json:"overrides"`
}

// Of returns a topic's config, or nil if it is unknown.
func (c Configs) Of(topic string) *whatif.TopicConfig {
	config, isKnown := c.Topics[topic]
	if !isKnown {
		return nil
	}
	return (*whatif.TopicConfig)(&config)
}
