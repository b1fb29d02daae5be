package protect

import (
	"slices"
	"strings"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/unread"
)

// A group counts as recovered once its lag takes up less than recoveredBelowShare of the topic's original retention.
const recoveredBelowShare = 0.25

// pairsOf returns one group's forecasts from a report that is sorted by group.
func pairsOf(r *forecast.TopicReport, group string) []forecast.Pair {
	from, _ := slices.BinarySearchFunc(r.Pairs, group, func(f forecast.Pair, name string) int {
		return strings.Compare(f.Key.Group, name)
	})
	to := from
	for to < len(r.Pairs) && r.Pairs[to].Key.Group == group {
		to++
	}
	return r.Pairs[from:to]
}

// assessGroups finds the groups that need a higher retention, and updates the groups in the topic's Record. If the
// retention is raised already, it also updates when that raise ends, and judges whether going back to the original
// retention would be safe.
func (t *topic) assessGroups() {
	t.out.Observations = t.in.Observations[t.name]
	if !t.hasCurrentForecast() {
		t.objections = lowering.Unseen(lowering.Protect, "the topic has no current forecast")
		return
	}
	afterRestore := t.reportUnder(t.restoredLimits)
	record := &t.record
	for i := range record.Groups {
		t.updateSuspension(&record.Groups[i])
	}
	t.findNeeds()
	record.Groups = slices.DeleteFunc(record.Groups, t.canLeaveRecord)
	record.ChangedByOthers = record.ChangedByOthers && record.hasSuspendedGroup()
	if !t.extended {
		record.Wait = nil
		return
	}
	q := lowering.Question{Asker: lowering.Protect, Topic: t.name, Present: t.presentLimits, Lower: t.restoredLimits, Forecasts: afterRestore}
	q.Found.Add(objection.WouldAlert, t.in.WouldAlert(new(verdict.Judge), t.name, afterRestore)...)
	t.objections = lowering.Judge(&t.in.Poll, q)
	if record.Wait != nil && !t.endWaitOnNewNeed() {
		t.updateEnd(record)
		// A wait causes no raise. What is left are the needs that only report a missing input.
		t.needs = slices.DeleteFunc(t.needs, func(n need) bool { return !n.reportOnly })
		return
	}
	t.updateGroups(record)
	foundSoFar := len(q.Found)
	for _, g := range record.Groups {
		switch {
		case !slices.ContainsFunc(pairsOf(afterRestore, g.Name), hasOffset):
			q.Found.Add(objection.RequiredAbsent, g.Name)
			t.addNeed(g.Name, t.assessWholeLog)
		case len(g.SkippedTo) > 0:
			q.Found.Add(objection.Skipped, g.Name)
			t.addNeed(g.Name, t.assessWholeLog)
		}
	}
	if len(q.Found) > foundSoFar { // The record's groups follow from the first answer.
		t.objections = lowering.Judge(&t.in.Poll, q)
	}
}

// findNeeds adds to t.needs the groups whose forecasts call for more than t.presentLimits.
func (t *topic) findNeeds() {
	for firstIndex, pairs := range t.reportUnder(t.restoredLimits).Groups() {
		t.addNeed(pairs[0].Key.Group, func(blank need) []need { return t.assessPartitions(blank, firstIndex, pairs) })
	}
}

// updateSuspension lifts a group's suspension once it has caught up, and grants one more extension if its last kept nothing.
func (t *topic) updateSuspension(g *Group) {
	switch {
	case !g.Suspended:
		return
	case !t.staysSuspended(*g):
		g.Suspended, g.ByAge, g.OnceMore = false, false, false
	case g.ByAge && !t.extended && t.restoreDeletedNothing(g.Name):
		g.ByAge, g.OnceMore = false, true
	}
}

// restoreDeletedNothing reports whether a group still has all its unread records two retention checks after the last restore.
func (t *topic) restoreDeletedNothing(group string) bool {
	restoredAt := t.record.At
	pairs := pairsOf(t.reportUnder(t.presentLimits), group)
	return len(pairs) > 0 && !slices.ContainsFunc(pairs, func(f forecast.Pair) bool {
		isTooEarly := t.in.Now.Sub(restoredAt) <= 2*f.Log.CheckInterval.Or(0)
		hasLost := verdict.IsBelowLogStart(&f) || f.Losses.Last.Or(0) >= restoredAt
		return isTooEarly || hasLost || unread.Reads(&f) && !t.in.Fresh(&f)
	})
}

// staysSuspended reports whether a suspended group, for which the retention is not raised until it has caught up,
// remains so. It does if it is still behind or its offsets cannot be read. Its lag is measured against the limits from
// before the extension, even if someone else has changed them since.
func (t *topic) staysSuspended(g Group) bool {
	if offsetsUnreadable(&t.in.Poll, g.Name) {
		return true
	}
	original := t.presentLimits
	for _, limit := range t.record.Limits {
		original = original.With(limit.Key, limit.Original.Value)
	}
	return !t.groupRecovered(pairsOf(t.reportUnder(original), g.Name))
}

// canLeaveRecord reports whether a group can be removed from the topic's entry in the state topic. While the retention
// is raised, a group leaves if it is exempt from reading the topic or its offsets were deleted. Afterwards, a group
// stays while it is suspended, that is, must catch up before the next raise. It also stays while a restore that may
// have lost records is being alerted on, because that alert names the entry's groups.
func (t *topic) canLeaveRecord(g Group) bool {
	if !t.extended {
		return !g.Suspended && !t.record.endedUnsafely(t.in.Now)
	}
	if t.isExempt(g.Name) {
		return true
	}
	// The predictor keeps expired offsets, so offsets that vanish from one poll to the next were deleted.
	_, wasSaved := savedOffsets(t.in.State.Offsets).of(g.Name, t.name)
	_, staysSaved := t.in.saved.of(g.Name, t.name)
	savedOffsetsDropped := wasSaved && !staysSaved
	hadOffsets := t.in.Observations[t.name].hadOffsets[g.Name] || savedOffsetsDropped
	return hadOffsets && t.in.hasNoOffsets(g.Name, t.name)
}

// isExempt reports whether a group need not read the topic: the overrides file says "required: false", or the group has
// no members and has the default name of a Kafka tool.
func (t *topic) isExempt(group string) bool {
	return t.in.Readers.Of(t.in.Snapshot, group, t.name).Exempt()
}

// hasOffset reports whether a forecast rests on a committed offset, or on an offset that has expired.
func hasOffset(f forecast.Pair) bool { return f.Position.IsCommitted() || f.Position.HasExpired() }

// groupRecovered reports whether a group has caught up enough to do without the raised retention. pairs are its
// forecasts, one for each partition, under the topic's original retention. For a group that is required to read the
// topic, they cover every partition with unread records, even where the group has no committed offset.
func (t *topic) groupRecovered(pairs []forecast.Pair) bool {
	for i := range pairs {
		f := &pairs[i]
		// A partition counts only if the group is expected to read it.
		if !unread.Reads(f) {
			continue
		}
		// An expired offset with no record after it is not behind. Used is the share of the retention that the lag
		// takes up.
		expiredAtLogEnd := f.ExpiredUnread() == model.Known[model.Offset](0)
		isBehind := !expiredAtLogEnd && f.Backlog.Used.Or(1) >= recoveredBelowShare // An unknown share counts as behind.
		if isBehind || !t.in.Fresh(f) {
			return false
		}
	}
	return true
}

// updateGroups adds to a Record the groups that depend on the raised retention and match a rule. For each group of the
// Record, it notes which offsets the group may have skipped and whether it has offsets. It also updates record.End.
func (t *topic) updateGroups(record *Record) {
	skips := t.skipsByGroup()
	for _, name := range t.dependentGroups(skips) {
		if record.group(name) == nil && t.in.Policy.RuleFor(name, t.name) != nil {
			byAge := slices.ContainsFunc(t.needs, func(n need) bool { return n.group == name && n.byAge })
			record.Groups = append(record.Groups, Group{Name: name, ByAge: byAge})
		}
	}
	slices.SortFunc(record.Groups, func(a, b Group) int { return strings.Compare(a.Name, b.Name) })
	observations := &t.out.Observations
	observations.hadOffsets = map[string]bool{}
	for i := range record.Groups {
		g := &record.Groups[i]
		pairs := pairsOf(t.reportUnder(t.restoredLimits), g.Name)
		g.updateSkipped(skips[g.Name], pairs)
		observations.hadOffsets[g.Name] = slices.ContainsFunc(pairs, hasOffset)
	}
	t.updateEnd(record)
}

// updateEnd moves record.End to record.Start plus the longest max_duration of the groups' rules, but never to an earlier time.
func (t *topic) updateEnd(record *Record) {
	for _, group := range record.raisedFor() {
		if rule := t.in.Policy.RuleFor(group, t.name); rule != nil {
			record.End = max(record.End, record.Start.Add(rule.MaxDuration))
		}
	}
}

// dependentGroups returns the groups that depend on a raised retention: they would lose records under the original
// retention, need a raise, or may have skipped records that are still in the log. A name may occur more than once.
func (t *topic) dependentGroups(skips map[string][]*losses.Record) []string {
	names := t.objections.Of(objection.Loses).Groups()
	for _, n := range t.needs {
		names = append(names, n.group)
	}
	for group, losses := range skips {
		if slices.ContainsFunc(losses, holdsExtension) && !t.isExempt(group) {
			names = append(names, group)
		}
	}
	return names
}
