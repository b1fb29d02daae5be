package wording

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
)

// MaxMessage is the length limit of a message in bytes. Some Prometheus services reject label values over 1,024.
const MaxMessage = 1000

// Message returns the message of an alert: its headline, its text, and its commands last. If that is longer than MaxMessage,
// the steps stay and sentences go, in the order of their importance. The group's page has them all.
func Message(d *verdict.Decision, login shell.Login) string {
	m := draftOf(d, &inMessage)
	prose := make([]sentence, 0, 32) // The constant capacity keeps the slice on the stack.
	for _, part := range [][]sentence{{{essential, headline(d)}, m.prohibition}, m.why, m.what, {{answer, pagingText(d.Paging)}}, m.advice} {
		prose = append(prose, part...)
	}
	ending := func(least importance) string { return m.steps(least).MessageSuffix(login) }
	if message, fits := fit(prose, ending); fits {
		return message
	}
	message, _ := fit(prose, func(importance) string { return " " + StepsAreOnPage })
	return message
}

// fit leaves out the least important sentences until they and an ending fit into a message. The ending is slow to write,
// and must be the same for the importances from background to cost.
func fit(prose []sentence, ending func(least importance) string) (message string, fits bool) {
	end := ending(background)
	for least := background; least <= essential && !fits; least++ {
		if least > cost {
			end = ending(least)
		}
		message = join(prose, least) + end
		fits = len(message) <= MaxMessage
	}
	return message, fits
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
