package random

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict/topicconfig"
)

// restoreWait lets billing catch up, and the default of release_after pass.
const restoreWait = 30 * sim.Minute

// protection is the rule of protect for orders, and what people do while the restore waits.
type protection struct {
	// keptByCap is for how long the cap keeps a record.
	keptByCap, maxDuration model.Millis
	// With stopsAgain, billing has a second outage. With isIgnored, nobody follows the note of protect status.
	stopsAgain, isIgnored bool
}

// drawProtectedOutage makes billing hang for longer than the lower limit keeps its records. The script ends with its cure.
func (s *loweringScript) drawProtectedOutage() {
	s.end = s.drawHangOfBilling() + s.moment(s.kept*11/10, s.kept*16/10)
	s.add(s.end, "read billing 100")
}

// drawPolicy covers billing, and perhaps the suspect, by name or by a pattern.
func (s *loweringScript) drawPolicy() {
	p := &s.protection
	p.keptByCap, p.maxDuration = s.moment(3*s.kept, 6*s.kept), s.moment(3*s.kept, 4*s.kept)
	p.isIgnored = s.suspect != "" && s.oneIn(3)
	groups := s.oneOf("billing", "'bill.*'", "'.*'", "'.*'")
	if s.suspect != "" && s.oneIn(8) {
		groups = "[billing, " + s.suspect + "]"
	}
	// While a covered suspect is in use and behind, protect does not merely wait, and the first max_duration holds for all groups.
	isUncovered := groups == "billing" || groups == "'bill.*'"
	hasLeftTopic := groups == "'.*'" && s.past == deadListener && s.overrides[s.suspect] == nil
	p.stopsAgain = s.suspect != "" && (isUncovered || hasLeftTopic) && !s.oneIn(3)
	limitCap := "max_" + strings.ReplaceAll(s.limit, ".", "_") + ": " + s.limitThatKeeps(p.keptByCap)
	s.describe("policy [{topic: orders, group: %s, %s, max_duration: %s, page: %t}]", groups, limitCap, judges.Clock(p.maxDuration), !s.oneIn(4))
}

// extension is what the cluster has shown of protect's changes to orders.
type extension struct {
	isOpen bool
	// raisedAt is the time of the first raise of the latest extension, or 0.
	raisedAt model.Millis
	// highest is the highest value that the limit has had.
	highest int64
	// wasForced is set once a restore has come after max_duration, and endWasReported if an alert has said so. The twin keeps more
	// from then on, so no later restore is judged.
	wasForced, endWasReported bool
}

func (e *extension) notePoll(result *engine.Result) {
	isAboutEnd := func(p protect.Problem) bool { return p.Reason == protect.Ending || p.Reason == protect.Ended }
	if result.Protection != nil && slices.ContainsFunc(result.Protection.Problems, isAboutEnd) {
		e.endWasReported = true
	}
}

// noteChangeByProtect gives the twin each raise, and tells the judge of each restore.
func (r *loweringRun) noteChangeByProtect(t *sim.Topic) {
	e, config, now := &r.extension, t.Config(), r.story.Elapsed()
	if config.Foreign {
		return
	}
	if value := config.Overrides[topicconfig.Key(r.limit)]; config.Extended() && value > e.highest {
		e.highest = value
		r.twin.add(now, "topic orders %s=%d", r.limit, value)
	}
	switch {
	case config.Extended() && !e.isOpen:
		e.isOpen, e.raisedAt = true, now
	case !config.Extended() && e.wasForced:
		e.isOpen = false
	case !config.Extended() && e.isOpen:
		e.isOpen, e.wasForced = false, now >= e.raisedAt+r.protection.maxDuration
		r.noteLowering()
	}
}

// waitForRestore returns once the extension has ended, or that much time has passed.
func (r *loweringRun) waitForRestore(atMost model.Millis) {
	for until := r.story.Elapsed() + atMost; r.extension.isOpen && r.story.Elapsed() < until; {
		r.wait(min(sim.Minute, until-r.story.Elapsed()))
	}
}

// awaitRestore returns the note of protect status if the restore does not come.
func (r *loweringRun) awaitRestore() (refusal string, _ error) {
	if r.extension.raisedAt == 0 {
		return "", errNoRaise
	}
	r.waitForRestore(restoreWait)
	if isFirstLook := r.refusals == 0; isFirstLook && r.protection.stopsAgain {
		if err := r.stopBillingAgain(); err != nil {
			return "", err
		}
	}
	if !r.extension.isOpen || r.extension.wasForced {
		return "", nil
	}
	note := r.noteOnOrders()
	r.story.Out.Addf("protect status: %s", note)
	if note == "" {
		return "", errors.New("protect status does not say why the restore waits")
	}
	namesOnlyForce := strings.Contains(note, "--force") && len(r.sensibleOffersIn(note)) == 0
	if namesOnlyForce {
		r.kinds = append(r.kinds, "only --force ends the wait")
	}
	if r.protection.isIgnored || namesOnlyForce {
		return "", r.awaitForcedEnd()
	}
	return note, nil
}

// offersInNote takes a note of protect status, which has all its objections first, and then all their remedies. If it is about
// several groups, the operator tries each remedy on each of them once, but starts only the suspect.
func (r *loweringRun) offersInNote(note string) (offers []offer) {
	for _, group := range r.groups {
		offers = append(offers, offersIn(note, []string{group})...)
	}
	isAboutSeveral := slices.ContainsFunc(offers, func(o offer) bool { return o.group != offers[0].group })
	return slices.DeleteFunc(offers, func(o offer) bool {
		startsRunningGroup := o.remedy.name == "start" && o.group != r.suspect
		return isAboutSeveral && (startsRunningGroup || slices.Contains(r.followed, o))
	})
}

func (r *loweringRun) noteOnOrders() string {
	topics := r.story.Exporter.Engine.Last().Protection.Topics
	if i := slices.IndexFunc(topics, func(t protect.TopicStatus) bool { return t.Topic == "orders" }); i >= 0 {
		return topics[i].Note
	}
	return ""
}

// awaitForcedEnd allows for a second max_duration, which a new need of the suspect may begin.
func (r *loweringRun) awaitForcedEnd() error {
	r.kinds = append(r.kinds, "nobody acts while protect waits")
	r.waitForRestore(2 * r.protection.maxDuration)
	if r.extension.isOpen {
		return fmt.Errorf("the extension from %s outlives max_duration twice", judges.Clock(r.extension.raisedAt))
	}
	return nil
}

// stopBillingAgain gives billing a second outage, which begins during the wait and ends just before its protection would.
func (r *loweringRun) stopBillingAgain() error {
	p := r.protection
	left := r.extension.raisedAt + p.maxDuration - r.story.Elapsed()
	r.waitForRestore(r.moment(0, max(0, left)))
	if !r.extension.isOpen {
		return nil
	}
	r.kinds = append(r.kinds, "billing stops again while protect waits")
	r.inCluster("%s", r.oneOf("stop billing", "read billing 0"))
	r.inCluster(produceRecords)
	outage := wholeTicks(0.95 * float64(min(p.keptByCap, p.maxDuration)))
	r.wait(outage)
	if gone := judges.RecordsGone(r.story.Consumer("billing", "orders")); gone > 0 {
		return fmt.Errorf("billing has lost %d records within %s, before its cap and its new max_duration", gone, judges.Clock(outage))
	}
	r.letCatchUp("billing")
	r.waitForRestore(restoreWait)
	return nil
}
