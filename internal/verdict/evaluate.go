package verdict

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/internal/alertconfig"
	"kafka-retention-exporter/internal/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// UnknownPartition is the reason for a partition that an external offset source lists and the cluster does not.
const UnknownPartition = "unknown_partition"

// Input is what verdicts are made from.
type Input struct {
	Snapshot *model.Snapshot
	Report   *predictor.Report
	Settings alertconfig.Settings
	// Previous are the verdicts of the last report, if any.
	Previous []Verdict
	// Grace is how long a restored alert waits for its committed offsets. A coordinator that is loading may omit them
	// without an error, and after a start the collector has no earlier ones to keep.
	Grace model.Millis
	// ClearStale, if set, is applied to a copy of each forecast.
	ClearStale func(*predictor.Forecast)
}

// key names a verdict.
type key struct{ group, topic string }

func (v *Verdict) key() key { return key{v.Group, v.Topic} }

func (k key) compare(other key) int {
	return cmp.Or(cmp.Compare(k.group, other.group), cmp.Compare(k.topic, other.topic))
}

// evaluation is what all verdicts of one report share.
type evaluation struct {
	snapshot *model.Snapshot
	report   *predictor.Report
	settings alertconfig.Settings
	now      model.Instant
	grace    model.Millis

	groupLosses map[string][]predictor.LossRecord // those of the last day
	raises      retentionRaises
}

// Evaluate returns a verdict for each group and topic, sorted by both. It returns nil without a report.
func Evaluate(in Input) []Verdict {
	if in.Report == nil {
		return nil
	}
	e := &evaluation{
		snapshot: cmp.Or(in.Snapshot, &model.Snapshot{}), report: in.Report, settings: in.Settings, now: in.Report.At,
		grace: in.Grace, groupLosses: recentLosses(in.Report),
	}
	e.raises = retentionRaises{evaluation: e}
	previous := map[key]alerts{}
	for i := range in.Previous {
		if v := &in.Previous[i]; len(v.Alerts) > 0 {
			previous[v.key()] = v.Alerts
		}
	}
	out := e.subjects(previous)
	var s subject
	var forecasts []predictor.Forecast
	for i := range out {
		v := &out[i]
		s = subject{evaluation: e, key: v.key(), previous: previous[v.key()], losses: e.groupLosses[v.Group], pairs: s.pairs[:0], conditions: s.conditions[:0]}
		forecasts = slices.Grow(forecasts[:0], v.To-v.From)[:v.To-v.From]
		for j := range forecasts {
			forecasts[j] = in.Report.Pair(v.From + j)
			if in.ClearStale != nil {
				in.ClearStale(&forecasts[j])
			}
			s.pairs = append(s.pairs, &forecasts[j])
		}
		s.decide(v)
	}
	return slices.DeleteFunc(out, func(v Verdict) bool { return v.From == v.To && len(v.Alerts) == 0 })
}

// subjects returns a blank verdict for each group and topic that has pairs, or may have some that were not read.
func (e *evaluation) subjects(previous map[key]alerts) (out []Verdict) {
	for i := range e.report.Len() {
		pair := e.report.Key(i)
		if k := (key{pair.Group, pair.Topic}); i == 0 || k != out[len(out)-1].key() {
			out = append(out, Verdict{Group: k.group, Topic: k.topic, From: i})
		}
		out[len(out)-1].To = i + 1
	}
	unread := map[key]bool{}
	for _, group := range e.report.UnreadableGroups() {
		unread[key{group: group}] = true
	}
	for name := range e.snapshot.Groups {
		for _, p := range e.snapshot.Groups[name].UnknownPartitions {
			unread[key{name, p.Topic}] = true
		}
	}
	for k := range previous {
		if k.topic != "" && e.snapshot.Portion.Owns(k.group) {
			unread[k] = true
		}
	}
	if len(unread) == 0 {
		return out
	}
	for i := range out {
		delete(unread, out[i].key())
	}
	for k := range unread {
		out = append(out, Verdict{Group: k.group, Topic: k.topic})
	}
	slices.SortFunc(out, func(a, b Verdict) int { return a.key().compare(b.key()) })
	return out
}

// unreadable reports whether a group may have pairs that the report lacks.
func (e *evaluation) unreadable(group string) bool {
	if reason, unknown := e.report.UnknownGroups[group]; unknown {
		return reason != predictor.NoCommit
	}
	if _, listed := e.snapshot.Groups[group]; listed {
		return false
	}
	return slices.ContainsFunc(e.snapshot.Problems, func(p model.Problem) bool {
		return p.Stage == model.StageGroups && (p.Group == "" || p.Group == group)
	})
}

func recentLosses(report *predictor.Report) map[string][]predictor.LossRecord {
	out := map[string][]predictor.LossRecord{}
	for _, r := range report.Losses {
		if report.At.Sub(r.Updated).Duration() < threshold.UnresolvedLoss {
			out[r.Group] = append(out[r.Group], r)
		}
	}
	return out
}
