package protect

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// Coverage is one line of the coverage report. It says whether protect would prevent a loss for a rule of the policy,
// or for a group or topic that the rule lists by its plain name rather than by a pattern.
type Coverage struct {
	Rule int // Rules are numbered from 1, in the order of the policy file.
	// Group or Topic is set if the coverage is about that name. Both are empty if it is about the whole rule.
	Group, Topic string
	Covered      bool
	Detail       CoverageDetail
}

// CoverageDetail says in whole sentences what is covered, or why it is not. Any part may be empty.
type CoverageDetail struct {
	Count  string // Count says how many groups and topics are covered.
	Remark string
	// Obstacle says what protect cannot do. Place introduces it, as in "Group billing on topic orders:".
	Place, Obstacle string
}

// String joins the parts.
func (d CoverageDetail) String() string {
	parts := []string{d.Count, d.Remark, d.Place, d.Obstacle}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " ")
}

// Subject names what the line is about, such as "rule 2, group billing".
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

// coverage works out, at the end of a step, which groups protect would keep from losing records on which topics.
type coverage struct {
	*step
	matched []judgedReader
}

// judgedReader says whether protect would keep one group from losing records on one topic.
type judgedReader struct {
	group, topic string
	rule         *policy.Rule // This is the first rule that matches the group and topic.
	whyNot       string       // This sentence says why the group is not covered. It is empty if the group is covered.
	cover        plan.Cover
	// uncapped is a limit of the topic for which the rule has no cap, or empty.
	uncapped topicconfig.Key
	// whyNotRestored is set if the default of restore_offsets applies to the group, and will not help.
	whyNotRestored string
}

// newCoverage judges whether protect would prevent a loss, for each group and topic that a rule matches. It includes a
// group that is expected to read the topic, that the overrides file exempts from reading it, or that is known only from
// the offsets saved in the state topic. An element of s.in.readers is one group on one topic.
func newCoverage(s *step) coverage {
	c := coverage{step: s}
	hasReader := map[model.ReaderKey]bool{}
	for i := range s.in.readers {
		r := &s.in.readers[i]
		hasReader[r.key()] = true
		switch {
		case r.requirement == unread.ExemptByOverrides:
			c.matched = append(c.matched, judgedReader{
				group: r.group, topic: r.topic, rule: r.rule,
				whyNot: "The overrides file sets required: false for the group.",
			})
		case r.expectedToRead:
			judged := c.judge(r.group, r.topic, r.rule)
			c.judgeFixedLimit(&judged, r)
			if r.lacksSize && judged.cover.Raises && !s.in.Starting {
				judged.whyNot = "It is not raised, because the size of its log is unknown, and with it the earliest time of a loss."
				judged.cover.Raises = false
			}
			judged.whyNot = cmp.Or(judged.whyNot, s.whyNotKept(r))
			if r.restoresByDefault() {
				judged.cover.ByDefault = true
				judged.cover.Restored = slices.Collect(maps.Keys(s.savedWhere(r, isUnusedRestore)))
				judged.whyNotRestored = s.whyNotRestored(r)
			}
			judged.cover.RestoresOffsets = s.willRestore(r)
			c.matched = append(c.matched, judged)
		}
	}
	// The loop adds groups that have saved offsets but are missing from s.in.readers. That can happen in a dry run
	// after a group's offsets have expired, because the predictor is then not given the saved offsets.
	for _, topic := range slices.Sorted(maps.Keys(s.in.saved)) {
		for _, group := range slices.Sorted(maps.Keys(s.in.saved[topic].Groups)) {
			if rule := s.Policy.RuleFor(group, topic); rule != nil && !hasReader[model.ReaderKey{Group: group, Topic: topic}] {
				c.matched = append(c.matched, c.judge(group, topic, rule))
			}
		}
	}
	return c
}

// isUnusedRestore reports whether protect has committed an offset, and no member has come back for it.
func isUnusedRestore(r *reader, _ position, saved SavedOffset) bool {
	return saved.Restored != 0 && !r.subscribed
}

// judge returns whether a topic's retention would be raised when a group needs it and, if not, the reason. Quiet is set
// if the rule says "page: false".
func (c *coverage) judge(group, topic string, rule *policy.Rule) judgedReader {
	whyNot := c.whyNotRaised(group, topic, rule)
	return judgedReader{
		group: group, topic: topic, rule: rule, whyNot: whyNot,
		cover: plan.Cover{Raises: whyNot == "", Quiet: !rule.Page},
	}
}

// judgeFixedLimit allows for a limit that cannot rise while the other can. If that limit deletes the group's records first,
// no raise would keep them.
func (c *coverage) judgeFixedLimit(judged *judgedReader, r *reader) {
	_, fixed := splitLimits(topicconfig.LimitsOf(settingsOf(c.in.Snapshot, r.topic)), r.rule)
	switch {
	case fixed == "" || !isCovered(*judged):
	case slices.Contains(r.deletesFirst, fixed):
		judged.whyNot = describeFixedLimit(fixed, r.rule)
		judged.cover.Raises = false
	case !hasCap(r.rule, fixed):
		judged.uncapped = fixed
	}
}

// whyNotRaised says in a sentence why a topic's retention would not be raised when a group needs it. It returns "" if
// the topic would be raised, or never needs a raise.
func (c *coverage) whyNotRaised(group, topic string, rule *policy.Rule) string {
	settings := settingsOf(c.in.Snapshot, topic)
	d := c.decisionOn(topic)
	switch {
	case c.in.State.Invalid[topic] != nil:
		return "The topic's record in the state topic cannot be used."
	case !settingsKnown(settings):
		return "The topic's config cannot be read."
	case !settings.Limited():
		return "" // Retention deletes nothing on this topic.
	case d == nil: // The step skipped the topic, as it has no entry in the state topic and no group at risk.
		return obstacleUnder(c.in.Snapshot, rule, topic, topicconfig.LimitsOf(settings))
	case d.Record != nil && (d.Record.ChangedByOthers || d.Record.isSuspended(group)):
		return "The topic is not raised again until the group has recovered."
	case d.obstacle.Reason != "":
		return d.obstacle.Message
	case c.in.Unattended && d.Intent != nil && slices.Contains(d.groupsInNeed, group):
		return "The topic needs a raise now, and no instance of protect is active."
	case d.Status.Extended:
		return ""
	}
	return obstacleUnder(c.in.Snapshot, rule, topic, topicconfig.LimitsOf(settings))
}

// obstacleUnder says in a sentence why a rule cannot raise a topic's retention from the given limits: the topic is
// unsupported, or the rule has no cap for its only limit, or a cap is too low. It returns "" if the rule can raise the retention.
func obstacleUnder(s *model.Snapshot, rule *policy.Rule, topic string, limits topicconfig.Limits) string {
	if why := cmp.Or(whyUnsupported(s, topic), missingCap(limits, rule)); why != "" {
		return why
	}
	// A cap below the present value is an obstacle by itself. A cap at the value is one only if no limit can rise.
	noLimitCanRise := highestAllowed(limits, rule) == limits
	for _, key := range limitsOf(limits) {
		if !hasCap(rule, key) {
			continue
		}
		value, ruleCap := limits.Get(key), rule.Caps.Get(key)
		if ruleCap < value || noLimitCanRise {
			return "Its " + string(key) + " is " + key.Format(value) + ", and " + CapName(key) + " is only " + key.Format(ruleCap) + "."
		}
	}
	return ""
}

// covers returns, for each group and topic, whether protect will raise the retention and restore expired offsets. The
// alerts take that into account.
func (c *coverage) covers() map[model.ReaderKey]plan.Cover {
	out := map[model.ReaderKey]plan.Cover{}
	for _, r := range c.matched {
		out[model.ReaderKey{Group: r.group, Topic: r.topic}] = r.cover
	}
	return out
}

// readersByRule returns the readers that each rule matches, even if an earlier rule takes precedence.
func (c *coverage) readersByRule() [][]judgedReader {
	byRule := make([][]judgedReader, len(c.Policy.Rules))
	for _, r := range c.matched {
		for _, i := range c.Policy.Matching(r.group, r.topic) {
			byRule[i] = append(byRule[i], r)
		}
	}
	return byRule
}

// lines returns the lines of the coverage report: one for each rule, followed by one for each group and topic that the
// rule lists by its plain name rather than by a pattern.
func (c *coverage) lines() (lines []Coverage) {
	for i, readers := range c.readersByRule() {
		rule := &c.Policy.Rules[i]
		byGroup, byTopic := map[string][]judgedReader{}, map[string][]judgedReader{}
		for _, r := range readers {
			byGroup[r.group] = append(byGroup[r.group], r)
			byTopic[r.topic] = append(byTopic[r.topic], r)
		}
		ruleLines := []Coverage{c.ruleLine(rule, readers)}
		for _, group := range rule.Groups {
			ruleLines = append(ruleLines, c.groupLine(group, byGroup[group]))
		}
		for _, topic := range rule.Topics {
			ruleLines = append(ruleLines, c.topicLine(topic, byTopic[topic]))
		}
		for _, line := range ruleLines {
			line.Rule = i + 1
			lines = append(lines, line)
		}
	}
	return lines
}

// filterReaders returns the readers for which keep is true.
func filterReaders(readers []judgedReader, keep func(judgedReader) bool) (out []judgedReader) {
	for _, r := range readers {
		if keep(r) {
			out = append(out, r)
		}
	}
	return out
}

func isCovered(r judgedReader) bool { return r.whyNot == "" }

// place names the group and topic, to introduce whyNot.
func (r judgedReader) place() string {
	return "Group " + human.Escape(r.group) + " on topic " + r.topic + ":"
}

// notCovered returns a line of the coverage report that only gives an obstacle.
func notCovered(obstacle string) Coverage {
	return Coverage{Detail: CoverageDetail{Obstacle: obstacle}}
}

// ruleLine returns the coverage report's line for a whole rule. readers are the pairs of group and topic that the rule
// matches, including those for which an earlier rule takes precedence. One protected group is enough for the rule to
// count as covered, because its pattern may also match groups that cannot be protected.
func (c *coverage) ruleLine(rule *policy.Rule, readers []judgedReader) Coverage {
	own := filterReaders(readers, func(r judgedReader) bool { return r.rule == rule })
	switch {
	case len(readers) == 0:
		return notCovered("No watched group that it matches reads a topic that it matches.")
	case len(own) == 0:
		return notCovered("It never applies, because an earlier rule matches all its groups first.")
	case !slices.ContainsFunc(own, isCovered):
		return lineOf(own)
	}
	line := lineOf(filterReaders(own, isCovered))
	if uncovered := filterReaders(own, func(r judgedReader) bool { return !isCovered(r) }); len(uncovered) > 0 {
		line.Detail.Remark = "It leaves out " + human.Int(len(uncovered)) + ", such as this."
		line.Detail.Place, line.Detail.Obstacle = uncovered[0].place(), uncovered[0].whyNot
	}
	return line
}

// groupLine returns the coverage report's line for a group that a rule lists by name. readers has one element for each
// of the rule's topics that the group reads. The group counts as covered only if it is protected on all those topics.
func (c *coverage) groupLine(group string, readers []judgedReader) Coverage {
	_, watched := c.in.Snapshot.Groups[group]
	line := notCovered("It has no committed offsets on the rule's topics.")
	switch {
	case len(readers) > 0:
		line = lineOf(readers)
		const onlyLiteralNames = false // With false, an override that matches the group by a pattern is found too.
		required, isSet := c.in.Readers.Settings.Required(group, readers[0].topic, onlyLiteralNames)
		if line.Covered && isSet && !required {
			line.Detail.Remark = "required: false in the overrides file has no effect, because that entry does not name the group literally."
		}
		if line.Covered {
			c.describeDefaultRestore(&line.Detail, readers)
		}
	case offsetsUnreadable(&c.in.Poll, group):
		line = notCovered("Its committed offsets cannot be read.")
	case !watched:
		line = notCovered("No watched group has this name. Check the spelling and the group filters.")
	}
	line.Group = group
	return line
}

// describeDefaultRestore adds to a detail what the default of restore_offsets does for one group. It adds nothing if
// that default applies on none of the group's topics.
func (c *coverage) describeDefaultRestore(detail *CoverageDetail, readers []judgedReader) {
	readers = filterReaders(readers, func(r judgedReader) bool { return r.cover.ByDefault })
	hindered := filterReaders(readers, func(r judgedReader) bool { return r.whyNotRestored != "" })
	promise := "If it sees the offsets expire, protect commits them again."
	if c.Policy.DryRun {
		promise = "If it sees the offsets expire, protect would commit them again."
	}
	switch {
	case len(hindered) > 0:
		detail.Place, detail.Obstacle = "On topic "+hindered[0].topic+":", hindered[0].whyNotRestored
	case len(readers) > 0:
		detail.Remark = strings.TrimSpace(detail.Remark + " " + promise)
	}
}

// topicLine returns the coverage report's line for a topic that a rule lists by name. readers are the rule's groups on
// that topic. The topic counts as covered if any of those groups is protected.
func (c *coverage) topicLine(topic string, readers []judgedReader) Coverage {
	_, watched := c.in.Snapshot.Topics[topic]
	line := notCovered("None of the rule's groups reads it.")
	switch why := whyUnsupported(c.in.Snapshot, topic); {
	case !watched:
		line = notCovered("No watched topic has this name. Check the spelling and the topic filters.")
	case why != "":
		line = notCovered(why)
	case slices.ContainsFunc(readers, isCovered):
		line = lineOf(filterReaders(readers, isCovered))
	case len(readers) > 0:
		line = lineOf(readers)
	}
	line.Topic = topic
	return line
}

// lineOf returns a line of the coverage report for the given pairs of group and topic. If all are protected, the line
// counts the groups and topics. Otherwise it explains why the first unprotected pair is not covered.
func lineOf(readers []judgedReader) Coverage {
	groups, topics := map[string]bool{}, map[string]bool{}
	remark := ""
	for _, r := range readers {
		if !isCovered(r) {
			return Coverage{Detail: CoverageDetail{Place: r.place(), Obstacle: r.whyNot}}
		}
		groups[r.group] = true
		topics[r.topic] = true
		if r.uncapped != "" && remark == "" {
			remark = "Without " + CapName(r.uncapped) + ", it does not raise the " + string(r.uncapped) + " of " + r.topic + "."
		}
	}
	count := "It covers " + human.Count(len(groups), "group") + " on " + human.Count(len(topics), "topic") + "."
	return Coverage{Covered: true, Detail: CoverageDetail{Count: count, Remark: remark}}
}
