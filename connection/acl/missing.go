package acl

import (
	"iter"
	"slices"

	"kafka-retention-exporter/model"
)

// Denial is the extent of a missing ACL.
type Denial struct {
	Count int      // topics or groups; brokers for an ACL on the cluster
	Names []string // of the topics or groups, sorted; empty if unknown
}

// Missing holds the ACLs that are known to be missing.
type Missing map[ACL]Denial

// Of returns the ACL whose absence caused p. ok is false if p is not an authorization error.
func Of(p model.Problem) (a ACL, ok bool) {
	switch p.Class {
	case model.ProblemClusterDenied:
		if p.Stage == model.StageConfigs {
			return ClusterConfigs, true
		}
		return DescribeCluster, true
	case model.ProblemTopicDenied:
		switch {
		case p.Stage == model.StageConfigs:
			return TopicConfigs, true
		case p.Stage == model.StageOffsets && p.Topic == model.OffsetsTopic:
			return ReadOffsetsTopic, true
		}
		return DescribeTopics, true
	case model.ProblemGroupDenied:
		if p.Stage == model.StageGroups && !p.HasBroker { // errors from joining the group name no broker
			return ReadShardGroup, true
		}
		return DescribeGroups, true
	}
	return ACL{}, false
}

// Denied returns the ACLs behind a poll's authorization errors.
func Denied(problems []model.Problem) Missing {
	m := Missing{}
	for _, p := range problems {
		switch a, ok := Of(p); {
		case !ok:
		case a == DescribeTopics:
			m.Add(a, p.Topic)
		case a == DescribeGroups:
			m.Add(a, p.Group)
		case a == TopicConfigs:
			m[a] = Denial{Count: m[a].Count + max(1, p.Count)}
		default:
			m[a] = Denial{Count: m[a].Count + 1}
		}
	}
	return m
}

// AddHidden adds the topics and groups that s shows to be hidden. They may cause no error.
func (m Missing) AddHidden(s *model.Snapshot) {
	m.Add(DescribeTopics, s.TopicsHidden...)
	m.Add(DescribeGroups, s.GroupsHidden...)
}

// Add records that a is missing for the named topics or groups, if there are any. An empty name
// stands for an unknown one: the error of ConsumerGroupDescribe does not say which topic is denied.
func (m Missing) Add(a ACL, names ...string) {
	if len(names) == 0 {
		return
	}
	names = slices.DeleteFunc(slices.Concat(m[a].Names, names), func(name string) bool { return name == "" })
	slices.Sort(names)
	names = slices.Compact(names)
	m[a] = Denial{Count: max(1, len(names)), Names: names}
}

// Sorted yields the entries in the order of [All].
func (m Missing) Sorted() iter.Seq2[ACL, Denial] {
	return func(yield func(ACL, Denial) bool) {
		for _, a := range All() {
			if denial, ok := m[a]; ok && !yield(a, denial) {
				return
			}
		}
	}
}
