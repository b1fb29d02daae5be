package protect

// This file says what holds up a restore. Once the groups of an extension have recovered, the restore may still wait for another
// group's unread records. For the policy's groups, that wait is as if the original retention were back.

import (
	"slices"
	"strings"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/wording"
)

// namesShown is the most groups or objections that one message lists.
const namesShown = 3

// updateRisk words the objections in the record of an extended topic.
func (t *topic) updateRisk() {
	blocking := t.objections.Blocking()
	if len(blocking) == 0 && t.in.OtherIsActive {
		return // That instance may remember a group or a skip that a new process, such as protect release, cannot see.
	}
	var clauses, cures []string
	for _, text := range wording.Objections(blocking, namesShown) {
		clauses = append(clauses, text.Clause)
		if len(clauses) <= namesShown && text.Cure != "" && !slices.Contains(cures, text.Cure) {
			cures = append(cures, text.Cure)
		}
	}
	t.record.Risk = Risk{
		Why: human.Escape(human.List(clauses, namesShown)), Cure: strings.Join(cures, " "),
		OnlyWarns: len(blocking) > 0 && !slices.ContainsFunc(blocking, t.pages),
	}
}

// pages reports whether a forced restore pages for an objection.
func (t *topic) pages(o objection.Objection) bool {
	alarm := lowering.AlarmOf(o.Kind)
	isCovered := t.in.Policy.RuleFor(o.Group, t.name) != nil || t.record.group(o.Group) != nil
	return alarm == lowering.Pages || alarm == lowering.PagesIfCovered && isCovered
}

// beginWait is for a topic whose groups have stayed recovered for release_after. If the restore is held up, they leave the
// record, unless one of them still depends on the raise, as after a skip.
func (t *topic) beginWait() {
	dependsOnRaise := func(o objection.Objection) bool { return t.record.group(o.Group) != nil && t.pages(o) }
	if t.record.Risk.Why != "" && !slices.ContainsFunc(t.objections.Blocking(), dependsOnRaise) {
		t.record.Wait, t.record.Groups = &Wait{Recovered: t.record.raisedFor()}, nil
	}
}

// endWaitOnNewNeed begins a new max_duration for the groups that would now get a first raise, had the original retention been
// restored. It reports whether there are any.
func (t *topic) endWaitOnNewNeed() bool {
	restored := *t
	restored.extended, restored.presentLimits = false, t.restoredLimits
	restored.needs, restored.beyondCaps = nil, map[string]string{}
	restored.findNeeds()
	record := &t.record
	for _, n := range restored.needs {
		if !n.reportOnly {
			record.Groups = append(record.Groups, Group{Name: n.group, ByAge: n.byAge})
		}
	}
	if t.endIsNear() { // A first raise can be put off, as in a new process, but a restore at max_duration cannot.
		for _, group := range t.objections.Of(objection.Loses).Groups() {
			if t.in.Policy.RuleFor(group, t.name) != nil && record.group(group) == nil {
				record.Groups = append(record.Groups, Group{Name: group})
			}
		}
	}
	if len(record.Groups) > 0 {
		record.Wait, record.Start = nil, t.in.Now
	}
	return record.Wait == nil
}
