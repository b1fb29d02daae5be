package protect

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// Coverage says whether protect would prevent a loss for a rule, or for a group or topic that it names literally.
type Coverage struct {
	Rule int // from 1
	// Both are empty for the rule itself. Otherwise one is set.
	Group, Topic string
	Covered      bool
	// Detail is whole sentences: what is covered, or why it is not.
	Detail string
}

// Subject names what the line is about.
func (c Coverage) Subject() string {
	subject := "rule " + strconv.Itoa(c.Rule)
	switch {
	case c.Group != "":
		return subject + ", group " + human.Escape(c.Group)
	case c.Topic != "":
		return subject + ", topic " + c.Topic
	}
	return subject
}

// coverage judges the readers of a step.
type coverage struct {
	*step
	matched []coveredReader
}

type coveredReader struct {
	group, topic string
	rule         *policy.Rule // the one that applies
	whyNot       string       // a sentence, or empty if it is covered
	cover        verdict.Cover
}

func newCoverage(s *step) coverage {
	c := coverage{step: s}
	seen := map[[2]string]bool{}
	for i := range s.in.readers {
		r := &s.in.readers[i]
		seen[[2]string{r.group, r.topic}] = true
		switch {
		case r.answer == verdict.ExemptByOverrides:
			c.matched = append(c.matched, coveredReader{group: r.group, topic: r.topic, rule: r.rule, whyNot: "The overrides file sets required: false for the group."})
		case r.reads:
			one := c.judge(r.group, r.topic, r.rule)
			one.whyNot, one.cover.RestoresOffsets = cmp.Or(one.whyNot, s.whyNotRestored(r)), s.willRestore(r)
			c.matched = append(c.matched, one)
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(s.in.saved)) { // a dry run's predictor does not know the expired offsets
		for _, group := range slices.Sorted(maps.Keys(s.in.saved[topic].Groups)) {
			if rule := s.Policy.For(group, topic); rule != nil && !seen[[2]string{group, topic}] {
				c.matched = append(c.matched, c.judge(group, topic, rule))
			}
		}
	}
	return c
}

// judge says whether a topic would be raised for a group.
func (c *coverage) judge(group, topic string, rule *policy.Rule) coveredReader {
	whyNot := c.whyNot(group, topic, rule)
	return coveredReader{group, topic, rule, whyNot, verdict.Cover{Raises: whyNot == "", Quiet: !rule.Page}}
}

func (c *coverage) whyNot(group, topic string, rule *policy.Rule) string {
	settings, d := settingsOf(c.in.Snapshot, topic), c.decisionOn(topic)
	switch {
	case c.in.State.Invalid[topic] != nil:
		return "The topic's record in the state topic cannot be used."
	case settings.Policy == 0:
		return "The topic's config cannot be read."
	case !settings.Limited():
		return "" // retention deletes nothing
	case d == nil:
		return obstacleUnder(c.in.Snapshot, rule, topic, topicconfig.LimitsOf(settings))
	case d.Record != nil && (d.Record.Yielded || d.Record.group(group) != nil && d.Record.group(group).Suspended):
		return "The topic is not raised again until the group has recovered."
	case d.obstacle.Reason != "":
		return d.obstacle.Message
	case c.in.Unattended && d.Intent != nil && slices.Contains(d.waiting, group):
		return "The topic needs a raise now, and no instance of protect is active."
	case d.Status.Extended:
		return ""
	}
	return obstacleUnder(c.in.Snapshot, rule, topic, topicconfig.LimitsOf(settings))
}

// obstacleUnder says in a sentence why a rule cannot raise a topic from its limits, or returns "".
func obstacleUnder(s *model.Snapshot, rule *policy.Rule, topic string, limits topicconfig.Limits) string {
	if why := cmp.Or(unsuited(s, topic), missingCap(limits, rule)); why != "" {
		return why
	}
	for _, key := range topicconfig.Keys() {
		if limits.Has(key) && (rule.Caps.Get(key) < limits.Get(key) || capped(limits, rule) == limits) {
			return "Its " + string(key) + " is " + key.Format(limits.Get(key)) + ", and " + capName(key) + " is only " + key.Format(rule.Caps.Get(key)) + "."
		}
	}
	return ""
}

func (c *coverage) covers() map[[2]string]verdict.Cover {
	out := map[[2]string]verdict.Cover{}
	for _, r := range c.matched {
		out[[2]string{r.group, r.topic}] = r.cover
	}
	return out
}

func (c *coverage) lines() (lines []Coverage) {
	for i := range c.Policy.Rules {
		rule := &c.Policy.Rules[i]
		readers := only(c.matched, func(r coveredReader) bool { return r.rule == rule || rule.Matches(r.group, r.topic) })
		own := []Coverage{c.ruleLine(rule, readers)}
		for _, group := range rule.Groups {
			own = append(own, c.groupLine(group, only(readers, func(r coveredReader) bool { return r.group == group })))
		}
		for _, topic := range rule.Topics {
			own = append(own, c.topicLine(topic, only(readers, func(r coveredReader) bool { return r.topic == topic })))
		}
		for _, line := range own {
			line.Rule = i + 1
			lines = append(lines, line)
		}
	}
	return lines
}

func only(readers []coveredReader, keep func(coveredReader) bool) (out []coveredReader) {
	for _, r := range readers {
		if keep(r) {
			out = append(out, r)
		}
	}
	return out
}

func isCovered(r coveredReader) bool { return r.whyNot == "" }

func (r coveredReader) explain() string {
	return "Group " + human.Escape(r.group) + " on topic " + r.topic + ": " + r.whyNot
}

// ruleLine counts a rule as covered if it protects any group, because a pattern may match some that it cannot.
func (c *coverage) ruleLine(rule *policy.Rule, readers []coveredReader) Coverage {
	own := only(readers, func(r coveredReader) bool { return r.rule == rule })
	switch {
	case len(readers) == 0:
		return Coverage{Detail: "No watched group that it matches reads a topic that it matches."}
	case len(own) == 0:
		return Coverage{Detail: "It never applies, because an earlier rule matches all its groups first."}
	case !slices.ContainsFunc(own, isCovered):
		return Coverage{Detail: own[0].explain()}
	}
	line := lineOf(only(own, isCovered))
	if left := only(own, func(r coveredReader) bool { return !isCovered(r) }); len(left) > 0 {
		line.Detail += " It leaves out " + human.Int(len(left)) + ", such as this. " + left[0].explain()
	}
	return line
}

func (c *coverage) groupLine(group string, readers []coveredReader) Coverage {
	_, watched := c.in.Snapshot.Groups[group]
	line := Coverage{Detail: "It has no committed offsets on the rule's topics."}
	switch {
	case len(readers) > 0:
		line = lineOf(readers)
		if required, set := c.in.Readers.Settings.Required(group, readers[0].topic, false); line.Covered && set && !required {
			line.Detail += " required: false in the overrides file has no effect, because that entry does not name the group literally."
		}
	case unread(&c.in.Poll, group):
		line.Detail = "Its committed offsets cannot be read."
	case !watched:
		line.Detail = "No watched group has this name. Check the spelling and the group filters."
	}
	line.Group = group
	return line
}

func (c *coverage) topicLine(topic string, readers []coveredReader) Coverage {
	_, watched := c.in.Snapshot.Topics[topic]
	line := Coverage{Detail: "None of the rule's groups reads it."}
	switch why := unsuited(c.in.Snapshot, topic); {
	case !watched:
		line.Detail = "No watched topic has this name. Check the spelling and the topic filters."
	case why != "":
		line.Detail = why
	case slices.ContainsFunc(readers, isCovered):
		line = lineOf(only(readers, isCovered))
	case len(readers) > 0:
		line = lineOf(readers)
	}
	line.Topic = topic
	return line
}

// lineOf is covered if all of some readers are.
func lineOf(readers []coveredReader) Coverage {
	groups, topics := map[string]bool{}, map[string]bool{}
	for _, r := range readers {
		if !isCovered(r) {
			return Coverage{Detail: r.explain()}
		}
		groups[r.group], topics[r.topic] = true, true
	}
	return Coverage{Covered: true, Detail: "It covers " + human.Count(len(groups), "group") + " on " + human.Count(len(topics), "topic") + "."}
}
