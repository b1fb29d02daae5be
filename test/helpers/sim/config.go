package sim

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict/topicconfig"
)

// DefaultDeleteRetention is Kafka's default of delete.retention.ms.
const DefaultDeleteRetention = Day

// Overrides are the limits that are set on a topic. A missing one is inherited.
type Overrides map[topicconfig.Key]int64

// With returns the overrides after a change.
func (o Overrides) With(key topicconfig.Key, s topicconfig.Setting) Overrides {
	out := Overrides{}
	maps.Copy(out, o)
	out[key] = s.Value
	if s.Inherited() {
		delete(out, key)
	}
	return out
}

// Override returns a value as a topic's own setting.
func Override(value int64) topicconfig.Setting {
	return topicconfig.Setting{Value: value, Source: model.SourceTopic}
}

// Version is a topic's config after a change.
type Version struct {
	ID        model.TopicID
	At        model.Instant // At is the time of the change.
	Overrides Overrides
	// Original are the overrides as they would be without protect.
	Original Overrides
	// Foreign is set if protect did not make the change, and OfDefault if it was to the brokers' config.
	Foreign, OfDefault bool

	defaults Overrides
	shownAt  [brokerCount]model.Instant
}

// Setting resolves a limit under some overrides and the brokers' defaults of this version.
func (v *Version) Setting(overrides Overrides, key topicconfig.Key) topicconfig.Setting {
	if value, set := overrides[key]; set {
		return Override(value)
	}
	return topicconfig.Setting{Value: v.defaults[key], Source: model.SourceBrokerDefault}
}

// Ours reports whether a limit has a value of protect.
func (v *Version) Ours(key topicconfig.Key) bool {
	return v.Setting(v.Overrides, key) != v.Setting(v.Original, key)
}

// Extended reports whether any limit has a value of protect.
func (v *Version) Extended() bool {
	return v.Ours(topicconfig.RetentionMs) || v.Ours(topicconfig.RetentionBytes)
}

// Config returns the topic's present config.
func (t *Topic) Config() *Version { return t.Versions[len(t.Versions)-1] }

// Settings resolves all configs of a topic under some overrides.
func (c *Cluster) Settings(t *Topic, v *Version, overrides Overrides) model.Settings {
	s := model.DefaultSettings()
	age, size := v.Setting(overrides, topicconfig.RetentionMs), v.Setting(overrides, topicconfig.RetentionBytes)
	s.RetentionMs, s.RetentionMsSource = model.Millis(age.Value), age.Source
	s.RetentionBytes, s.RetentionBytesSource = model.Bytes(size.Value), size.Source
	s.SegmentMs, s.SegmentJitterMs, s.FileDeleteDelay = cmp.Or(t.Segment, c.Segment), t.Jitter, c.Check
	s.SegmentBytes, s.Policy = cmp.Or(t.SegmentBytes, c.SegmentBytes), cmp.Or(t.Policy, c.Policy)
	s.DeleteRetentionMs = model.Known(cmp.Or(t.DeleteRetention, DefaultDeleteRetention))
	for name := range t.configsWith(overrides) {
		s.Overrides = s.Overrides.With(name)
	}
	return s
}

// OwnConfigs returns the topic's present overrides, as a broker prints them.
func (t *Topic) OwnConfigs() map[string]string { return t.configsWith(t.Config().Overrides) }

func (t *Topic) configsWith(limits Overrides) map[string]string {
	configs := map[string]string{}
	for key, value := range limits {
		configs[string(key)] = decimal(value)
	}
	numbers := map[string]int64{"segment.ms": int64(t.Segment), "segment.bytes": int64(t.SegmentBytes), "delete.retention.ms": int64(t.DeleteRetention)}
	for name, value := range numbers {
		if value != 0 {
			configs[name] = decimal(value)
		}
	}
	if t.Policy != 0 {
		configs["cleanup.policy"] = t.Policy.String()
	}
	return configs
}

// Inherited returns what each broker gives a topic without overrides.
func (c *Cluster) Inherited() model.Inherited {
	return model.Inherited{
		"retention.ms":           decimal(c.defaults[topicconfig.RetentionMs]),
		"retention.bytes":        decimal(c.defaults[topicconfig.RetentionBytes]),
		"segment.ms":             decimal(c.Segment),
		"segment.bytes":          decimal(c.SegmentBytes),
		"cleanup.policy":         c.Policy.String(),
		"file.delete.delay.ms":   decimal(c.Check),
		"message.timestamp.type": model.CreateTime.String(),
		"delete.retention.ms":    decimal(DefaultDeleteRetention),
		"min.compaction.lag.ms":  "0",
	}
}

func decimal[N ~int64](n N) string { return strconv.FormatInt(int64(n), 10) }

func (c *Cluster) configure(t *Topic, v Version) {
	v.At, v.defaults = c.Now, c.defaults
	for i, b := range c.Brokers {
		v.shownAt[i] = c.Now.Add(b.Lag)
	}
	t.Versions = append(t.Versions, &v)
	c.Reload(t)
	if c.Configured != nil {
		c.Configured(t)
	}
}

// Reload applies a topic's config to its logs. Call it after a change to a field of the topic.
func (c *Cluster) Reload(t *Topic) {
	v := t.Config()
	for _, p := range t.Partitions {
		p.Log.Configure(c.Settings(t, v, v.Overrides))
		p.Plain.Configure(c.Settings(t, v, v.Original))
		if p.follower != nil {
			p.follower.Configure(p.Log.Settings())
		}
	}
}

// Set is a change by a person.
func (c *Cluster) Set(t *Topic, key topicconfig.Key, s topicconfig.Setting) {
	c.Logf("someone sets %s of %s to %v", key, t.Name, s)
	v := t.Config()
	c.configure(t, Version{ID: v.ID, Overrides: v.Overrides.With(key, s), Original: v.Original.With(key, s), Foreign: true})
}

// Write is a change by protect.
func (c *Cluster) Write(t *Topic, settings map[topicconfig.Key]topicconfig.Setting) {
	v := *t.Config()
	for key, s := range settings {
		v.Overrides = v.Overrides.With(key, s)
	}
	v.Foreign = false
	c.configure(t, v)
}

// Revert is a tool that undoes the changes of protect.
func (c *Cluster) Revert(t *Topic) {
	if v := t.Config(); v.Extended() {
		c.Logf("a tool reverts %s", t.Name)
		c.configure(t, Version{ID: v.ID, Overrides: v.Original, Original: v.Original, Foreign: true})
	}
}

// SetDefault changes the default of all brokers.
func (c *Cluster) SetDefault(key topicconfig.Key, value int64) {
	c.Logf("the default of %s becomes %d", key, value)
	c.defaults = c.defaults.With(key, Override(value))
	for _, t := range c.Topics {
		v := *t.Config()
		v.Foreign, v.OfDefault = true, true
		c.configure(t, v)
	}
}

// Describe returns what a topic's replicas show, and the index of the oldest version among them. The ID is that of the
// first replica that responds, which with onlyFirst is the only one.
func (c *Cluster) Describe(t *Topic, onlyFirst bool) (d protect.Description, oldest int) {
	d.Replicas, oldest = map[model.BrokerID]map[topicconfig.Key]protect.Config{}, len(t.Versions)-1
	for _, b := range c.Brokers {
		hosts := slices.ContainsFunc(t.Partitions, func(p *Partition) bool { return slices.Contains(p.Replicas, b.ID) })
		if b.Down || !hosts || onlyFirst && len(d.Replicas) > 0 {
			continue
		}
		shown := len(t.Versions) - 1
		for shown > 0 && t.Versions[shown].shownAt[b.ID] > c.Now {
			shown--
		}
		v := t.Versions[shown]
		oldest = min(oldest, shown)
		if len(d.Replicas) == 0 {
			d.ID = v.ID
		}
		d.Replicas[b.ID] = map[topicconfig.Key]protect.Config{}
		for key, value := range v.defaults {
			d.Replicas[b.ID][key] = protect.Config{Setting: v.Setting(v.Overrides, key), Default: value}
		}
	}
	return d, oldest
}
