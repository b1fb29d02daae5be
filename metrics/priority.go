package metrics

import (
	"strconv"

	"kafka-retention-exporter/engine/view"
)

var groupPriority = gauge("group_priority",
	"One series for each group and topic on the status page, in its order: higher the sooner the row needs a person. 3 or more is critical, and the groups that the page sets apart as abandoned are below 0. Otherwise only compare the values. expected is false if the group is not expected to read the topic.",
	"consumergroup", "topic", "owner", "expected")

func addPriorities(out sampleSet, v *view.View) {
	for group := range v.RowsByGroup {
		for i, priority := range view.Priorities(group) {
			r := group[i]
			if isLeftOut(v, r.Verdict) {
				continue
			}
			out.add(groupPriority, priority, out.with(subjectOf(out, r.Verdict),
				"expected", strconv.FormatBool(r.IsExpected()), "owner", v.Owner(r.Group, r.Topic)))
		}
	}
}
