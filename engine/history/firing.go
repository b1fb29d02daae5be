package history

import (
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Firing is the most urgent alert that the Prometheus rules have for a group on the topics of one owner, as it was at SeenAt.
// It lasts for as long as they have some warning or page, and that time is an incident.
type Firing struct {
	Group, Owner string

	Topic    string
	Severity verdict.Severity
	Alert    verdict.AlertName
	Reason   string
	Deadline model.Instant // Deadline is model.Forever if there is none.
	// Decision is nil for an alert from the state file that no poll has confirmed.
	Decision *verdict.Decision
	// Topics counts the topics with an alert of that severity.
	Topics int
	SeenAt model.Instant

	// before is the severity in the previous poll, or empty if the incident has just begun.
	before verdict.Severity
}

// IsPage reports whether the incident is critical.
func (f *Firing) IsPage() bool { return f.Severity == alertconfig.Critical }

// IsHeld reports whether a rule would still keep the alert firing.
func (f *Firing) IsHeld(now model.Instant) bool {
	return now.Sub(f.SeenAt).Duration() <= threshold.Hold
}

// hasChanged reports whether the last poll has begun the incident or changed its severity.
func (f *Firing) hasChanged() bool { return f.Severity != f.before }

// fires reports whether an alert fires, given the incident of the previous poll.
func (f *Firing) fires(a *verdict.Alert, now model.Instant) bool {
	isFiring := f.IsHeld(now) && f.Severity == a.Severity && f.Alert == a.Name
	return a.Severity != alertconfig.Info && (isFiring || verdict.HasWaited(a, now))
}

// nextFiring returns the incidents after a poll, and those that it has ended. All lists are sorted by group.
func nextFiring(last []Firing, verdicts []verdict.Verdict, now model.Instant) (open, ended []Firing) {
	open = slices.Grow(open, len(last))
	var leads []lead
	for {
		for len(verdicts) > 0 && len(verdicts[0].Alerts) == 0 {
			verdicts = verdicts[1:]
		}
		var group string
		switch {
		case len(verdicts) > 0 && (len(last) == 0 || verdicts[0].Group < last[0].Group):
			group = verdicts[0].Group
		case len(last) > 0:
			group = last[0].Group
		default:
			return open, ended
		}
		leads = leads[:0]
		for ; len(last) > 0 && last[0].Group == group; last = last[1:] {
			leads = append(leads, lead{before: last[0]})
		}
		for ; len(verdicts) > 0 && verdicts[0].Group == group; verdicts = verdicts[1:] {
			leads = withVerdict(leads, &verdicts[0], now)
		}
		for i := range leads {
			next := leads[i].next(now)
			if next.Severity == "" {
				continue // Its alerts still wait.
			}
			if next.IsHeld(now) {
				open = append(open, next)
			} else {
				ended = append(ended, next)
			}
		}
	}
}

// lead finds the most urgent alert that fires for one group and owner.
type lead struct {
	before Firing // It is that of the previous poll, and has no severity if there was none.
	alert  *verdict.Alert
	topic  string
	// These count the topics that have such an alert, whether or not it has waited.
	pages, warnings int
}

// withVerdict adds a verdict to the lead of its owner.
func withVerdict(leads []lead, v *verdict.Verdict, now model.Instant) []lead {
	if len(v.Alerts) == 0 {
		return leads
	}
	i := 0
	for i < len(leads) && leads[i].before.Owner != v.Owner {
		i++
	}
	if i == len(leads) {
		leads = append(leads, lead{before: Firing{Group: v.Group, Owner: v.Owner}})
	}
	l := &leads[i]
	if hasSeverity(v, alertconfig.Critical) {
		l.pages++
	}
	if hasSeverity(v, alertconfig.Warning) {
		l.warnings++
	}
	for j := range v.Alerts {
		a := &v.Alerts[j]
		if !l.before.fires(a, now) {
			continue
		}
		if l.alert == nil || verdict.CompareUrgency(a, l.alert) < 0 {
			l.alert, l.topic = a, v.Topic
		}
		break // The verdict's most urgent alert that fires stands for its others.
	}
	return leads
}

func hasSeverity(v *verdict.Verdict, severity verdict.Severity) bool {
	for i := range v.Alerts {
		if v.Alerts[i].Severity == severity {
			return true
		}
	}
	return false
}

// next returns the incident after the poll. A page stays for as long as it is held, even beside a warning.
func (l *lead) next(now model.Instant) Firing {
	f, a := l.before, l.alert
	f.before = f.Severity
	if a == nil || f.IsHeld(now) && a.Severity.Rank() < f.Severity.Rank() {
		return f
	}
	f.Topic, f.Severity, f.Alert, f.Reason = l.topic, a.Severity, a.Name, a.Reason
	f.Deadline, f.Decision, f.SeenAt = a.Deadline.Or(model.Forever), a.Decision, now
	f.Topics = l.warnings
	if f.IsPage() {
		f.Topics = l.pages
	}
	return f
}

// entry returns the entry for an incident that has changed. verdicts are those of its group.
func (f *Firing) entry(verdicts []verdict.Verdict, now model.Instant) Entry {
	e := Entry{Kind: Warned, At: now, Topics: oneTopic(f.Topic), Alert: f.Alert, Cause: f.Decision.Cause, Owner: f.Owner}
	switch {
	case f.IsPage():
		e.Kind = Paged
	case f.before == alertconfig.Critical:
		e.Kind = PageEnded
	}
	for i := range verdicts {
		if v := &verdicts[i]; v.Topic != f.Topic && v.Owner == f.Owner && hasSeverity(v, f.Severity) {
			e.Topics = e.Topics.with(oneTopic(v.Topic))
		}
	}
	return e
}

func firingOf(all []Firing, group string) []Firing {
	return ofGroup(all, group, func(f *Firing) string { return f.Group })
}

func verdictsOf(all []verdict.Verdict, group string) []verdict.Verdict {
	return ofGroup(all, group, func(v *verdict.Verdict) string { return v.Group })
}

// ofGroup returns the items of one group from a list that is sorted by group.
func ofGroup[T any](all []T, group string, groupOf func(*T) string) []T {
	from := sort.Search(len(all), func(i int) bool { return groupOf(&all[i]) >= group })
	to := sort.Search(len(all), func(i int) bool { return groupOf(&all[i]) > group })
	return all[from:to]
}
