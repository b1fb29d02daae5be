package view

import (
	"maps"
	"slices"
)

// Owner returns the owner that the overrides file gives a group on a topic, as the label of an alert would have it. A
// verdict has its owner only while the group is at risk.
func (v *View) Owner(group, topic string) string {
	return LabelValue(v.Settings.For(group, topic).Owner)
}

// Owners returns those of all groups and topics, sorted.
func (v *View) Owners() []string {
	owners := map[string]bool{}
	for _, one := range v.LastVerdicts() {
		owners[v.Owner(one.Group, one.Topic)] = true
	}
	if v.Snapshot != nil {
		for topic := range v.Snapshot.Topics {
			owners[LabelValue(v.Settings.TopicOwner(topic))] = true
		}
	}
	delete(owners, "")
	return slices.Sorted(maps.Keys(owners))
}
