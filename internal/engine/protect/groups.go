package protect

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// recoveredUsed is the used ratio of the original retention below which a group has recovered.
const recoveredUsed = 0.25

// byGroup yields each group's pairs, and the index of the first.
func byGroup(r *predictor.Report) iter.Seq2[int, []predictor.Forecast] {
	return func(yield func(int, []predictor.Forecast) bool) {
		for from, to := 0, 0; from < len(r.Pairs); from = to {
			for to < len(r.Pairs) && r.Pairs[to].Key.Group == r.Pairs[from].Key.Group {
				to++
			}
			if !yield(from, r.Pairs[from:to]) {
				return
			}
		}
	}
}

func pairsOf(r *predictor.Report, group string) []predictor.Forecast {
	from, _ := slices.BinarySearchFunc(r.Pairs, group, func(f predictor.Forecast, name string) int { return strings.Compare(f.Key.Group, name) })
	to := from
	for to < len(r.Pairs) && r.Pairs[to].Key.Group == group {
		to++
	}
	return r.Pairs[from:to]
}

// watchGroups finds the needs, judges a restore, and updates the groups and the end of the record.
func (t *topic) watchGroups() {
	t.out.Memory = t.in.Memory[t.name]
	if !t.forecastable() {
		t.out.Safety.Unknown = []string{"the topic has no current forecast"}
		return
	}
	for from, pairs := range byGroup(t.under(t.restored)) {
		t.addNeed(from, pairs)
	}
	r := &t.record
	for i, g := range r.Groups {
		r.Groups[i].Suspended = g.Suspended && t.staysSuspended(g)
	}
	r.Groups = slices.DeleteFunc(r.Groups, t.isDone)
	r.Yielded = r.Yielded && r.suspended()
	if !t.extended {
		return
	}
	s := &t.out.Safety
	*s = t.in.Judge(t.name, t.under(t.restored))
	t.noteGroups(r)
	for _, g := range r.Groups {
		switch {
		case !slices.ContainsFunc(pairsOf(t.under(t.restored), g.Name), hasOffset):
			s.Unknown = append(s.Unknown, "group "+g.Name+" has no committed offsets")
			t.addNeedOfWholeLog(g.Name)
		case len(g.Skipped) > 0:
			s.Unknown = append(s.Unknown, "group "+g.Name+" has either read or skipped records that it can still read")
			t.addNeedOfWholeLog(g.Name)
		}
	}
}

// staysSuspended reports whether a suspended group has yet to recover, by the retention that it had at first.
func (t *topic) staysSuspended(g Group) bool {
	original := t.present
	for _, l := range t.record.Limits {
		original = original.With(l.Key, l.Original.Value)
	}
	return unread(&t.in.Poll, g.Name) || !t.recovered(pairsOf(t.under(original), g.Name))
}

// isDone reports whether a group can leave the record. It stays during the page for the end, which is addressed to it.
func (t *topic) isDone(g Group) bool {
	if !t.extended {
		return !g.Suspended && !t.record.endedUnsafely(t.in.Now)
	}
	if t.in.Readers.Of(t.in.Snapshot, g.Name, t.name).Exempt() {
		return true
	}
	// The predictor keeps expired offsets, so those that vanish from one poll to the next were deleted.
	_, wasSaved := savedOffsets(t.in.State.Offsets).of(g.Name, t.name)
	_, isSaved := t.in.saved.of(g.Name, t.name)
	hadOffsets := t.in.Memory[t.name].committed[g.Name] || wasSaved && !isSaved
	return hadOffsets && t.in.hasNoOffsets(g.Name, t.name)
}

func hasOffset(f predictor.Forecast) bool { return f.Position.IsKnown() || f.ExpiredUnread.IsKnown() }

// recovered reports whether a group could do without the extension. pairs are its forecasts under the topic's original
// retention. Those of a required group count from its position, so none with unread records is left out.
func (t *topic) recovered(pairs []predictor.Forecast) bool {
	for i := range pairs {
		f := &pairs[i]
		if !verdict.Reads(f) {
			continue
		}
		nothingUnread := f.ExpiredUnread == model.Known[model.Offset](0)
		isBehind := !nothingUnread && f.Used.Or(1) >= recoveredUsed
		if isBehind || !t.in.Fresh(f) {
			return false
		}
	}
	return true
}

// noteGroups adds the named groups that depend on the extension, and notes what they have skipped. It moves the end to
// the longest max_duration of their rules, but never earlier.
func (t *topic) noteGroups(r *Record) {
	names := slices.Clone(t.out.Safety.Losing)
	for _, n := range t.needs {
		names = append(names, n.group)
	}
	for _, loss := range t.skips() {
		if !t.in.Readers.Of(t.in.Snapshot, loss.Group, t.name).Exempt() {
			names = append(names, loss.Group)
		}
	}
	for _, name := range names {
		if r.group(name) == nil && t.in.Policy.For(name, t.name) != nil {
			r.Groups = append(r.Groups, Group{Name: name})
		}
	}
	slices.SortFunc(r.Groups, func(a, b Group) int { return strings.Compare(a.Name, b.Name) })
	m := &t.out.Memory
	m.committed = map[string]bool{}
	for i := range r.Groups {
		g := &r.Groups[i]
		pairs := pairsOf(t.under(t.restored), g.Name)
		if rule := t.in.Policy.For(g.Name, t.name); rule != nil {
			r.End = max(r.End, r.Start.Add(rule.MaxDuration))
		}
		t.noteSkipped(g, pairs)
		m.committed[g.Name] = slices.ContainsFunc(pairs, hasOffset)
	}
}

// skips returns the topic's loss records with skipped records that can still be read.
func (t *topic) skips() []predictor.LossRecord {
	return slices.DeleteFunc(slices.Clone(t.in.Report.Losses), func(r predictor.LossRecord) bool { return r.Topic != t.name || !verdict.CanRewind(r) })
}

// noteSkipped copies a group's skips from the loss records, so that they outlast a restart. It removes those that the
// group has moved back to, and those that are deleted. pairs are the group's forecasts.
func (t *topic) noteSkipped(g *Group, pairs []predictor.Forecast) {
	from, to := map[int32]model.Offset{}, map[int32]model.Offset{}
	maps.Copy(from, g.SkippedFrom)
	maps.Copy(to, g.Skipped)
	remove := func(partition int32) {
		delete(from, partition)
		delete(to, partition)
	}
	for _, loss := range t.in.Report.Losses {
		if loss.Group == g.Name && loss.Topic == t.name && loss.Rewound && loss.Skipped.To >= to[loss.Partition] {
			remove(loss.Partition)
		}
	}
	for _, loss := range t.skips() {
		if loss.Group != g.Name {
			continue
		}
		if _, noted := to[loss.Partition]; !noted || loss.Skipped.From < from[loss.Partition] {
			from[loss.Partition] = loss.Skipped.From
		}
		to[loss.Partition] = max(to[loss.Partition], loss.Skipped.To)
	}
	for _, f := range pairs {
		end := to[f.Key.Partition]
		if f.Position.Or(end) < end || f.Inputs.LogStart.Or(0) >= end {
			remove(f.Key.Partition)
		}
	}
	g.SkippedFrom, g.Skipped = from, to
}
