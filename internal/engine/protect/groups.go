package protect

import (
	"iter"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// recoveredUsed is the used ratio of the original retention below which a group has recovered.
const recoveredUsed = 0.25

// maxSavedOffsets keeps a record far below the default max.message.bytes.
const maxSavedOffsets = 10_000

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
		if !slices.ContainsFunc(pairsOf(t.under(t.restored), g.Name), hasOffset) {
			s.Unknown = append(s.Unknown, "group "+g.Name+" has no committed offsets")
			t.addNeedWithoutOffsets(g.Name)
		}
	}
}

// staysSuspended reports whether a suspended group has yet to recover, by the retention that it had at first.
func (t *topic) staysSuspended(g Group) bool {
	original := t.present
	for _, l := range t.record.Limits {
		original = original.With(l.Key, l.Original.Value)
	}
	return t.unread(g.Name) || !t.recovered(pairsOf(t.under(original), g.Name))
}

// isDone reports whether a group can leave the record. It stays during the page for the end, which is addressed to it.
func (t *topic) isDone(g Group) bool {
	if !t.extended {
		return !g.Suspended && !t.record.endedUnsafely(t.in.Now)
	}
	// The predictor keeps expired offsets, so those that vanish from one poll to the next were deleted.
	return t.in.Memory[t.name].committed[g.Name] && !t.unread(g.Name) && !slices.ContainsFunc(pairsOf(t.under(t.restored), g.Name), hasOffset)
}

// unread reports whether a group may have offsets that this poll lacks.
func (t *topic) unread(group string) bool {
	reason, unknown := t.in.Report.UnknownGroups[group]
	return unknown && reason != predictor.NoCommit ||
		slices.ContainsFunc(t.in.Snapshot.Problems, func(p model.Problem) bool { return p.Stage == model.StageGroups && p.Group == "" })
}

func hasOffset(f predictor.Forecast) bool { return f.Position.IsKnown() || f.ExpiredUnread.IsKnown() }

// recovered takes a group's pairs under the original retention.
func (t *topic) recovered(pairs []predictor.Forecast) bool {
	return !slices.ContainsFunc(pairs, func(f predictor.Forecast) bool {
		return verdict.Reads(&f) && (!t.in.Fresh(&f) || f.Used.Or(1) >= recoveredUsed && f.ExpiredUnread != model.Known[model.Offset](0))
	})
}

// noteGroups adds the named groups that depend on the extension, saves their offsets and sets the end by their rules.
func (t *topic) noteGroups(r *Record) {
	names := slices.Clone(t.out.Safety.Losing)
	for _, n := range t.needs {
		names = append(names, n.group)
	}
	for _, name := range names {
		if r.group(name) == nil && t.in.Policy.For(name, t.name) != nil {
			r.Groups = append(r.Groups, Group{Name: name})
		}
	}
	slices.SortFunc(r.Groups, func(a, b Group) int { return strings.Compare(a.Name, b.Name) })
	t.out.Memory.committed = map[string]bool{}
	var duration model.Millis
	room := maxSavedOffsets
	for i := range r.Groups {
		g := &r.Groups[i]
		if rule := t.in.Policy.For(g.Name, t.name); rule != nil {
			duration = max(duration, rule.MaxDuration)
		}
		offsets, stopped := map[int32]model.Offset{}, false
		for _, f := range pairsOf(t.under(t.restored), g.Name) {
			if offset, ok := f.Position.Get(); ok {
				offsets[f.Key.Partition] = offset
			}
			stopped = stopped || f.Status == predictor.StatusStopped || f.State == model.Known(predictor.Batch)
		}
		t.out.Memory.committed[g.Name] = len(offsets) > 0
		// Offsets that move cannot expire, and would change the record at each poll.
		if stopped && !t.in.Snapshot.Groups[g.Name].HasMembers() && len(offsets) > 0 && len(offsets) <= room {
			g.Offsets = offsets
		}
		room -= len(g.Offsets)
	}
	if duration > 0 {
		r.End = r.Start.Add(duration)
	}
}
