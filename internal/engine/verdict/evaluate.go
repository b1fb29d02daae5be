package verdict

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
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
	// Protected is that of [Readers]. Cover says what protect will do for a group on a topic. Both may be nil.
	Protected func(group, topic string) bool
	Cover     func(group, topic string) Cover
	// MaxAge is the age from which the inputs of a forecast are stale; with 0 none is. A restored alert waits that long
	// for its committed offsets, because a coordinator that is loading may omit them without an error.
	MaxAge model.Millis
	// Extensions are the topics whose retention protect has raised.
	Extensions map[string]Extension
}

// key names a verdict.
type key struct{ group, topic string }

func (v *Verdict) key() key { return key{v.Group, v.Topic} }

func (k key) compare(other key) int {
	return cmp.Or(strings.Compare(k.group, other.group), strings.Compare(k.topic, other.topic))
}

// sortByKey is quick for verdicts that are sorted already.
func sortByKey(verdicts []Verdict) {
	slices.SortFunc(verdicts, func(a, b Verdict) int { return a.key().compare(b.key()) })
}

// find returns the verdict with that key among sorted ones, or nil.
func find(verdicts []Verdict, k key) *Verdict {
	i, found := sort.Find(len(verdicts), func(i int) int { return k.compare(verdicts[i].key()) })
	if !found {
		return nil
	}
	return &verdicts[i]
}

// SeverityOf returns that of a group on a topic among sorted verdicts. It is empty if there is no such verdict.
func SeverityOf(verdicts []Verdict, group, topic string) Severity {
	if v := find(verdicts, key{group, topic}); v != nil {
		return v.Severity
	}
	return ""
}

// evaluation is what all verdicts of one report share.
type evaluation struct {
	snapshot *model.Snapshot
	report   *predictor.Report
	settings alertconfig.Settings
	readers  Readers
	now      model.Instant
	started  model.Instant // of the first report
	grace    model.Millis

	groupLosses map[string][]predictor.LossRecord // the unresolved ones
	raises      retentionRaises
	shared      shared
	limitNames  map[topicconfig.Limits]string
}

// indexLosses sets e.groupLosses.
func (e *evaluation) indexLosses() {
	e.groupLosses = map[string][]predictor.LossRecord{}
	for _, r := range e.report.Losses {
		if e.unresolved(&r) {
			e.groupLosses[r.Group] = append(e.groupLosses[r.Group], r)
		}
	}
}

// Judge makes the verdicts of successive reports, each of which depends on the alerts before it. The zero value is ready.
type Judge struct {
	last []Verdict
	// absent has the alerts that ended because their committed offsets were missing from the responses.
	absent  map[key]alerts
	started model.Instant
	// extraDisk has the disk space that the last messages gave for each raise.
	extraDisk map[topicLimits]model.Bytes
}

// Evaluate returns a verdict for each group and topic, sorted by both, and remembers them. The caller must not modify
// them. It returns nil without a report.
func (j *Judge) Evaluate(in Input) []Verdict {
	if in.Report == nil {
		return nil
	}
	e := &evaluation{
		snapshot: cmp.Or(in.Snapshot, &model.Snapshot{}), report: in.Report, settings: in.Settings, now: in.Report.At,
		readers: Readers{in.Settings, in.Protected}, grace: in.MaxAge,
		shared: newShared(), limitNames: map[topicconfig.Limits]string{},
	}
	e.indexLosses()
	j.started = cmp.Or(j.started, e.now)
	e.started, e.raises = j.started, retentionRaises{evaluation: e, saidBefore: j.extraDisk}
	j.forgetAbsent(e.now.Add(-absentFactor * in.MaxAge))
	out := e.subjects(j.last)
	var s subject
	var forecasts []predictor.Forecast
	for i := range out {
		v := &out[i]
		if v.Requirement = e.readers.Of(in.Snapshot, v.Group, v.Topic); v.Requirement.Exempt() {
			v.Deadline = never()
			continue
		}
		s = subject{evaluation: e, key: v.key(), required: v.Requirement.Required(), losses: e.groupLosses[v.Group], pairs: s.pairs[:0], conditions: s.conditions[:0], raised: s.raised[:0]}
		extension := in.Extensions[v.Topic]
		s.extended, s.protection = extension.Original != nil, extension.Groups[v.Group]
		if in.Cover != nil {
			s.cover = in.Cover(v.Group, v.Topic)
		}
		last := find(j.last, s.key)
		if last != nil {
			s.previous = last.Alerts
		}
		s.followMembers(v, last)
		forecasts = slices.Grow(forecasts[:0], v.To-v.From)[:v.To-v.From]
		for n := range forecasts {
			forecasts[n] = in.Report.Pair(v.From + n)
			extension.useOriginal(&forecasts[n])
			v.Requirement.Apply(&forecasts[n])
			if in.MaxAge != 0 {
				ClearStale(&forecasts[n], e.now, e.now.Add(-in.MaxAge))
			}
			s.pairs = append(s.pairs, &forecasts[n])
		}
		j.resumeAbsent(&s)
		s.decide(v)
		j.noteAbsent(&s)
	}
	j.extraDisk = e.raises.said
	j.last = slices.DeleteFunc(out, func(v Verdict) bool { return v.From == v.To && len(v.Alerts) == 0 })
	return j.last
}

// subjects returns a blank verdict for each group and topic that has pairs, or may have some that were not read.
func (e *evaluation) subjects(previous []Verdict) []Verdict {
	n := 0
	for range e.pairRanges {
		n++
	}
	out := make([]Verdict, 0, n)
	for from, to := range e.pairRanges {
		first := e.report.Key(from)
		out = append(out, Verdict{Group: first.Group, Topic: first.Topic, From: from, To: to})
	}
	sortByKey(out)
	unread := map[key]bool{}
	expect := func(k key) {
		if find(out, k) == nil {
			unread[k] = true
		}
	}
	for _, group := range e.report.UnreadableGroups() {
		expect(key{group: group})
	}
	for name, g := range e.snapshot.Groups {
		for _, p := range g.UnknownPartitions {
			expect(key{name, p.Topic})
		}
	}
	for i := range previous {
		if v := &previous[i]; len(v.Alerts) > 0 && v.Topic != "" && e.snapshot.Portion.Owns(v.Group) && !e.excluded(v.Group) {
			expect(v.key())
		}
	}
	if len(unread) == 0 {
		return out
	}
	for k := range unread {
		out = append(out, Verdict{Group: k.group, Topic: k.topic})
	}
	sortByKey(out)
	return out
}

// pairRanges yields the indexes [from, to) of the pairs of each group and topic.
func (e *evaluation) pairRanges(yield func(from, to int) bool) {
	for from, to := 0, 0; from < e.report.Len(); from = to {
		first := e.report.Key(from)
		for to = from + 1; to < e.report.Len(); to++ {
			if next := e.report.Key(to); next.Group != first.Group || next.Topic != first.Topic {
				break
			}
		}
		if !yield(from, to) {
			return
		}
	}
}

// excluded reports whether the group filters hide a group.
func (e *evaluation) excluded(group string) bool {
	_, found := slices.BinarySearch(e.snapshot.GroupsUnwatched, group)
	return found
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

// unresolved reports whether a loss is recent enough to count, or has left records that can still be saved.
func (e *evaluation) unresolved(r *predictor.LossRecord) bool {
	return e.now.Sub(r.Updated).Duration() < threshold.UnresolvedLoss || e.warnsOfSkip(r)
}

// warnsOfSkip reports whether a group can still read records that it has probably skipped. For a required group, the
// possibility is enough.
func (e *evaluation) warnsOfSkip(r *predictor.LossRecord) bool {
	return CanRewind(*r) && (!r.MaybeRead || e.readers.IsRequired(r.Group, r.Topic))
}
