// Package policy reads the policy file of the protect command. The file says on which topics protect may raise the
// retention, for which consumer groups, and by how much.
package policy

import (
	"iter"
	"slices"
	"sync"

	"kafka-retention-exporter/internal/namematch"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Policy is a decoded policy file, with its defaults applied.
type Policy struct {
	StateTopic string
	DryRun     bool
	// MinFree is the share of each broker file system, between 0 and 1, that a raised retention must leave free.
	MinFree float64
	// Rules are in the order of the file. SetRules sets them. Their patterns must not change after the first lookup.
	Rules  []Rule
	lookup *lookup // Copies of the policy share it.
}

// lookup holds the index of the rules, which the first lookup builds.
type lookup struct {
	once  sync.Once
	index *namematch.Index
}

// SetRules replaces the rules.
func (p *Policy) SetRules(rules []Rule) {
	p.Rules = rules
	p.lookup = &lookup{}
}

func (p *Policy) index() *namematch.Index {
	if p.lookup == nil { // SetRules was never called, as in the zero policy.
		return indexOf(p.Rules)
	}
	p.lookup.once.Do(func() { p.lookup.index = indexOf(p.Rules) })
	return p.lookup.index
}

func indexOf(rules []Rule) *namematch.Index {
	entries := make([]namematch.Entry, len(rules))
	for i := range rules {
		entries[i] = namematch.Entry{Group: rules[i].Group, Topic: rules[i].Topic}
	}
	return namematch.NewIndex(entries)
}

// Rule lets protect raise the retention of the matching topics when a matching group is about to lose records.
type Rule struct {
	// Topic and Group are patterns that must match a whole name.
	Topic, Group *namematch.Pattern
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
	return !r.RestoreOffsets.IsKnown() && r.Group.Spells(group)
}

// DefaultReleaseAfter is how long protect waits, after the groups have caught up, before it restores the original
// retention. It applies to a rule that does not set release_after.
const DefaultReleaseAfter = model.Millis(15 * 60_000)

// RuleFor returns the first rule that matches the group and the topic, or nil if no rule does.
func (p *Policy) RuleFor(group, topic string) *Rule {
	if i := p.index().First(group, topic, func(int) bool { return true }); i >= 0 {
		return &p.Rules[i]
	}
	return nil
}

// Matching returns the ascending indexes in Rules of all rules that match the group and the topic.
func (p *Policy) Matching(group, topic string) []int { return p.index().All(group, topic) }

// MatchingTopic yields the indexes in Rules of the rules that match the topic, in no particular order.
func (p *Policy) MatchingTopic(topic string) iter.Seq[int] { return p.index().OfTopic(topic) }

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
	for range p.MatchingTopic(topic) {
		return topic != p.StateTopic
	}
	return false
}

// NamesLiterally reports whether a rule that matches the topic lists the group by its plain name, and not just through
// a pattern. If topic is empty, a rule for any topic counts. No rule matches protect's own state topic.
func (p *Policy) NamesLiterally(group, topic string) bool {
	spellsGroup := func(i int) bool { return p.Rules[i].Group.Spells(group) }
	if topic != "" {
		return topic != p.StateTopic && p.index().First(group, topic, spellsGroup) >= 0
	}
	for i := range p.index().OfGroup(group) {
		if spellsGroup(i) {
			return true
		}
	}
	return false
}
