package protect

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
	"kafka-retention-exporter/verdict/wording"
)

// recordKeptFor is how long a topic's Record stays in the state topic after its raised retention has ended. In that
// time, protect still recognizes a raise of its own that the brokers apply late.
const recordKeptFor = model.Millis(24 * 3_600_000)

func problem(reason ProblemReason, message string) Problem {
	return Problem{Reason: reason, Message: message}
}

// report adds the status and the problems to a topic's decision, after any change to the topic has been decided.
type report struct{ *topic }

// decision completes the topic's decision with its problems, its status and the Record that the state topic should
// keep, if any, and returns it.
func (t *topic) decision() Decision {
	hasRecord := len(t.record.Limits) > 0
	changedRecently := t.in.Now.Sub(t.record.At) < recordKeptFor
	stillNeeded := t.extended || t.record.hasSuspendedGroup() || changedRecently
	if hasRecord && stillNeeded {
		t.out.Record = &t.record
	}
	r := report{t}
	r.addObstacle()
	r.addLossesBeyondCaps()
	r.addForeignChange()
	if t.extended {
		r.addExtensionProblems()
	} else {
		r.addEndedExtension()
	}
	r.setStatus()
	r.setExtension()
	t.out.obstacle = t.obstacle
	t.out.Observations.refused = errors.As(t.in.Failures[t.name], new(RefusedError))
	t.out.Observations.beyondCaps = t.beyondCaps
	for _, n := range t.needs {
		t.out.groupsInNeed = append(t.out.groupsInNeed, n.group)
	}
	return t.out
}

// addProblem reports a problem once for each of the groups, so that each alert carries a group's name like that group's
// other alerts. Without groups, it reports the problem once for the topic.
func (r report) addProblem(p Problem, groups ...string) {
	if len(groups) == 0 {
		groups = []string{""}
	}
	for _, group := range groups {
		p.Topic, p.Group = r.name, group
		r.out.Problems = append(r.out.Problems, p)
	}
}

// addNote appends a sentence to the note in the topic's status. A note raises no alert.
func (r report) addNote(sentence string) {
	r.out.Status.Note = strings.TrimSpace(r.out.Status.Note + " " + sentence)
}

// addObstacle reports why a needed change of the retention is not made. A failed restore is critical if max_duration or
// low disk space demanded it. A missing raise is critical only if a loss is estimated within the lead time, not if a
// loss is merely possible by then.
func (r report) addObstacle() {
	intent := r.out.Intent
	if err := r.in.Failures[r.name]; err != nil && intent != nil {
		r.obstacle = problem(Refused, "Its config change failed: "+human.Escape(err.Error())+". Run doctor --policy.")
		if isRestore := intent.Reason != AtRisk; isRestore {
			r.obstacle.Critical = intent.Reason == MaxDuration || intent.Reason == LowDiskSpace
			r.addProblem(r.obstacle, r.record.groupNames()...)
			return
		}
	}
	if r.obstacle.Reason == "" {
		return
	}
	reported := false
	for _, n := range r.needs {
		p := r.obstacle
		pageWithin := n.lead
		if p.Reason == UnknownInput {
			pageWithin /= 2 // A broker restart may hide the input, so the alert becomes critical later.
		}
		p.Critical = n.estimatedLoss <= r.in.Now.Add(pageWithin)
		if p.Reason == Cap && !p.Critical {
			continue // No loss is expected soon, and no cap can rule out one from a traffic surge, so a note is enough.
		}
		r.addProblem(p, n.group)
		reported = true
	}
	if !reported && len(r.needs) > 0 {
		r.addNote(r.obstacle.Message)
	}
}

// addLossesBeyondCaps reports a critical problem for each group that will soon lose records by a limit that cannot rise.
func (r report) addLossesBeyondCaps() {
	for _, group := range slices.Sorted(maps.Keys(r.beyondCaps)) {
		// A group can have only one problem for each reason.
		r.out.Problems = slices.DeleteFunc(r.out.Problems, func(p Problem) bool { return p.Reason == Cap && p.Group == group })
		r.addProblem(Problem{Reason: Cap, Critical: true, Message: r.beyondCaps[group]}, group)
	}
}

// addForeignChange reports that someone else has changed a limit that protect had raised, once for each group that is
// suspended (gets no raise until it has caught up). The problem is critical if the group needs a raise and a loss is
// forecast. It is reported only once the state topic (r.in.State) has recorded the change too, because an instance with
// an old copy of the record would mistake the active instance's change for someone else's.
func (r report) addForeignChange() {
	if !r.record.ChangedByOthers || !r.in.State.Records[r.name].ChangedByOthers {
		return
	}
	var changed []string
	for _, limit := range r.record.Limits {
		if !limit.isOurs(limit.Next) {
			changed = append(changed, string(limit.Key)+" to "+limit.Key.Format(limit.Next.Value))
		}
	}
	p := problem(ForeignChange, "Someone else has changed "+cmp.Or(strings.Join(changed, " and "), "its retention")+
		", so protect leaves it alone until the group has recovered. If Strimzi or Terraform manages the topic, raise the retention there.")
	for _, g := range r.record.Groups {
		if g.Suspended {
			p.Critical = slices.ContainsFunc(r.needs, func(n need) bool { return n.group == g.Name && n.estimatedLoss != model.Forever })
			r.addProblem(p, g.Name)
		}
	}
}

// addExtensionProblems reports the problems of a running extension: its end is near and would lose records, the topic's
// config cannot be read, a file system is low on space, or a group's offsets are missing.
func (r report) addExtensionProblems() {
	record := &r.record
	if r.endIsNear() && record.Risk.Why != "" {
		p := problem(Ending, "At "+wording.Timestamp(record.End)+" protect restores the original retention, although "+
			record.Risk.Why+". For more time, raise max_duration and restart protect.")
		p.Critical = !record.Risk.OnlyWarns
		r.addProblem(p, r.record.groupNames()...)
	}
	unknownReported := slices.ContainsFunc(r.out.Problems, func(p Problem) bool { return p.Reason == UnknownInput })
	if r.actualConfig == nil && !unknownReported {
		p := problem(UnknownInput, "Its config cannot be read: "+r.configErr.Error()+".")
		p.Critical = r.in.Now >= record.End
		r.addProblem(p, r.record.groupNames()...)
	}
	if r.lowFileSystem != "" {
		// A group can have only one problem for each reason, so this problem replaces any other about disk space.
		r.out.Problems = slices.DeleteFunc(r.out.Problems, func(p Problem) bool { return p.Reason == DiskSpace })
		p := problem(DiskSpace, "There is less than min_free on "+r.lowFileSystem+
			". Below half of min_free, protect may end the extension, even if that loses records. Add or free disk space.")
		p.Critical = true
		r.addProblem(p, r.record.groupNames()...)
	}
	r.addMissingOffsets()
}

// endIsNear reports whether it is time to announce the restore at max_duration.
func (t *topic) endIsNear() bool {
	quarterOfExtension := t.record.End.Sub(t.record.Start) / 4
	warningTime := max(5*t.in.Interval, min(model.MillisOf(threshold.PageHorizon), quarterOfExtension))
	return t.in.Now >= t.record.End.Add(-warningTime)
}

// addMissingOffsets reports a critical problem for each group of the topic's Record whose offsets the predictor does
// not know. Such a group has no forecast, so no other alert would fire for it. The problem has the commands that
// reset the group to its saved offsets.
func (r report) addMissingOffsets() {
	if !r.hasCurrentForecast() {
		return
	}
	hasVerdict := func(f forecast.Pair) bool {
		expiredInUse := f.Position.HasExpired() && !f.Position.LooksUnused
		return f.Position.IsCommitted() || expiredInUse
	}
	for _, g := range r.record.Groups {
		if offsetsUnreadable(&r.in.Poll, g.Name) {
			continue
		}
		if slices.ContainsFunc(pairsOf(r.reportUnder(r.restoredLimits), g.Name), hasVerdict) {
			continue
		}
		offsets := map[model.PartitionKey]model.Offset{}
		saved, _ := r.in.saved.of(g.Name, r.name)
		for partition, offset := range saved.Offsets {
			offsets[model.PartitionKey{Topic: r.name, Partition: partition}] = offset.Offset
		}
		p := Problem{
			Reason: OffsetsExpired, Critical: true, Restore: wording.RestoreOf(g.Name, offsets),
			Message: "Its committed offsets have expired or were deleted. If it is retired, run protect release --force. " +
				"Otherwise restore them before it starts.",
		}
		r.addProblem(p, g.Name)
	}
}

// addEndedExtension reports on a topic whose retention is not raised. It adds a problem for a while after a
// restore that may have lost records, and a note while the groups must catch up before the next raise.
func (r report) addEndedExtension() {
	record := &r.record
	if record.endedUnsafely(r.in.Now) {
		causes := map[Reason]string{MaxDuration: "at max_duration", LowDiskSpace: "for lack of disk space", Released: "by force"}
		p := problem(Ended, "The original retention was restored "+causes[record.Reason]+", although "+record.Unsafe+
			". To keep the records that are left, raise the retention yourself.")
		p.Critical = !record.Risk.OnlyWarns
		r.addProblem(p, r.record.groupNames()...)
	}
	mayGetAnother := slices.ContainsFunc(record.Groups, func(g Group) bool { return g.OnceMore })
	if record.hasSuspendedGroup() && !record.ChangedByOthers && !mayGetAnother {
		r.addNote("It is not raised again until its groups have recovered.")
	}
}

// setStatus fills in the topic's status. If the config cannot be read, the raised values are taken from the record.
func (r report) setStatus() {
	status := &r.out.Status
	status.Topic = r.name
	status.Extended = r.extended
	if !r.extended {
		return
	}
	status.Groups = r.record.raisedFor()
	status.Start, status.End = r.record.Start, r.record.End
	for _, limit := range r.record.Limits {
		setting := limit.Next
		if r.actualConfig != nil {
			setting = r.actualConfig[limit.Key].Setting
		}
		if limit.isOurs(setting) {
			status.Limits = append(status.Limits, LimitStatus{Key: limit.Key, Original: limit.Original, Value: setting.Value})
		}
	}
}

// setExtension fills in r.out.Extension, from which the alerts learn the topic's forecasts under its original
// retention, and the time until which each group is protected. Just after a restore, the poll's snapshot may still show
// the raised value, so those forecasts are supplied until the snapshot has caught up.
func (r report) setExtension() {
	if !settingsKnown(r.settings) {
		return
	}
	hasRecord := len(r.record.Limits) > 0
	snapshotLags := hasRecord && r.actualConfig != nil && topicconfig.LimitsOf(r.settings) != r.presentLimits
	if !r.extended && !snapshotLags {
		return
	}
	extension := plan.Extension{Original: r.reportUnder(r.restoredLimits), Groups: map[string]plan.Protection{}}
	reportedUntil := map[string]model.Instant{}
	for _, pairs := range extension.Original.Groups() {
		group := pairs[0].Key.Group
		rule := r.in.Policy.RuleFor(group, r.name)
		if until, known := r.protectedUntil(group).Get(); known && r.extended && until > r.in.Now {
			reportedUntil[group] = until
			extension.Groups[group] = plan.Protection{Until: model.Known(until), Quiet: rule != nil && !rule.Page}
		}
	}
	r.out.Extension = extension
	r.out.Observations.reportedUntil = reportedUntil
}

// smallDelay is a minute. A protection that ends so much later than it was reported is rarely worth a new message.
const smallDelay = model.Millis(60_000)

// protectedUntil returns when a group's protection ends: at the end of the extension, or earlier if the group loses
// records even under the highest limits that protect would set for it. If a loss time is unknown, it repeats the last
// reported time, and without such a time the result is unknown.
func (r report) protectedUntil(group string) model.Maybe[model.Instant] {
	last, hasLast := r.in.Observations[r.name].reportedUntil[group]
	forecasts := r.reportUnder(r.dependableLimits(group))
	until := r.record.End
	for _, f := range pairsOf(forecasts, group) {
		seemsRetired := unread.SeemsRetired(&f)
		if !unread.Reads(&f) && !seemsRetired {
			continue
		}
		loss, known := f.NextLoss(forecasts.Partitions[f.Key.PartitionKey], forecasts.At).At.Get()
		if f.State == model.Known(forecast.Lost) { // The next deletion on this partition takes more of its records.
			until = min(until, model.MaybeOf(loss, known).Or(model.Forever))
			continue
		}
		// The forecast of a batch job counts on its next run, which may not come. A new group's rate is unknown so far.
		isBatchJob := f.State == model.Known(forecast.Batch)
		if isBatchJob || seemsRetired || !known && !hasLast {
			loss, known = f.LossIfStopped(forecasts.At).At.Get()
		}
		if !known && !hasLast { // A new instance has no estimate yet for a position that it has just loaded.
			loss, known = f.IfStopped.Floor.Get()
		}
		if !known {
			return model.MaybeOf(min(last, r.record.End), hasLast)
		}
		until = min(until, loss)
	}
	if until == r.record.End {
		return model.Known(until)
	}
	// The estimate moves at every poll, but the alert that quotes it should not. So the last reported time stays
	// while it is at most tolerance too early. A new time is reported a little early, so that it can stay when the
	// estimate moves earlier. The margin is smaller for an estimate that has not done so.
	timeLeft := max(0, until.Sub(r.in.Now))
	tolerance := max(timeLeft/10, min(timeLeft/5, smallDelay), r.in.Interval)
	switch {
	case !hasLast || last > until:
		return model.Known(until.Add(-timeLeft / 20))
	case until.Sub(last) > tolerance:
		return model.Known(until.Add(-timeLeft / 50))
	}
	return model.Known(last)
}

// dependableLimits returns the highest retention limits that a group can count on: the caps of its rule, or the present
// limits if protect will not raise them further for the group. Unattended means that no instance can write.
func (r report) dependableLimits(group string) topicconfig.Limits {
	topicBlocked := r.in.Unattended || r.record.ChangedByOthers || r.obstacle.Reason != ""
	rule := r.in.Policy.RuleFor(group, r.name)
	pairs := pairsOf(r.reportUnder(r.presentLimits), group)
	seemsRetired := slices.ContainsFunc(pairs, func(f forecast.Pair) bool { return unread.SeemsRetired(&f) })
	if topicBlocked || rule == nil || seemsRetired || r.record.isSuspended(group) {
		return r.presentLimits
	}
	return highestAllowed(r.presentLimits, rule)
}
