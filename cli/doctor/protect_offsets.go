package doctor

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
)

// checkOffsets finds the rules whose groups can lose their offsets before their records, and tests the ACLs of restore_offsets.
func (p *protectCheck) checkOffsets(ctx context.Context) {
	var demanded, byDefault commitScope
	for i := range p.Policy.Rules {
		rule := &p.Policy.Rules[i]
		topics := slices.DeleteFunc(p.namedTopics(), func(topic string) bool { return !rule.Topic.MatchString(topic) })
		byPattern := slices.DeleteFunc(slices.Collect(maps.Keys(p.snap.Groups)), func(group string) bool {
			return !rule.Group.MatchString(group) || slices.Contains(rule.Groups, group)
		})
		switch restores, isSet := rule.RestoreOffsets.Get(); {
		case restores:
			demanded.add(slices.Concat(rule.Groups, byPattern), topics)
		case isSet, len(rule.Groups) == 0:
			p.checkExpiry(i, topics, "")
		default:
			byDefault.add(rule.Groups, topics)
			if len(byPattern) > 0 {
				p.checkExpiry(i, topics, ", unless the rule names its group literally")
			}
		}
	}
	p.checkCommits(ctx, demanded, byDefault)
}

// checkExpiry warns if the rule with that index keeps records for longer than Kafka keeps offsets. condition ends the message.
func (p *protectCheck) checkExpiry(index int, topics []string, condition string) {
	retention, longest := protect.OffsetsRetention(p.snap), p.longestProtection(&p.Policy.Rules[index], topics)
	if retention == 0 || retention >= longest {
		return
	}
	r := warning(diagnosis.Protect, diagnosis.OffsetsExpire,
		"offsets.retention.minutes is "+human.Duration(retention)+", and the records of a stopped group are kept for up to "+human.Duration(longest)+
			"; a consumer with auto.offset.reset=latest that returns in between skips them"+condition,
		"Raise offsets.retention.minutes, or set restore_offsets: true on the rule.")
	r.Subject = fmt.Sprint("rule ", index+1)
	p.add(r)
}

// longestProtection returns how long after a group has stopped a rule keeps its records on any of some topics.
func (p *protectCheck) longestProtection(rule *policy.Rule, topics []string) (longest model.Millis) {
	for _, topic := range topics {
		protected := rule.MaxDuration
		if limits, known := topicconfig.LongestOf(p.snap.Topics[topic]); known && limits.Has(topicconfig.RetentionMs) {
			protected = min(rule.Caps.Age, model.Sum(limits.Age, rule.MaxDuration))
		}
		longest = max(longest, protected)
	}
	return longest
}

// commitScope has the groups and topics on which protect may commit offsets.
type commitScope struct{ groups, topics []string }

func (c *commitScope) add(groups, topics []string) {
	if len(groups) > 0 && len(topics) > 0 {
		c.groups = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.groups, groups))))
		c.topics = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.topics, topics))))
	}
}

// checkCommits tests the ACLs for the commits that restore_offsets: true demands, and for those that protect makes by default.
func (p *protectCheck) checkCommits(ctx context.Context, demanded, byDefault commitScope) {
	all := demanded
	all.add(byDefault.groups, byDefault.topics)
	if len(all.groups) == 0 {
		return
	}
	ctx, cancel := p.limit(ctx)
	defer cancel()
	groups, topics, err := p.client.DeniedCommits(ctx, all.groups, all.topics)
	switch {
	case err != nil:
		p.add(warning(diagnosis.Protect, diagnosis.NoResponse, "could not test the ACLs of restore_offsets: "+err.Error(), ""))
	case len(groups)+len(topics) == 0:
		p.add(passed(diagnosis.Protect, "no ACL for restore_offsets is missing"))
	}
	p.addDeniedCommits(acl.CommitGroups, groups, demanded.groups)
	p.addDeniedCommits(acl.CommitTopics, topics, demanded.topics)
}

// addDeniedCommits reports a failure for the denied names that are demanded, and a warning for the others.
func (p *protectCheck) addDeniedCommits(a acl.ACL, denied, demanded []string) {
	var failures, warnings []string
	for _, name := range slices.Sorted(slices.Values(denied)) {
		if slices.Contains(demanded, name) {
			failures = append(failures, name)
		} else {
			warnings = append(warnings, name)
		}
	}
	if len(failures) > 0 {
		p.addDenied(a, failures...)
	}
	if len(warnings) > 0 {
		r := p.to.missingOn(a, warnings)
		r.Step, r.Status = diagnosis.Protect, diagnosis.Warning
		r.Message += ", but the retention is still raised"
		p.add(r)
	}
}
