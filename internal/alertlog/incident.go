package alertlog

import (
	"cmp"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
)

// incident is the time in which a group has some warning or page on a topic.
type incident struct {
	subject
	owner    string
	alert    verdict.Alert // This is the most urgent one, as it was at seenAt.
	seenAt   model.Instant
	logged   kind // It is zero before the first line.
	loggedAt model.Instant
}

// kind has what must change for a further line. A page has new advice when it gets another name or reason.
type kind struct {
	severity verdict.Severity
	name     verdict.AlertName
	reason   string
}

func kindOf(a *verdict.Alert) kind {
	if a.Severity != alertconfig.Critical {
		return kind{severity: a.Severity}
	}
	return kind{a.Severity, a.Name, a.Reason}
}

// event is why a line is logged.
type event string

const (
	none     event = ""
	began    event = "began"
	changed  event = "changed"
	repeated event = "repeated"
	ended    event = "ended"
)

func (in *incident) isPage() bool { return in.alert.Severity == alertconfig.Critical }

// isHeld reports whether a rule would still keep the alert firing.
func (in *incident) isHeld(now model.Instant) bool {
	return now.Sub(in.seenAt).Duration() <= threshold.Hold
}

func (in *incident) update(a *verdict.Alert, owner string, now model.Instant) {
	if a.Severity.Rank() >= in.alert.Severity.Rank() || !in.isHeld(now) {
		in.alert, in.owner, in.seenAt = *a, owner, now
	}
}

// event returns the reason for the next line. A page that is only held is not repeated, because its advice is outdated.
func (in *incident) event(now model.Instant) event {
	switch {
	case in.logged == kind{}:
		return began
	case in.logged != kindOf(&in.alert):
		return changed
	case !in.isHeld(now):
		return ended
	case in.isPage() && in.seenAt == now && now.Sub(in.loggedAt).Duration() >= repeatEvery:
		return repeated
	}
	return none
}

// compare puts first the incident that has been without a line for longest, and then the earliest deadline.
func compare(a, b *incident) int {
	return cmp.Or(
		cmp.Compare(a.loggedAt, b.loggedAt), cmp.Compare(a.alert.Deadline.Or(model.Forever), b.alert.Deadline.Or(model.Forever)),
		cmp.Compare(a.group, b.group), cmp.Compare(a.topic, b.topic),
	)
}
