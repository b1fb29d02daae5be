package wording

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
)

// MaxMessage is the length limit of a message in bytes. Some Prometheus services reject label values over 1,024.
const MaxMessage = 1000

// Message returns the notification of an alert: its headline, a prohibition, what is wrong, and what to do first. It is one
// paragraph, which may end with the command recover.
func Message(d *verdict.Decision, login shell.Login) string {
	var prose string
	var command shell.Line
	if saved := d.Saved; saved != nil {
		prose, command = saved.Notification, restoredCommand(saved.Recover)
	} else {
		prose, command = notification(d)
	}
	if message := sentences(headline(d), prose, command.For(login)); prose != "" && len(message) <= MaxMessage {
		return message
	}
	return sentences(headline(d), referral(d))
}

// notification returns what follows the headline of a message. That is empty if a decision has no figures.
func notification(d *verdict.Decision) (prose string, command shell.Line) {
	if d.Several != nil && d.Several.IsRestored {
		return "", command
	}
	f := factsOf(d)
	action, runsRecover := firstAction(d)
	if runsRecover {
		command = recoverCommandOf(d)
	}
	return sentences(f.scope, f.prohibition, f.why, f.what, action), command
}

// referral stands in for a notification that is too long, or that the state file lacks.
func referral(d *verdict.Decision) string {
	scope := scopeText(d)
	nameTheGroup(&scope)
	if prohibitionText(d) != "" || d.Saved != nil && d.Saved.HasProhibition() {
		return sentences(scope, verdict.WaitForStatusPage, "That page has the cause and the steps.")
	}
	return sentences(scope, "Open its status page, which has the cause and the steps.")
}

// headline returns the first sentence of a message, from which the Prometheus rules make the title of a notification. They put
// the group in place of its first word "It", and the topic in place of "this topic". Then they add the time left, as in
// "billing has stopped, and will lose records of orders in 27m". So it must end with the event of the deadline, if there is one.
func headline(d *verdict.Decision) string {
	present, event := headlineClauses(d)
	switch {
	case event == "":
		return "It " + present + "."
	case present == "":
		return "It " + event + "."
	}
	return "It " + present + ", and " + event + "."
}

// headlineClauses returns what is wrong now, and what will happen. Either may be "", and exactly one has "this topic".
func headlineClauses(d *verdict.Decision) (present, event string) {
	atDeadline := func(event string) string {
		if !d.HasDeadline {
			return ""
		}
		return event
	}
	switch {
	case d.Risk == verdict.Skipped:
		return "may have skipped records of this topic", atDeadline(retentionDeletes(&d.Threat) + " them")
	case d.Alert == verdict.RecordsLost && d.Risk == verdict.OffsetsExpire:
		return "has lost records of this topic", atDeadline("will lose its offsets")
	case d.Alert == verdict.RecordsLost, d.Risk == verdict.Losing && d.Several == nil:
		return "has lost records of this topic", atDeadline(loses(d) + " more")
	case d.Risk == verdict.OffsetsExpired:
		return "has lost its offsets on this topic", atDeadline(loses(d) + " records")
	case d.Risk == verdict.Unknown:
		return "has no forecast on this topic", ""
	}
	return wordsFor(d.Cause).state, eventOf(d)
}

// eventOf returns what will happen to a group that has lost nothing yet.
func eventOf(d *verdict.Decision) string {
	switch {
	case d.Threat.Expiry.IsUndated:
		return "may lose its offsets on this topic"
	case d.Risk == verdict.OffsetsExpire:
		return "will lose its offsets on this topic"
	case d.Risk == verdict.Late && d.Threat.WaitedOver > 0:
		return "is over " + human.Words(d.Threat.WaitedOver) + " behind on this topic"
	case d.Risk == verdict.Late:
		return "is late on this topic"
	case d.Risk == verdict.Tombstones:
		return "may miss tombstones of this topic"
	case d.Risk == verdict.Failover:
		return "would lose records of this topic in a leader change"
	case d.HasDeadline && d.Threat.ProtectedUntil.IsKnown():
		return "even with protect " + loses(d) + " records of this topic"
	case d.HasDeadline:
		return loses(d) + " records of this topic"
	case d.Risk == verdict.RetentionUsed:
		return "is far behind on this topic"
	}
	return "may lose records of this topic"
}

// willOrMay returns the auxiliary verb for what happens at the deadline.
func willOrMay(t *verdict.Threat) string {
	if t.ByAge || t.AssumesStop {
		return "may"
	}
	return "will"
}

func loses(d *verdict.Decision) string { return willOrMay(&d.Threat) + " lose" }

func retentionDeletes(t *verdict.Threat) string {
	if t.ByAge {
		return "retention may delete"
	}
	return "retention deletes"
}
