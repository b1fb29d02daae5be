package replacement

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
)

// cohort holds the groups that began in the same poll and read the same topics. As possible successors of an old group
// they differ only in when they were last active. So one check covers the whole cohort, and thousands of new groups
// do not take quadratic time.
type cohort struct {
	members  []Group // The most recently active member comes first.
	taken    int     // members[:taken] have each been matched with a group that they replace.
	doubtful int     // members[:doubtful] could also have replaced a group that was left without a successor.
}

// cohortsByTopic divides the groups with a known creation time into cohorts (same start, same topics), and returns for
// each topic the cohorts that have an offset on it. groups must be sorted with the most recently active group first.
func cohortsByTopic(groups []Group) map[string][]*cohort {
	type identity struct {
		began                 model.Maybe[model.Instant]
		committed, subscribed string
		partitions            string // The partitions are compared only for groups that use assign().
	}
	all := map[identity]*cohort{}
	byTopic := map[string][]*cohort{}
	for _, g := range groups {
		if !g.Began.IsKnown() {
			continue
		}
		committed := committedTopics(g.Group)
		id := identity{
			began:      g.Began,
			committed:  strings.Join(committed, ","),
			subscribed: strings.Join(subscribedTopics(g.Group), ","),
		}
		if assignsItself(g.Group) {
			id.partitions = fmt.Sprint(slices.SortedFunc(maps.Keys(g.Offsets), model.PartitionKey.Compare))
		}
		c := all[id]
		if c == nil {
			c = &cohort{}
			all[id] = c
			for _, topic := range committed {
				byTopic[topic] = append(byTopic[topic], c)
			}
		}
		c.members = append(c.members, g)
	}
	return byTopic
}

// successors returns the cohorts that have a member which may have taken over from the group old. Testing a cohort's
// first member is enough, because that member was active last.
func successors(old Group, byTopic map[string][]*cohort) (out []*cohort) {
	if !old.Stopped {
		return nil
	}
	checked := map[*cohort]bool{}
	for _, topic := range committedTopics(old.Group) {
		for _, c := range byTopic[topic] {
			if !checked[c] && replaces(c.members[0], old) {
				out = append(out, c)
			}
			checked[c] = true
		}
	}
	return out
}

// hasSuccessorFor reports whether the cohort has an unmatched member that was active at least as late as the group old.
func (c *cohort) hasSuccessorFor(old Group) bool {
	return c.taken < len(c.members) && c.members[c.taken].Active >= old.Active
}

// compareAsSuccessor returns a negative number if the next unmatched member of c is a likelier successor of the group
// old than the next unmatched member of other. The likelier successor is the group that started closer to the end of
// old.
func (c *cohort) compareAsSuccessor(other *cohort, old Group) int {
	a, b := c.members[c.taken], other.members[other.taken]
	return cmp.Or(cmp.Compare(handoverGap(a, old), handoverGap(b, old)), lastActiveFirst(a, b))
}

func committedTopics(g *model.Group) (topics []string) {
	for key := range g.Offsets {
		topics = append(topics, key.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

func subscribedTopics(g *model.Group) (topics []string) {
	for topic, subscribed := range g.Subscribed {
		if subscribed {
			topics = append(topics, topic)
		}
	}
	slices.Sort(topics)
	return topics
}
