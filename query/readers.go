package query

import (
	"iter"
	"maps"
	"slices"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// pairsToRead yields the forecasts on the selected topics, with the answers of [verdict.Readers] applied. It
// leaves out the pairs whose missing offset the list of readers explains. A forecast is valid until the next one.
func pairsToRead(r *engine.Result, topics model.Selection) iter.Seq[*forecast.Forecast] {
	return func(yield func(*forecast.Forecast) bool) {
		if r.Report == nil {
			return
		}
		readers, isConfigured := r.Readers(), hasRequirements(r)
		var f forecast.Forecast
		for i := range r.Report.Len() {
			if !topics.Matches(r.Report.Key(i).Topic) {
				continue
			}
			f = r.Report.Pair(i)
			if isConfigured {
				readers.ApplyForFirstLoss(r.Snapshot, &f)
			}
			isExplained := f.ExpiredUnread.IsKnown() || f.Status.Retired()
			if !isExplained && !yield(&f) {
				return
			}
		}
	}
}

// asRequired returns a part of r's report with the answers of [verdict.Readers] applied.
func asRequired(r *engine.Result, part *forecast.Report) *forecast.Report {
	if part == nil || !hasRequirements(r) {
		return withoutExemptGroups(r, part)
	}
	readers := r.Readers()
	return withoutExemptGroups(r, part.Derive(func(f *forecast.Forecast) bool {
		readers.ApplyForFirstLoss(r.Snapshot, f)
		return true
	}))
}

// hasRequirements reports whether any group is required or exempt on some topic.
func hasRequirements(r *engine.Result) bool {
	for i := range r.Verdicts {
		if r.Verdicts[i].Requirement != verdict.ByEvidence {
			return true
		}
	}
	return false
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

// onlyLeftOut reports whether a topic has groups, and none of them is a reader.
func onlyLeftOut(t readers.Topic) bool {
	isReader := func(r readers.Reader) bool { return !r.Standing.IsLeftOut() }
	return len(t.Readers) > 0 && !slices.ContainsFunc(t.Readers, isReader)
}
