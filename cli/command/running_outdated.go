package command

import (
	"errors"
	"slices"

	"kafka-retention-exporter/query/answers"
)

// errTooOld refuses a response that would be misread. No response names the exporter's version, so the sign is a missing
// field.
var errTooOld = errors.New("the exporter is too old for this command; upgrade the exporter, or leave out --from")

// isOutdatedOutagePlan reports whether a result ignores the outage, or lacks the limits that a topic needs.
func isOutdatedOutagePlan(p answers.OutagePlan) bool {
	lacksLimits := func(t answers.TopicFit) bool { return len(t.Needs) > 0 && len(t.Limits) == 0 }
	return p.OutageMs == 0 || slices.ContainsFunc(p.Topics, lacksLimits)
}
