package view

import "slices"

// Owner returns the owner that the overrides file gives a group on a topic, as the label of an alert would have it. A
// verdict has its owner only while the group is at risk.
func (v *View) Owner(group, topic string) string {
	return LabelValue(v.Settings.For(group, topic).Owner)
}

// IsOwnedBy reports whether one of the owners owns a group on a topic. Without owners, it is true.
func (v *View) IsOwnedBy(owners []string, group, topic string) bool {
	return len(owners) == 0 || slices.Contains(owners, v.Owner(group, topic))
}
