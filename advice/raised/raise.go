package raised

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
	"kafka-retention-exporter/verdict/wording"
)

// Raise describes a topic whose retention someone raised while a group was at risk of losing records.
type Raise struct {
	Topic string
	// Safe is set if the old retention can be restored without a loss. It is false while that is unknown.
	Safe bool
	// Settling is set while a rollback looks safe, but has not done so for long enough. Unknown is set while it is unknown
	// whether a rollback would lose records. At most one of Safe, Settling and Unknown is set.
	Settling, Unknown bool
	// Message describes the raise in whole sentences, and changes only when the facts do. It ends with a colon if there
	// is a Command.
	Message string
	// Command is a shell command that restores the old retention. Strimzi makes the same change through the topic's
	// KafkaTopic resource. Both are empty unless Safe is set.
	Command, Strimzi string

	// Caution names the unread records that Safe does not cover, and says if the command rollback refuses the topic. It may be empty.
	Caution string

	change string // change is the first sentence of Message, which says what was raised.

	// These fields are those of a [Restore].
	limits       [numLimits]Limit
	refusal      string
	changedLater bool
	readers      *[]Reader
}

const commandRefuses = "The command rollback refuses this topic."

// Notice returns the text of the raise's alert, which ends with a colon if there is a Command. rollbackCommand is the
// dry run of the command rollback.
func (r Raise) Notice(rollbackCommand string) string {
	if !r.Safe {
		return r.Message
	}
	text := strings.TrimSuffix(r.Message, ":") + "."
	if r.refusal != "" {
		return text + " " + commandRefuses + " If you accept that risk, run:"
	}
	return text + " Run this and do what it says:\n" + rollbackCommand + "\nOr use Kafka's tool, which checks nothing:"
}

// Outdated returns the notice of a raised retention as it is shown when the last poll failed or is too old. It offers
// no rollback command, and says that the cluster cannot be read.
func (r Raise) Outdated() Raise { return r.withUnknownSafety("the cluster cannot be read") }

// withUnknownSafety returns a copy of r that offers no rollback, and whose message says why it is unknown whether
// restoring the old retention would lose records.
func (r Raise) withUnknownSafety(why string) Raise {
	r = r.withoutRollback("Whether a rollback would lose records is unknown: " + why + ".")
	r.Unknown = true
	return r
}

// withoutRollback returns a copy of r with Safe unset and no rollback command. Its message says which retention limits
// were raised, followed by sentence.
func (r Raise) withoutRollback(sentence string) Raise {
	return Raise{
		Topic: r.Topic, Message: strings.TrimSpace(r.change + " " + sentence),
		change: r.change, limits: r.limits, refusal: sentence, changedLater: r.changedLater,
	}
}

// Before a rollback is reported as safe, it must have looked safe for a settling time. That time is a tenth of the old
// retention.ms, but at most longestSettle and at least minSettlePolls poll intervals.
const (
	settleDivisor  = 10
	minSettlePolls = 5
	longestSettle  = 15 * minute
)

// judge decides whether the raised topic can be rolled back, and returns the message for the operator. A rollback is safe
// once it would neither lose records nor cause an alert, and that has lasted for a settling time. judge also updates the
// record's notes on when a group was last at risk and since when a rollback has been safe.
func (r *record) judge(in *Input, brokerDefaults func() defaults) Raise {
	now := in.Report.At
	raise := Raise{Topic: r.Topic, change: r.describeChange(), limits: r.rememberedLimits(), changedLater: r.ChangedLater}
	previousSafeSince := r.SafeSince
	r.SafeSince = 0 // SafeSince is set again below if this poll also finds the rollback safe.

	topic := in.Snapshot.Topics[r.Topic]
	ranges, known := settingRangesOf(topic, in.Interval)
	if !known {
		return raise.withUnknownSafety("its config cannot be read")
	}
	plan := r.plan(topic, ranges, brokerDefaults)
	raise.limits = plan.changes
	ofAllGroups := in.forecastUnder(r.Topic, plan.limits)
	lower := in.withoutExempt(r.Topic, ofAllGroups)
	safety := in.Judge(r.Topic, lower)
	// Judge above finds only imminent losses. A rollback must not bring back an alert either, so also work out
	// the alerts that the groups would have under the old retention.
	r.oldVerdicts = r.oldJudge.EvaluateWithoutPlans(verdict.Input{
		Snapshot: in.Snapshot, Report: lower.Report(), Settings: in.Readers.Settings, Protected: in.Readers.Protected,
	})
	alerting := r.groupsWhere((*verdict.Verdict).RetentionAlerts)
	skipping := groupsWithSkips(&in.Poll, r.Topic)
	atRisk := slices.Concat(safety.Losing, alerting, skipping)
	r.noteBehind(lower, in.Readers, atRisk)
	if len(atRisk) > 0 {
		r.LastAtRisk = now
		r.AnnouncedAt = 0
	}
	habits := in.Habits.Readers(r.Topic, in.Snapshot, in.Report)
	judgement := habits.Judge(plan.limits, readers.Rollback())
	bySchedule, byOutages := splitHabits(judgement.With(readers.Loses))
	inDoubt := judgement.With(readers.MayLose)
	// A group that loses records by its schedule keeps that reason between its runs and during them.
	losing := withoutGroupsOf(safety.Losing, bySchedule)
	onlyPart := wording.PartClause(in.Snapshot.PartOf(r.Topic))
	switch {
	case len(losing) > 0:
		return raise.withoutRollback("A rollback would still lose records of " + groupNames(losing) + ".")
	case len(bySchedule) > 0:
		return raise.withoutRollback(scheduleText(bySchedule, plan.limits))
	case len(skipping) > 0:
		return raise.withoutRollback("A rollback would put at risk the records that " + groupNames(skipping) + " may have skipped.")
	case len(alerting) > 0:
		return raise.withoutRollback("After a rollback, " + groupNames(alerting) + " would still be at risk of losing records.")
	case onlyPart != "":
		raise = raise.withUnknownSafety(onlyPart)
		raise.Message += " Keep the raise if a job pauses for longer than the old retention. " +
			"Otherwise, once no group has an alert on the topic, ask the whole cluster: " + r.whatIfCommand(plan, in.Snapshot)
		return raise
	case !safety.Safe():
		return raise.withUnknownSafety(safety.WhyUnsafe())
	case len(inDoubt) > 0:
		return raise.withUnknownSafety(human.Escape(inDoubt[0].String()))
	case len(byOutages) > 0: // This invites a rollback, so every other reason comes first.
		leftOut := leavesOutText(r.omissions(&in.Poll, lower, habits))
		return raise.withoutRollback(strings.TrimSpace(outagesText(byOutages, plan.limits) + " " + leftOut))
	}

	r.SafeSince = now
	if previousSafeSince != 0 {
		r.SafeSince = min(previousSafeSince, now)
	}
	if now.Sub(r.SafeSince) < plan.settlingTime(in.Interval) {
		raise = raise.withoutRollback("A rollback would lose no records now. The command follows if that lasts.")
		raise.Settling = true
		raise.refusal = "A rollback would lose no records now, but that must first last for " + human.Words(plan.settlingTime(in.Interval)) + "."
		return raise
	}
	if r.AnnouncedAt == 0 {
		r.AnnouncedAt = now
	}
	raise = raise.withRollback(plan, r.omissions(&in.Poll, lower, habits))
	if raise.refusal == "" {
		raise.readers = new(judgedReaders(&in.Poll, r.Topic, ofAllGroups))
	}
	return raise
}

// rememberedLimits returns the limits as they were when the topic's config was last read.
func (r *record) rememberedLimits() (limits [numLimits]Limit) {
	for i, l := range r.Limits {
		limits[i] = Limit{Raised: l.Raised, Present: l.Old, Old: l.Old}
		if l.Raised {
			limits[i].Present = topicconfig.Setting{Value: l.Value, Source: model.SourceTopic}
		}
	}
	return limits
}

// whatIfCommand returns the command that judges a rollback by all groups and partitions.
func (r *record) whatIfCommand(p plan, s *model.Snapshot) string {
	words := []string{`kafka-retention-exporter whatif --kafka.brokers="$BOOTSTRAP"`}
	if s.Secured {
		words = append(words, wording.LoginOption)
	}
	words = append(words, "--topic="+human.ShellWord(r.Topic))
	for i, k := range topicconfig.Keys() {
		if r.Limits[i].Raised {
			words = append(words, fmt.Sprintf("--set=%s=%d", k, p.limits.Get(k)))
		}
	}
	return strings.Join(words, " ")
}

// groupsWithSkips returns, sorted, the groups that have skipped records of a topic and can still read them.
func groupsWithSkips(p *Poll, topic string) (groups []string) {
	for i := range p.Report.Losses {
		loss := &p.Report.Losses[i]
		if loss.Topic == topic && p.Readers.WarnsOfSkip(loss) && !p.Readers.Of(p.Snapshot, loss.Group, topic).Exempt() {
			groups = append(groups, loss.Group)
		}
	}
	return sortedSet(groups)
}

// maxBehind limits record.Behind, the list of groups that are at risk under the old retention. Without a limit,
// consumers that keep changing their group ID would make that list grow forever.
const maxBehind = 100

// noteBehind updates r.Behind, the groups that are at risk under the old retention or were so when their committed
// offsets vanished. The list lets the message name such a group even after the predictor has forgotten its offsets.
// lower holds the forecasts under the old retention, and atRisk lists the groups that are at risk in this poll.
func (r *record) noteBehind(lower *forecast.TopicReport, readers *unread.Requirements, atRisk []string) {
	// Keep only the groups whose committed offsets have vanished and that are still meant to read the topic. The groups
	// that are at risk in this poll are added after the loop.
	r.Behind = slices.DeleteFunc(r.Behind, func(group string) bool {
		hasOffset := func(f forecast.Pair) bool { return f.Key.Group == group && f.Position.IsCommitted() }
		return readers.IsExempt(group, r.Topic) || slices.ContainsFunc(lower.Pairs, hasOffset)
	})
	r.Behind = append(r.Behind, atRisk...)
	r.Behind = sortedSet(r.Behind)
	r.Behind = r.Behind[:min(len(r.Behind), maxBehind)]
}

// withRollback returns r with Safe set and with the command that restores the old retention. The message says which
// records that command deletes, and which unread records were left out in judging it safe.
func (r Raise) withRollback(plan plan, leftOut []omission) Raise {
	r.Safe, r.Caution = true, leavesOutText(leftOut)
	text := slices.Concat([]string{r.change, "The old retention is safe again."}, plan.notes)
	if r.Caution != "" {
		text = append(text, r.Caution)
	}
	text = append(text,
		"To keep the raise, do nothing: this notice ends after "+human.Duration(permanentAfterSafe)+".",
		"The rollback deletes "+advice.RecordsBeyond(plan.limits.Age, plan.limits.Size)+":")
	r.Message = strings.Join(text, " ")
	r.Command, r.Strimzi = plan.command.Shell, plan.command.Strimzi

	var refusals []string
	for _, o := range leftOut {
		if !o.isAccepted {
			refusals = append(refusals, "A rollback could delete "+o.records+".")
		}
	}
	if plan.resetsLocalRetention {
		refusals = append(refusals, "Its local.retention.* must change too, so use the command on the status page.")
	}
	if r.refusal = strings.Join(refusals, " "); r.refusal != "" {
		r.Caution = strings.TrimSpace(r.Caution + " " + commandRefuses)
	}
	return r
}

// leavesOutText returns a sentence for each omission.
func leavesOutText(leftOut []omission) string {
	var text []string
	for _, o := range leftOut {
		text = append(text, "That leaves out "+o.records+".")
	}
	return strings.Join(text, " ")
}

// groupsWhere returns the groups on the topic whose verdict under the old retention satisfies test.
func (r *record) groupsWhere(test func(*verdict.Verdict) bool) (names []string) {
	for i := range r.oldVerdicts {
		if v := &r.oldVerdicts[i]; v.Topic == r.Topic && test(v) {
			names = append(names, v.Group)
		}
	}
	return names
}

// groupNames returns "group" and one name, or "groups" and a shortened list of names, escaped for use in a message.
func groupNames(names []string) string {
	if len(names) == 1 {
		return "group " + human.Escape(names[0])
	}
	return "groups " + human.Escape(human.List(names, namesShown))
}

// describeChange returns a sentence that says which limits of the topic were raised, from what and to what.
func (r *record) describeChange() string {
	var parts []string
	for i, k := range topicconfig.Keys() {
		l := r.Limits[i]
		if !l.Raised {
			continue
		}
		old, raised := k.Format(l.Old.Value), k.Format(l.Value)
		if raised == old { // Rounding hides a small raise.
			raised = "slightly more"
		}
		if l.Old.Inherited() {
			old += " (the broker default)"
		}
		parts = append(parts, string(k)+" was raised from "+old+" to "+raised)
	}
	return "Its " + strings.Join(parts, " and its ") + " while a group was at risk."
}

// plan describes how to return a topic's raised retention to its old value.
type plan struct {
	limits  topicconfig.Limits  // limits are the topic's retention limits after the rollback.
	command topicconfig.Command // command carries out the rollback.
	notes   []string            // notes are sentences that the operator must read before the rollback.
	changes [numLimits]Limit
	// resetsLocalRetention is set if the command also changes local.retention.*.
	resetsLocalRetention bool
}

// plan works out how to return each raised limit to its old setting. An old override is set again. If the old value was
// inherited, the override is deleted instead, and the limit becomes the brokers' present default.
func (r *record) plan(topic model.Topic, ranges [numLimits]settingRange, brokerDefaults func() defaults) (p plan) {
	change := topicconfig.Change{Topic: r.Topic, ResetLocalRetention: topicconfig.LocalRetentionBlocksChange(topic)}
	for i, k := range topicconfig.Keys() {
		l := r.Limits[i]
		var after int64 // after is the limit's value after the rollback.
		switch {
		case !l.Raised:
			after = ranges[i].lowest.Value
		case l.Old.Inherited():
			var defaultKnown bool
			after, defaultKnown = brokerDefaults().lowestDefault(topic, k, l.Old.Value)
			change.Delete = append(change.Delete, string(k))
			if !defaultKnown {
				p.notes = append(p.notes, "Check that the default of "+string(k)+" is still "+k.Format(after)+": no watched topic shows it.")
			} else if k.Normalize(after) != k.Normalize(l.Old.Value) {
				p.notes = append(p.notes, "The default of "+string(k)+" is now "+k.Format(after)+".")
			}
		default:
			after = l.Old.Value
			change.Set = append(change.Set, k.Entry(after))
		}
		p.limits = p.limits.With(k, k.Normalize(after))
		p.changes[i] = Limit{Present: ranges[i].lowest, Old: ranges[i].lowest}
		if l.Raised {
			p.changes[i] = Limit{Raised: true, Present: ranges[i].highest, Old: topicconfig.Setting{Value: after, Source: l.Old.Source}}
		}
	}
	p.command, p.resetsLocalRetention = change.Command(), change.ResetLocalRetention
	return p
}

// settlingTime returns how long the rollback must look safe before it is reported as safe: a fraction of the restored
// retention.ms, within fixed bounds. interval is the time between two polls.
func (p plan) settlingTime(interval model.Millis) model.Millis {
	wait := longestSettle
	if p.limits.Age >= 0 {
		wait = min(wait, p.limits.Age/settleDivisor)
	}
	return max(wait, minSettlePolls*interval)
}
