package alertlog

import (
	"cmp"

	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// line is the alert of a group and owner, with what was last logged about it.
type line struct {
	history.Firing
	logged   kind // It is zero before the first line.
	loggedAt model.Instant
}

// kind has what must change for a further line.
type kind struct {
	severity verdict.Severity
	name     verdict.AlertName
	reason   string
}

// kind makes all warnings one kind. A page has new advice when it gets another name or reason.
func (l *line) kind() kind {
	if !l.IsPage() {
		return kind{severity: l.Severity}
	}
	return kind{l.Severity, l.Alert, l.Reason}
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

// event returns the reason for the next line. A page that is only held is not repeated, because its advice is outdated.
func (l *line) event(now model.Instant) event {
	switch {
	case l.logged == kind{}:
		return began
	case l.logged != l.kind():
		return changed
	case !l.IsHeld(now):
		return ended
	case l.IsPage() && l.SeenAt == now && now.Sub(l.loggedAt).Duration() >= repeatEvery:
		return repeated
	}
	return none
}

// compare puts first the alert that has been without a line for longest, and then the earliest deadline.
func compare(a, b *line) int {
	return cmp.Or(
		cmp.Compare(a.loggedAt, b.loggedAt), cmp.Compare(a.Deadline, b.Deadline),
		cmp.Compare(a.Group, b.Group), cmp.Compare(a.Owner, b.Owner),
	)
}
