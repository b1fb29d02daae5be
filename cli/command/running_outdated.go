package command

import (
	"errors"
	"slices"
	"strings"

	"kafka-retention-exporter/query/answers"
)

// errTooOld refuses a response that would be misread. No response names the exporter's version, so the sign is a missing
// field or an unknown parameter.
var errTooOld = errors.New("the exporter is too old for this command; upgrade the exporter, or leave out --from")

// rejectsParameter reports whether an exporter's message says that it does not know a parameter of the request.
func rejectsParameter(message string) bool { return strings.HasPrefix(message, "unknown parameter") }

// isOutdatedCheck reports whether a result lacks the list of verdicts, or the steps of a verdict.
func isOutdatedCheck(c answers.Check) bool {
	lacksSteps := func(v answers.Verdict) bool {
		return len(v.Steps) == 0 && (v.Notes != "" || strings.Contains(v.Command, "\n"))
	}
	return c.Verdicts == nil || slices.ContainsFunc(c.Verdicts, lacksSteps)
}

// isOutdatedOutagePlan reports whether a result ignores the outage, or lacks the limits that a topic needs.
func isOutdatedOutagePlan(p answers.OutagePlan) bool {
	lacksLimits := func(t answers.TopicFit) bool { return len(t.Needs) > 0 && len(t.Limits) == 0 }
	return p.OutageMs == 0 || slices.ContainsFunc(p.Topics, lacksLimits)
}
