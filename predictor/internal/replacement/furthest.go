package replacement

import (
	"cmp"
	"maps"
	"unique"

	"kafka-retention-exporter/model"
)

// Furthest finds the old groups of a service that takes a new group ID at each start, without having seen them stop. Of
// the groups on a topic whose names differ only by a generated ID, the one that has read furthest is the present one.
// The zero value is ready for use.
type Furthest struct {
	groups map[string]model.Group
	// leaders has the position of the group that has read furthest in each series. It is nil until a poll needs it.
	leaders map[series]position
	// patterns caches the pattern of each group's name, which is empty if the name has no generated part.
	patterns map[string]unique.Handle[string]
}

// series identifies the groups that may be successive runs of one service on one topic.
type series struct {
	pattern unique.Handle[string]
	topic   string
	// partition is the first partition of a group that uses assign(), and otherwise -1. Such groups do not replace
	// each other if they divide the partitions between them.
	partition int32
}

// position is how far a group has read. Positions on one topic have a total order, so one group is always furthest.
type position struct {
	onTopic, onAllTopics model.Offset // These are sums of committed offsets.
	group                string
}

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(p.onTopic, other.onTopic), cmp.Compare(p.onAllTopics, other.onAllTopics), cmp.Compare(p.group, other.group))
}

// Observe replaces the groups by those of a new poll.
func (f *Furthest) Observe(groups map[string]model.Group) {
	f.groups, f.leaders = groups, nil
	if len(f.patterns) > len(groups) {
		maps.DeleteFunc(f.patterns, func(name string, _ unique.Handle[string]) bool {
			_, listed := groups[name]
			return !listed
		})
	}
}

// Successors returns, by topic, the group that has read further than g and differs from it only by an ID.
func (f *Furthest) Successors(g *model.Group) map[string]string {
	names := map[string]string{}
	f.positions(g, func(s series, own position) {
		if f.leaders == nil {
			f.findLeaders()
		}
		if leader := f.leaders[s]; leader.compare(own) > 0 {
			names[s.topic] = leader.group
		}
	})
	return names
}

func (f *Furthest) findLeaders() {
	f.leaders = map[series]position{}
	for _, g := range f.groups {
		f.positions(&g, func(s series, own position) {
			if leader, found := f.leaders[s]; !found || own.compare(leader) > 0 {
				f.leaders[s] = own
			}
		})
	}
}

// positions calls visit with the position of g on each of its topics, if its name has a generated part.
func (f *Furthest) positions(g *model.Group, visit func(series, position)) {
	pattern := f.patternOf(g.Name)
	if pattern.Value() == "" {
		return
	}
	type topicSum struct {
		offsets        model.Offset
		firstPartition int32
	}
	sums := map[string]topicSum{}
	var total model.Offset
	for key, read := range g.Offsets.All {
		commit, _ := read.Get()
		sum, found := sums[key.Topic]
		if !found || key.Partition < sum.firstPartition {
			sum.firstPartition = key.Partition
		}
		sum.offsets += commit.Offset
		total += commit.Offset
		sums[key.Topic] = sum
	}
	for topic, sum := range sums {
		s := series{pattern: pattern, topic: topic, partition: -1}
		if assignsItself(g) {
			s.partition = sum.firstPartition
		}
		visit(s, position{sum.offsets, total, g.Name})
	}
}

func (f *Furthest) patternOf(name string) unique.Handle[string] {
	if pattern, cached := f.patterns[name]; cached {
		return pattern
	}
	// A name that is nothing but an ID counts here, so the second result of Pattern does not matter.
	pattern, _ := Pattern(name)
	if pattern == name {
		pattern = ""
	}
	if f.patterns == nil {
		f.patterns = map[string]unique.Handle[string]{}
	}
	f.patterns[name] = unique.Make(pattern)
	return f.patterns[name]
}
