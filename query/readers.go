package query

import (
	"maps"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// isExempt reports whether a group need not read a topic.
func isExempt(r *engine.Result, key model.ReaderKey) bool {
	return r.Readers().Of(r.Snapshot, key.Group, key.Topic).Exempt()
}

// withoutExempt returns a part of r's report without the groups that need not read.
func withoutExempt(r *engine.Result, part *forecast.Report) *forecast.Report {
	anyExempt := slices.ContainsFunc(r.Verdicts, func(v verdict.Verdict) bool { return v.Requirement.Exempt() })
	if part != nil && anyExempt {
		part = part.Only(func(key model.ReaderKey) bool { return !isExempt(r, key) })
	}
	return withoutExemptGroups(r, part)
}

// withoutExemptGroups returns a report that lists no exempt group as unknown.
func withoutExemptGroups(r *engine.Result, report *forecast.Report) *forecast.Report {
	if report == nil {
		return nil
	}
	readers, out := r.Readers(), *report
	out.UnknownGroups = maps.Clone(out.UnknownGroups)
	maps.DeleteFunc(out.UnknownGroups, func(group string, _ forecast.Reason) bool { return readers.Of(r.Snapshot, group, "").Exempt() })
	return &out
}
