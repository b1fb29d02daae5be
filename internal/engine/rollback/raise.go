package rollback

import (
	"slices"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Raise is a topic whose retention someone raised while a group was at risk.
type Raise struct {
	Topic string
	// Safe is whether the old retention can be restored without a loss. It is false while that is unknown.
	Safe bool
	// Message is whole sentences that change only when the facts do. It ends with a colon if there is a Command.
	Message string
	// Command restores the old retention, and Strimzi does so through the KafkaTopic. Both are empty unless Safe.
	Command, Strimzi string

	change string // the first sentence
}

// Outdated returns r as it stands without a current poll.
func (r Raise) Outdated() Raise { return r.unknown("the cluster cannot be read") }

func (r Raise) unknown(why string) Raise {
	return r.unsafe("Whether a rollback would lose records is unknown: " + why + ".")
}

func (r Raise) unsafe(sentence string) Raise {
	return Raise{Topic: r.Topic, Message: strings.TrimSpace(r.change + " " + sentence), change: r.change}
}

// A rollback must look safe for a tenth of the old retention.ms, within these bounds, before that is said.
const (
	settleDivisor  = 10
	minSettlePolls = 5
	longestSettle  = 15 * minute
)

// judge describes a raised topic, and notes how long it has been safe.
func (r *record) judge(in *Input, brokerDefaults func() defaults) Raise {
	now, raise := in.Report.At, Raise{Topic: r.Topic, change: r.change()}
	safeSince := r.SafeSince
	r.SafeSince = 0
	spans, known := spansOf(in.Snapshot.Topics[r.Topic], in.Interval)
	if !known {
		return raise.unknown("its config cannot be read")
	}
	plan := r.plan(in.Snapshot.Topics[r.Topic], spans, brokerDefaults)
	lower := in.Under(r.Topic, plan.limits)
	safety := in.Judge(r.Topic, lower)
	// Judge looks only as far ahead as the lead time. A rollback must not bring the alert back either.
	r.verdicts = r.underOld.Evaluate(verdict.Input{Snapshot: in.Snapshot, Report: lower, Settings: in.Readers.Settings, Protected: in.Readers.Protected})
	alerting := r.groups((*verdict.Verdict).RetentionAlerts)
	r.noteBehind(lower, in.Readers, slices.Concat(safety.Losing, alerting))
	if len(safety.Losing)+len(alerting) > 0 {
		r.AtRisk, r.Announced = now, 0
	}
	switch {
	case len(safety.Losing) > 0:
		return raise.unsafe("A rollback would still lose records of " + groupNames(safety.Losing) + ".")
	case len(alerting) > 0:
		return raise.unsafe("After a rollback, " + groupNames(alerting) + " would still be at risk of losing records.")
	case !safety.Safe():
		return raise.unknown(safety.Why())
	}
	if r.SafeSince = now; safeSince != 0 {
		r.SafeSince = min(safeSince, now)
	}
	if now.Sub(r.SafeSince) < plan.settle(in.Interval) {
		return raise.unsafe("A rollback would lose no records now. The command follows if that lasts.")
	}
	if r.Announced == 0 {
		r.Announced = now
	}
	return r.safe(raise, plan)
}

// maxBehind bounds a record whose groups keep changing their names.
const maxBehind = 100

// noteBehind outlasts the predictor's memory of expired offsets.
func (r *record) noteBehind(lower *predictor.Report, readers *verdict.Readers, atRisk []string) {
	for _, f := range lower.All() {
		if f.Position.IsKnown() || readers.Of(nil, f.Key.Group, r.Topic).Exempt() {
			r.Behind = slices.DeleteFunc(r.Behind, func(group string) bool { return group == f.Key.Group })
		}
	}
	r.Behind = slices.Compact(slices.Sorted(slices.Values(append(r.Behind, atRisk...))))
	r.Behind = r.Behind[:min(len(r.Behind), maxBehind)]
}

func (r *record) safe(raise Raise, plan plan) Raise {
	text := append([]string{raise.change, "The old retention is safe again."}, plan.notes...)
	if unconsumed := r.groups(isUnconsumed); len(unconsumed) > 0 {
		text = append(text, "That leaves out the unread records of "+groupNames(unconsumed)+", which nobody is expected to read.")
	}
	if len(r.Behind) > 0 {
		text = append(text, "That leaves out the unread records of "+groupNames(r.Behind)+", whose offsets have expired or were deleted.")
	}
	text = append(text, "To keep the raise, do nothing: this notice ends after "+human.Duration(safeFor)+".", "The rollback deletes "+advice.RecordsBeyond(plan.limits.Age, plan.limits.Size)+":")
	raise.Safe, raise.Message = true, strings.Join(text, " ")
	raise.Command, raise.Strimzi = plan.command.Shell, plan.command.Strimzi
	return raise
}

func isUnconsumed(v *verdict.Verdict) bool {
	for i := range v.Alerts {
		if v.Alerts[i].Name == verdict.NotConsumed {
			return true
		}
	}
	return false
}

// groups returns those whose verdict under the old retention passes a test.
func (r *record) groups(test func(*verdict.Verdict) bool) (names []string) {
	for i := range r.verdicts {
		if v := &r.verdicts[i]; v.Topic == r.Topic && test(v) {
			names = append(names, v.Group)
		}
	}
	return names
}

func groupNames(names []string) string {
	if len(names) == 1 {
		return "group " + human.Escape(names[0])
	}
	return "groups " + human.Escape(human.List(names, namesShown))
}

func (r *record) change() string {
	var parts []string
	for i, k := range topicconfig.Keys() {
		l := r.Limits[i]
		if !l.Raised {
			continue
		}
		old := k.Format(l.Old.Value)
		if l.Old.Inherited() {
			old += " (the broker default)"
		}
		parts = append(parts, string(k)+" was raised from "+old+" to "+k.Format(l.Value))
	}
	return "Its " + strings.Join(parts, " and its ") + " while a group was at risk."
}

// plan is a rollback.
type plan struct {
	limits  topicconfig.Limits // afterwards
	command topicconfig.Command
	notes   []string // on the broker defaults
}

func (r *record) plan(topic model.Topic, spans [keys]span, brokerDefaults func() defaults) (p plan) {
	change := topicconfig.Change{Topic: r.Topic, UntieLocal: topicconfig.TiesLocal(topic)}
	for i, k := range topicconfig.Keys() {
		l, after := r.Limits[i], spans[i].shortest.Value
		switch {
		case !l.Raised:
		case l.Old.Inherited():
			var seen bool
			after, seen = brokerDefaults().shortest(topic, k, l.Old.Value)
			change.Delete = append(change.Delete, string(k))
			if !seen {
				p.notes = append(p.notes, "Check that the default of "+string(k)+" is still "+k.Format(after)+": no watched topic shows it.")
			} else if k.Normalize(after) != k.Normalize(l.Old.Value) {
				p.notes = append(p.notes, "The default of "+string(k)+" is now "+k.Format(after)+".")
			}
		default:
			after = l.Old.Value
			change.Set = append(change.Set, k.Entry(after))
		}
		p.limits = p.limits.With(k, k.Normalize(after))
	}
	p.command = change.Command()
	return p
}

func (p plan) settle(interval model.Millis) model.Millis {
	wait := longestSettle
	if p.limits.Age >= 0 {
		wait = min(wait, p.limits.Age/settleDivisor)
	}
	return max(wait, minSettlePolls*interval)
}
