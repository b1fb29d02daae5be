package doctor

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/internal/connection/acl"
	"kafka-retention-exporter/internal/connection/diagnosis"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// checkOffsets finds the rules whose groups can lose their offsets before their records, and tests the ACLs of restore_offsets.
func (p *protectCheck) checkOffsets(ctx context.Context) {
	retention := protect.OffsetsRetention(p.snap)
	var groups, topics []string
	for i := range p.Policy.Rules {
		rule := &p.Policy.Rules[i]
		own := slices.DeleteFunc(p.namedTopics(), func(topic string) bool { return !rule.Topic.MatchString(topic) })
		if rule.RestoreOffsets {
			topics, groups = append(topics, own...), append(groups, rule.Groups...)
			groups = append(groups, slices.DeleteFunc(slices.Collect(maps.Keys(p.snap.Groups)), func(group string) bool { return !rule.Group.MatchString(group) })...)
		} else if longest := p.longestProtection(rule, own); retention > 0 && retention < longest {
			r := warning(diagnosis.Protect, diagnosis.OffsetsExpire,
				"offsets.retention.minutes is "+human.Duration(retention)+", and the records of a stopped group are kept for up to "+human.Duration(longest)+
					"; a consumer with auto.offset.reset=latest that returns in between skips them",
				"Raise offsets.retention.minutes, or set restore_offsets: true on the rule.")
			r.Subject = fmt.Sprint("rule ", i+1)
			p.add(r)
		}
	}
	if len(groups) > 0 && len(topics) > 0 {
		p.checkCommits(ctx, slices.Compact(slices.Sorted(slices.Values(groups))), slices.Compact(slices.Sorted(slices.Values(topics))))
	}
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

func (p *protectCheck) checkCommits(ctx context.Context, groups, topics []string) {
	ctx, cancel := p.limit(ctx)
	defer cancel()
	groups, topics, err := p.client.DeniedCommits(ctx, groups, topics)
	switch {
	case err != nil:
		p.add(warning(diagnosis.Protect, diagnosis.NoResponse, "could not test the ACLs of restore_offsets: "+err.Error(), ""))
	case len(groups)+len(topics) == 0:
		p.add(passed(diagnosis.Protect, "no ACL for restore_offsets is missing"))
	}
	if len(groups) > 0 {
		p.addDenied(acl.CommitGroups, slices.Sorted(slices.Values(groups))...)
	}
	if len(topics) > 0 {
		p.addDenied(acl.CommitTopics, slices.Sorted(slices.Values(topics))...)
	}
}
