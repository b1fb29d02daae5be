// Package policy reads the file that says which topics protect may extend, for whom and how far.
package policy

import (
	"regexp"
	"slices"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
)

// Policy is a decoded policy file, with its defaults applied.
type Policy struct {
	StateTopic string
	DryRun     bool
	// MinFree is the share of each file system that extensions must leave free.
	MinFree float64
	Rules   []Rule
}

// Rule protects some groups on some topics.
type Rule struct {
	// Topic and Group match whole names.
	Topic, Group *regexp.Regexp
	// Topics and Groups are the names that they have literally.
	Topics, Groups []string
	// Caps are the highest limits to write. One that is not set is 0.
	Caps        topicconfig.Limits
	MaxDuration model.Millis
	// Page is false if a protected group pages only when its protection is about to end.
	Page bool
	// Lead is 0 for the default.
	Lead         model.Millis
	ReleaseAfter model.Millis
	// RestoreOffsets allows committing the expired offsets of its groups again.
	RestoreOffsets bool
}

// Matches reports whether the rule has a group and topic, even if an earlier one applies.
func (r *Rule) Matches(group, topic string) bool {
	return r.Topic.MatchString(topic) && r.Group.MatchString(group)
}

// DefaultReleaseAfter is 15 minutes.
const DefaultReleaseAfter = model.Millis(15 * 60_000)

// For returns the first rule that matches, or nil.
func (p *Policy) For(group, topic string) *Rule {
	for i := range p.Rules {
		if r := &p.Rules[i]; r.Matches(group, topic) {
			return r
		}
	}
	return nil
}

// Names reports whether a rule matches the topic. None matches the state topic.
func (p *Policy) Names(topic string) bool {
	for i := range p.Rules {
		if p.Rules[i].Topic.MatchString(topic) {
			return topic != p.StateTopic
		}
	}
	return false
}

// NamesLiterally reports whether a rule for the topic has the group's own name. An empty topic stands for any.
func (p *Policy) NamesLiterally(group, topic string) bool {
	for i := range p.Rules {
		if r := &p.Rules[i]; slices.Contains(r.Groups, group) && (topic == "" || topic != p.StateTopic && r.Topic.MatchString(topic)) {
			return true
		}
	}
	return false
}
