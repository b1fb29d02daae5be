package replacement

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
)

// cohort holds the groups that began in the same poll and read the same topics. As successors they differ only in
// when they were last active, so one check covers them all, and thousands of new groups take no quadratic time.
type cohort struct {
	members  []Group // ordered by lastActiveFirst
	taken    int     // the first members, which have succeeded a group
	doubtful int     // the first members, which may have succeeded another group as well
}

// cohortsByTopic lists the cohorts that have an offset on each topic. groups must be ordered by lastActiveFirst.
func cohortsByTopic(groups []Group) map[string][]*cohort {
	type identity struct {
		began                 model.Maybe[model.Instant]
		committed, subscribed string
		partitions            string // only of a group that chooses them itself
	}
	all, byTopic := map[identity]*cohort{}, map[string][]*cohort{}
	for _, g := range groups {
		if !g.Began.IsKnown() {
			continue
		}
		committed := committedTopics(g.Group)
		id := identity{began: g.Began, committed: strings.Join(committed, ","), subscribed: strings.Join(subscribedTopics(g.Group), ",")}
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

// successors returns the cohorts with a member that may have taken over from old.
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

// hasSuccessorFor reports whether a cohort from successors has a member left that outlasted old.
func (c *cohort) hasSuccessorFor(old Group) bool {
	return c.taken < len(c.members) && c.members[c.taken].Active >= old.Active
}

// compare orders two cohorts by how likely their next members have taken over from old.
func (c *cohort) compare(other *cohort, old Group) int {
	a, b := c.members[c.taken], other.members[other.taken]
	return cmp.Or(cmp.Compare(distance(a, old), distance(b, old)), lastActiveFirst(a, b))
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
