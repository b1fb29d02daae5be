package replacement

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
)

// cohort holds the consumer groups that were created in the same poll and read the same topics. As possible successors
// of a stopped group they differ only in when they were last active. So one check covers the whole cohort, and
// thousands of new groups do not take quadratic time.
type cohort struct {
	members []Group // These are the cohort's consumer groups, with the most recently active one first.
	taken   int     // The first taken groups in members have each been matched with an older group that they replace.
	// doubtful is the number of groups at the start of members whose match is ambiguous. Each could instead have
	// replaced another stopped group, for which no successor was left.
	doubtful int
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
			id.partitions = fmt.Sprint(committedPartitions(g.Group))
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

// successors returns the cohorts (sets of groups with the same creation time and topics) in which some group may have
// taken over from the group old. Testing a cohort's first group is enough, because it is the most recently active one.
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

// hasSuccessorFor reports whether one of the cohort's groups is not yet matched with a group that it replaces, and was
// active at least as recently as the group old. c.members[c.taken] is the most recently active unmatched group.
func (c *cohort) hasSuccessorFor(old Group) bool {
	return c.taken < len(c.members) && c.members[c.taken].Active >= old.Active
}

// compareAsSuccessor compares two cohorts by the first group in each that does not replace another group yet. It
// returns a negative number if c's group is likelier than other's to have replaced the group old, which means that it
// was created closer to the last activity of old.
func (c *cohort) compareAsSuccessor(other *cohort, old Group) int {
	a, b := c.members[c.taken], other.members[other.taken]
	return cmp.Or(cmp.Compare(handoverGap(a, old), handoverGap(b, old)), lastActiveFirst(a, b))
}

func committedTopics(g *model.Group) (topics []string) {
	for topic := range g.Offsets.Topics {
		topics = append(topics, topic)
	}
	return topics
}

func committedPartitions(g *model.Group) (keys []model.PartitionKey) {
	for key := range g.Offsets.All {
		keys = append(keys, key)
	}
	return keys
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
