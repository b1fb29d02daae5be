package historytext

import (
	"time"

	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/wording"
)

// notableSpread is the least time between the first and the last topic of an entry that its text mentions.
const notableSpread = model.Millis(2 * 60_000)

// Time returns a time in the form that a history shows.
func Time(t model.Instant) string {
	return time.UnixMilli(int64(t)).UTC().Format(time.DateTime) + " UTC"
}

// Of returns what an entry says, without its time.
func Of(e *history.Entry) Text {
	topics := topicsText(e.Topics)
	switch e.Kind {
	case history.Stopped, history.Stalled:
		return join(" ", stopText(e), spreadText(e))
	case history.ReadAgain:
		return join(" ", format("It began to read %s again.", topics), spreadText(e))
	case history.Warned:
		return format("It got a warning%s: %s.", ownerText(e), alertText(e))
	case history.Paged:
		return format("It paged%s: %s.", ownerText(e), alertText(e))
	case history.PageEnded:
		return format("Its page%s ended, and a warning remained: %s.", ownerText(e), alertText(e))
	case history.AlertsEnded:
		if e.GroupIsGone {
			return format("Its alerts%s ended. The group had been deleted or had expired, or the exporter no longer watched it.", ownerText(e))
		}
		if e.StillStopped {
			return format("Its alerts%s ended, although it was still stopped or stalled.", ownerText(e))
		}
		return format("Its alerts%s ended.", ownerText(e))
	case history.FirstLoss, history.LastLoss:
		return lossText(e)
	case history.Skipped:
		return format("Its offsets jumped over about %s of %s, which it may have skipped.", records(e.Count), topics)
	case history.Raised, history.RaisedAgain, history.Restored:
		return join(" ", retentionText(e), spreadText(e))
	case history.RaiseUndone:
		const cure = "Make the raise where the topic is defined, as in Terraform or Strimzi."
		return join(" ", format("The raise of %s was undone while it was still needed.", topics), spreadText(e), words(cure))
	case history.OffsetsExpired:
		return format("Its offsets on %s expired.", topics)
	case history.OffsetsSet:
		return format("Its expired offsets on %s were set again.", topics)
	case history.MovedPastLoss:
		return format("Its offsets on %s were moved past the deleted records.", topics)
	case history.MovedBack:
		return format("Its offsets on %s were moved back.", topics)
	case history.MovedForward:
		return format("Its offsets on %s moved forward, although no poll saw a member.", topics)
	case history.Began:
		return words("The exporter started without a saved history, so what happened before is missing, or is dated at this start.")
	case history.Gap:
		const effect = ". What happened in between is missing, or is dated at the start or the end of that gap."
		return words("The exporter has no poll for " + human.Duration(e.Until.Sub(e.At)) + ", until " + Time(e.Until) + effect)
	case history.Omitted:
		if e.Count == 1 {
			return words("1 entry is left out.")
		}
		return words(human.Int(e.Count) + " entries are left out, up to " + Time(e.Until) + ".")
	}
	return name(string(e.Kind)) // A newer exporter has saved it.
}

func records(count int64) Text { return words(human.Count(count, "record")) }

// topicsText returns, for example, "orders" or "50 topics (a, b, c and 47 more)".
func topicsText(topics history.Topics) Text {
	var names []Text
	for _, topic := range topics.Names {
		names = append(names, name(topic))
	}
	list := join(", ", names...)
	if topics.Count <= 1 {
		return list
	}
	if more := topics.Count - len(names); more > 0 {
		list = format("%s and %s more", list, words(human.Int(more)))
	}
	return format("%s (%s)", words(human.Count(topics.Count, "topic")), list)
}

func spreadText(e *history.Entry) Text {
	if e.Until.Sub(e.At) < notableSpread {
		return nil
	}
	return words("The last of these topics followed at " + Time(e.Until) + ".")
}

func stopText(e *history.Entry) Text {
	topics := topicsText(e.Topics)
	switch {
	case e.Kind == history.Stopped && e.OrEarlier:
		return format("It had stopped reading %s by then.", topics)
	case e.Kind == history.Stopped:
		return format("It stopped reading %s.", topics)
	case e.OrEarlier:
		return format("It had stalled on %s by then.", topics)
	}
	return format("It stalled on %s.", topics)
}

func ownerText(e *history.Entry) Text {
	if e.Owner == "" {
		return nil
	}
	return format(" for the owner %s", name(e.Owner))
}

func alertText(e *history.Entry) Text {
	text := words(string(e.Alert))
	if cause := wording.Cause(e.Cause); cause != "" {
		text = format("%s (%s)", text, words(cause))
	}
	if e.Topics.Count > 1 {
		return format("%s, with alerts on %s", text, topicsText(e.Topics))
	}
	return join(" on ", text, topicsText(e.Topics))
}

func lossText(e *history.Entry) Text {
	topics := topicsText(e.Topics)
	switch {
	case e.Kind == history.LastLoss:
		return format("%s. That made %s since the first loss.", join(", on ", words("It last lost records"), topics), records(e.Count))
	case e.Count == 0:
		return words("It first lost records.")
	}
	return format("It first lost records: %s on %s.", words(human.Int(e.Count)), topics)
}

func retentionText(e *history.Entry) Text {
	verb := "raised"
	switch e.Kind {
	case history.RaisedAgain:
		verb = "raised further"
	case history.Restored:
		verb = "set back"
	}
	if e.ByProtect {
		verb += " by protect"
	}
	var changes []Text
	for _, c := range e.Limits {
		changes = append(changes, words(string(c.Key)+" went from "+c.Key.Format(c.From)+" to "+c.Key.Format(c.To)))
	}
	text := format("The retention of %s was %s", topicsText(e.Topics), words(verb))
	if len(e.Topics.Names) > 1 {
		return format("%s. On %s, %s.", text, name(e.Topics.Names[0]), join(" and ", changes...))
	}
	return format("%s: %s.", text, join(" and ", changes...))
}
