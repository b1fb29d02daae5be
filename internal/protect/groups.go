package protect

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/protect/policy"
	"kafka-retention-exporter/internal/rollback"
	"kafka-retention-exporter/internal/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// recoveredUsed is the used ratio of the original retention below which a group has recovered.
const recoveredUsed = 0.25

// maxSavedOffsets keeps a record far below the default max.message.bytes.
const maxSavedOffsets = 10_000

// need is a named group with a floor within its lead time.
type need struct {
	group string
	rule  *policy.Rule
	// pairs are those that have used half of the original retention, as indexes of the reports.
	pairs []int
	lead  model.Millis
	floor model.Instant
	// noFloor is set if floor is only an estimate.
	noFloor bool
	// loss is the estimate, or the floor if there is none.
	loss model.Instant
}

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
		if n := t.needOf(from, pairs); n.floor <= t.in.Now.Add(n.lead) {
			t.needs = append(t.needs, n)
		}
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
		}
	}
}

// needOf takes a group's pairs under the original retention. The floor is model.Forever if it needs nothing.
func (t *topic) needOf(from int, pairs []predictor.Forecast) need {
	n := need{group: pairs[0].Key.Group, floor: model.Forever, loss: model.Forever}
	if n.rule = t.in.Policy.For(n.group, t.name); n.rule == nil || !t.in.Policy.Names(t.name) {
		return n
	}
	present := t.under(t.present)
	for i := range pairs {
		f, now := &pairs[i], &present.Pairs[from+i]
		expired := f.ExpiredUnread.Or(0) > 0 && t.extended && t.record.group(n.group) != nil
		if !rollback.Reads(f) || !t.in.Fresh(f) || f.Used.Or(0) < threshold.WarnUsed && !expired {
			continue
		}
		floor, known := rollback.Floor(present, now).Get()
		if !known && now.State == model.Known(predictor.Lost) {
			continue // the next deletion is unknown for a few polls after a start
		}
		if !known {
			floor, n.noFloor = now.Stopped.Or(model.Forever), true
		}
		n.pairs, n.floor, n.lead = append(n.pairs, from+i), min(n.floor, floor), max(n.lead, t.in.Lead(now, n.rule.Lead))
		n.loss = min(n.loss, lossTime(present, now).Or(floor))
	}
	return n
}

// lossTime returns the estimate of when a pair next loses records.
func lossTime(r *predictor.Report, f *predictor.Forecast) model.Maybe[model.Instant] {
	if a := f.Assess(r.At); !a.Deleted && !f.ExpiredUnread.IsKnown() {
		return a.Deadline
	}
	return rollback.Floor(r, f)
}

// staysSuspended reports whether a suspended group has yet to recover, by the retention that it had at first.
func (t *topic) staysSuspended(g Group) bool {
	original := maps.Clone(t.present)
	for _, l := range t.record.Limits {
		original[l.Key] = l.Original.Value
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
	return slices.Contains(t.in.Report.UnreadableGroups(), group) ||
		slices.ContainsFunc(t.in.Snapshot.Problems, func(p model.Problem) bool { return p.Stage == model.StageGroups && p.Group == "" })
}

func hasOffset(f predictor.Forecast) bool { return f.Position.IsKnown() || f.ExpiredUnread.IsKnown() }

// recovered takes a group's pairs under the original retention.
func (t *topic) recovered(pairs []predictor.Forecast) bool {
	return !slices.ContainsFunc(pairs, func(f predictor.Forecast) bool {
		return rollback.Reads(&f) && (!t.in.Fresh(&f) || f.Used.Or(1) >= recoveredUsed && f.ExpiredUnread != model.Known[model.Offset](0))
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
		offsets := map[int32]model.Offset{}
		for _, f := range pairsOf(t.under(t.restored), g.Name) {
			if offset, ok := f.Position.Get(); ok {
				offsets[f.Key.Partition] = offset
			}
		}
		t.out.Memory.committed[g.Name] = len(offsets) > 0
		if len(offsets) > 0 && len(offsets) <= room {
			g.Offsets = offsets
		}
		room -= len(g.Offsets)
	}
	if duration > 0 {
		r.End = r.Start.Add(duration)
	}
}
