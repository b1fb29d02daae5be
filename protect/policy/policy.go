// Package policy reads the policy file of the protect command. The file says on which topics protect may raise the
// retention, for which consumer groups, and by how much.
package policy

import (
	"regexp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Policy is a decoded policy file, with its defaults applied.
type Policy struct {
	StateTopic string
	DryRun     bool
	// MinFree is the share of each broker file system, between 0 and 1, that a raised retention must leave free.
	MinFree float64
	Rules   []Rule
}

// Rule lets protect raise the retention of the matching topics when a matching group is about to lose records.
type Rule struct {
	// Topic and Group are patterns that must match a whole name.
	Topic, Group *regexp.Regexp
	// Topics and Groups list the literal names in the patterns Topic and Group, such as "a" and "b" in "a|b|c.*".
	Topics, Groups []string
	// Caps are the highest retention.ms and retention.bytes that protect may write. A cap that the rule omits is 0.
	Caps topicconfig.Limits
	// MaxDuration is how long the retention may stay raised.
	MaxDuration model.Millis
	// Page says whether a group at risk still causes a page although protect raises the retention for it. If Page is
	// false, the group causes a page only when that protection is about to end.
	Page bool
	// Lead is how long before the earliest possible loss protect raises the retention. 0 selects the default.
	Lead model.Millis
	// ReleaseAfter is how long the groups' lag must stay below a quarter of the original retention before protect
	// restores that retention.
	ReleaseAfter model.Millis
	// RestoreOffsets says whether protect commits the offsets of the rule's groups again after they have expired. It is
	// unknown if the rule does not say.
	RestoreOffsets model.Maybe[bool]
}

// RestoresByDefault reports whether protect commits a group's offsets again without being told to, provided that it saw
// them expire. That is so if the rule names the group literally and does not set restore_offsets. A pattern is not
// enough, because it also matches groups that are retired.
func (r *Rule) RestoresByDefault(group string) bool {
	return !r.RestoreOffsets.IsKnown() && slices.Contains(r.Groups, group)
}

// Matches reports whether the rule's patterns match the group and the topic. An earlier rule may still take precedence.
func (r *Rule) Matches(group, topic string) bool {
	return r.Topic.MatchString(topic) && r.Group.MatchString(group)
}

// DefaultReleaseAfter is how long protect waits, after the groups have caught up, before it restores the original
// retention. It applies to a rule that does not set release_after.
const DefaultReleaseAfter = model.Millis(15 * 60_000)

// RuleFor returns the first rule that matches the group and the topic, or nil if no rule does.
func (p *Policy) RuleFor(group, topic string) *Rule {
	for i := range p.Rules {
		if r := &p.Rules[i]; r.Matches(group, topic) {
			return r
		}
	}
	return nil
}

// RestoredByDefault returns the sorted names of the groups for which a rule's RestoresByDefault holds.
func (p *Policy) RestoredByDefault() (groups []string) {
	for i := range p.Rules {
		if r := &p.Rules[i]; !r.RestoreOffsets.IsKnown() {
			groups = append(groups, r.Groups...)
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}

// MatchesTopic reports whether any rule matches the topic. It is always false for protect's own state topic.
func (p *Policy) MatchesTopic(topic string) bool {
	for i := range p.Rules {
		if p.Rules[i].Topic.MatchString(topic) {
			return topic != p.StateTopic
		}
	}
	return false
}

// NamesLiterally reports whether a rule that matches the topic lists the group by its plain name, and not just through
// a pattern. If topic is empty, a rule for any topic counts. No rule matches protect's own state topic.
func (p *Policy) NamesLiterally(group, topic string) bool {
	for i := range p.Rules {
		rule := &p.Rules[i]
		if !slices.Contains(rule.Groups, group) {
			continue
		}
		if topic == "" {
			return true
		}
		if topic != p.StateTopic && rule.Topic.MatchString(topic) {
			return true
		}
	}
	return false
}
