package alertlog

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// incident is the time in which a group has some warning or page on a topic.
type incident struct {
	model.ReaderKey
	owner    string
	alert    alert // This is the most urgent one, as it was at seenAt.
	seenAt   model.Instant
	logged   kind // It is zero before the first line.
	loggedAt model.Instant
}

// alert has what a line needs of a verdict.Alert, which is several times as large.
type alert struct {
	kind
	deadline model.Instant // It is model.Forever if there is none.
	decision *verdict.Decision
}

// kind has what must change for a further line. A page has new advice when it gets another name or reason.
type kind struct {
	severity verdict.Severity
	name     verdict.AlertName
	reason   string
}

// asLogged makes all warnings one kind.
func (k kind) asLogged() kind {
	if k.severity != alertconfig.Critical {
		return kind{severity: k.severity}
	}
	return k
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

func (in *incident) isPage() bool { return in.alert.severity == alertconfig.Critical }

// isHeld reports whether a rule would still keep the alert firing.
func (in *incident) isHeld(now model.Instant) bool {
	return now.Sub(in.seenAt).Duration() <= threshold.Hold
}

func (in *incident) update(a *verdict.Alert, owner string, now model.Instant) {
	if a.Severity.Rank() >= in.alert.severity.Rank() || !in.isHeld(now) {
		in.alert = alert{kind{a.Severity, a.Name, a.Reason}, a.Deadline.Or(model.Forever), a.Decision}
		in.owner, in.seenAt = owner, now
	}
}

// event returns the reason for the next line. A page that is only held is not repeated, because its advice is outdated.
func (in *incident) event(now model.Instant) event {
	switch {
	case in.logged == kind{}:
		return began
	case in.logged != in.alert.asLogged():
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
		cmp.Compare(a.loggedAt, b.loggedAt), cmp.Compare(a.alert.deadline, b.alert.deadline),
		a.Compare(b.ReaderKey),
	)
}
