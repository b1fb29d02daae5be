package protect

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// keptFor is how long a record outlasts its extension, so that a late write is recognized.
const keptFor = model.Millis(24 * 3_600_000)

func problem(reason ProblemReason, message string) Problem {
	return Problem{Reason: reason, Message: message}
}

// report tells people about a topic once its change is decided.
type report struct{ *topic }

func (t *topic) decision() Decision {
	r := report{t}
	if len(t.record.Limits) > 0 && (t.extended || t.record.suspended() || t.in.Now.Sub(t.record.At) < keptFor) {
		t.out.Record = &t.record
	}
	r.addObstacle()
	r.addForeignChange()
	if t.extended {
		r.addExtensionProblems()
	} else {
		r.addEnd()
	}
	r.setStatus()
	r.setExtension()
	t.out.obstacle = t.obstacle
	for _, n := range t.needs {
		t.out.waiting = append(t.out.waiting, n.group)
	}
	return t.out
}

// add reports a problem to each of some groups, so that it joins their other alerts.
func (r report) add(p Problem, groups ...string) {
	if len(groups) == 0 {
		groups = []string{""}
	}
	for _, group := range groups {
		p.Topic, p.Group = r.name, group
		r.out.Problems = append(r.out.Problems, p)
	}
}

func (r report) note(sentence string) {
	r.out.Status.Note = strings.TrimSpace(r.out.Status.Note + " " + sentence)
}

func (r report) groups() (names []string) {
	for _, g := range r.record.Groups {
		names = append(names, g.Name)
	}
	return names
}

// addObstacle reports why a needed change is not made. It pages if a loss is forecast, not for a near floor alone.
func (r report) addObstacle() {
	intent := r.out.Intent
	if err := r.in.Failures[r.name]; err != nil && intent != nil {
		r.obstacle = problem(Refused, "Its config change failed: "+human.Escape(err.Error())+". Run doctor --policy.")
		if intent.Reason != AtRisk {
			r.obstacle.Critical = intent.Reason == MaxDuration || intent.Reason == LowDiskSpace
			r.add(r.obstacle, r.groups()...)
			return
		}
	}
	if r.obstacle.Reason == "" {
		return
	}
	reported := false
	for _, n := range r.needs {
		p, divisor := r.obstacle, model.Millis(1)
		if p.Reason == UnknownInput { // leave time for a broker to restart
			divisor = 2
		}
		p.Critical = n.loss <= r.in.Now.Add(n.lead/divisor)
		if p.Critical || p.Reason != Cap { // a surge brings the floor under retention.bytes near at any limit
			r.add(p, n.group)
			reported = true
		}
	}
	if !reported && len(r.needs) > 0 {
		r.note(r.obstacle.Message)
	}
}

// addForeignChange pages unless the other value gives the group time. It waits for the commit, since an instance with
// an old copy of the record would take the active one's change for a foreign one.
func (r report) addForeignChange() {
	if !r.record.Yielded || !r.in.State.Records[r.name].Yielded {
		return
	}
	var changed []string
	for _, l := range r.record.Limits {
		if !l.ours(l.Next) {
			changed = append(changed, string(l.Key)+" to "+l.Key.Format(l.Next.Value))
		}
	}
	p := problem(ForeignChange, "Someone else has changed "+cmp.Or(strings.Join(changed, " and "), "its retention")+
		", so protect leaves it alone until the group has recovered. If Strimzi or Terraform manages the topic, raise the retention there.")
	for _, g := range r.record.Groups {
		if g.Suspended {
			p.Critical = slices.ContainsFunc(r.needs, func(n need) bool { return n.group == g.Name && n.loss != model.Forever })
			r.add(p, g.Name)
		}
	}
}

func (r report) addExtensionProblems() {
	record := &r.record
	warning := max(5*r.in.Interval, min(model.MillisOf(threshold.PageHorizon), record.End.Sub(record.Start)/4))
	near := r.in.Now >= record.End.Add(-warning)
	if near && !r.out.Safety.Safe() {
		p := problem(Ending, "At "+verdict.Timestamp(record.End)+" protect restores the original retention, although "+r.out.Safety.Why()+
			". For more time, raise max_duration and restart protect.")
		p.Critical = true
		r.add(p, r.groups()...)
	}
	if r.actual == nil && !slices.ContainsFunc(r.out.Problems, func(p Problem) bool { return p.Reason == UnknownInput }) {
		p := problem(UnknownInput, "Its config cannot be read: "+r.unreadable.Error()+".")
		p.Critical = r.in.Now >= record.End
		r.add(p, r.groups()...)
	}
	if r.shortOf != "" {
		r.out.Problems = slices.DeleteFunc(r.out.Problems, func(p Problem) bool { return p.Reason == DiskSpace })
		r.add(Problem{Reason: DiskSpace, Critical: true, Message: "The extension stays although " + r.shortOf +
			" has less than half of min_free, because ending it would free little. Add or free disk space."}, r.groups()...)
	}
	r.addMissingOffsets()
}

// addMissingOffsets pages for the groups whose verdicts cannot, because the predictor does not know their offsets.
func (r report) addMissingOffsets() {
	hasVerdict := func(f predictor.Forecast) bool {
		return f.Position.IsKnown() || f.ExpiredUnread.IsKnown() && f.SeenReading
	}
	for _, g := range r.record.Groups {
		if !r.forecastable() || unread(&r.in.Poll, g.Name) || slices.ContainsFunc(pairsOf(r.under(r.restored), g.Name), hasVerdict) {
			continue
		}
		offsets := map[model.PartitionKey]model.Offset{}
		saved, _ := r.in.saved.of(g.Name, r.name)
		for partition, c := range saved.Offsets {
			offsets[model.PartitionKey{Topic: r.name, Partition: partition}] = c.Offset
		}
		steps := verdict.ResetSteps(g.Name, offsets)
		if len(steps) == 0 {
			steps = verdict.Steps{{Command: "kafka-consumer-groups.sh --reset-offsets"}}
		}
		text := verdict.Text{
			What:    "Its committed offsets have expired or were deleted. If it is retired, run protect release --force.",
			Advice:  "Otherwise restore them before it starts:",
			Command: steps.Commands(), Notes: steps.Notes(),
		}
		r.add(Problem{Reason: OffsetsExpired, Critical: true, Message: text.Message(), Command: text.Command, Notes: text.Notes}, g.Name)
	}
}

// addEnd pages for a while after a restore that was not safe.
func (r report) addEnd() {
	record := &r.record
	if record.endedUnsafely(r.in.Now) {
		why := map[Reason]string{MaxDuration: "at max_duration", LowDiskSpace: "for lack of disk space", Released: "by force"}[record.Reason]
		p := problem(Ended, "The original retention was restored "+why+", although "+record.Unsafe+
			". To keep the records that are left, raise the retention yourself.")
		p.Critical = true
		r.add(p, r.groups()...)
	}
	if record.suspended() && !record.Yielded {
		r.note("It is not raised again until its groups have recovered.")
	}
}

func (r report) setStatus() {
	s := &r.out.Status
	s.Topic, s.Extended = r.name, r.extended
	if !r.extended {
		return
	}
	s.Groups, s.Start, s.End = r.groups(), r.record.Start, r.record.End
	for _, l := range r.record.Limits {
		value := l.Next
		if r.actual != nil {
			value = r.actual[l.Key].Setting
		}
		if l.ours(value) {
			s.Limits = append(s.Limits, LimitStatus{l.Key, l.Original, value.Value})
		}
	}
}

// setExtension gives the verdicts the original retention, also while the snapshot still shows a value of ours.
func (r report) setExtension() {
	if !r.extended && (r.actual == nil || topicconfig.LimitsOf(r.settings) == r.present || len(r.record.Limits) == 0) || r.settings.Policy == 0 {
		return
	}
	e := verdict.Extension{Original: r.under(r.restored), Groups: map[string]verdict.Protection{}}
	reported := map[string]model.Instant{}
	for _, pairs := range byGroup(e.Original) {
		group := pairs[0].Key.Group
		rule := r.in.Policy.For(group, r.name)
		if until, known := r.protectedUntil(group).Get(); known && r.extended {
			reported[group] = until
			e.Groups[group] = verdict.Protection{Until: model.Known(until), Quiet: rule != nil && !rule.Page}
		}
	}
	r.out.Extension, r.out.Memory.until = e, reported
}

// protectedUntil returns the end, or the earlier loss under the limits that a group can count on.
func (r report) protectedUntil(group string) model.Maybe[model.Instant] {
	limits, g := r.present, r.record.group(group)
	stopped := r.in.Unattended || r.record.Yielded || r.obstacle.Reason != "" || g != nil && g.Suspended
	if rule := r.in.Policy.For(group, r.name); rule != nil && !stopped {
		limits = capped(r.present, rule)
	}
	last, hasLast := r.in.Memory[r.name].until[group]
	until, under := r.record.End, r.under(limits)
	for _, f := range pairsOf(under, group) {
		if !verdict.Reads(&f) || f.State == model.Known(predictor.Lost) {
			continue
		}
		loss, known := lossTime(under, &f).Get()
		if !known && !hasLast { // as while its rate is unknown
			loss, known = f.Stopped.Get()
		}
		if !known {
			return model.MaybeOf(min(last, r.record.End), hasLast)
		}
		until = min(until, loss)
	}
	// An estimate moves at every poll, and a message must not.
	switch left := max(0, until.Sub(r.in.Now)); {
	case until == r.record.End:
	case hasLast && last <= until && until.Sub(last) <= max(left/5, r.in.Interval):
		until = last
	default:
		until = until.Add(-left / 20)
	}
	return model.Known(until)
}
