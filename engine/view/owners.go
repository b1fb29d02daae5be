package view

// Owner returns the owner that the overrides file gives a group on a topic, as the label of an alert would have it. A
// verdict has its owner only while the group is at risk.
func (v *View) Owner(group, topic string) string {
	return LabelValue(v.Settings.For(group, topic).Owner)
}
