// Package historytext words the history of a group, for the status page, the API and the log.
package historytext

import (
	"time"

	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/sentence"
	"kafka-retention-exporter/verdict/wording"
)

// notableSpread is the least time between the first and the last topic of an entry that its text mentions.
const notableSpread = model.Millis(2 * 60_000)

// Time returns a time in the form that a history shows.
func Time(t model.Instant) string {
	return time.UnixMilli(int64(t)).UTC().Format(time.DateTime) + " UTC"
}

// Of returns what an entry says, without its time.
func Of(e *history.Entry) sentence.Text { return textOf(e, e.Until.Sub(e.At) >= notableSpread) }

// Text is Of for the entry with some index. It also gives a short span if the next entry lies within that.
func (r Report) Text(i int) sentence.Text {
	if e := &r.Entries[i]; i+1 < len(r.Entries) && r.Entries[i+1].At < e.Until {
		return textOf(e, true)
	}
	return Of(&r.Entries[i])
}

func textOf(e *history.Entry, showsSpread bool) sentence.Text {
	topics := TopicsText(e.Topics)
	var spread sentence.Text
	if showsSpread {
		spread = sentence.Words("The last of these topics followed at " + Time(e.Until) + ".")
	}
	switch e.Kind {
	case history.Stopped, history.Stalled:
		return sentence.Join(" ", stopText(e), spread)
	case history.ReadAgain:
		return sentence.Join(" ", sentence.Format("It began to read %s again.", topics), spread)
	case history.Warned:
		return sentence.Format("It got a warning%s: %s.", ownerText(e), alertText(e))
	case history.Paged:
		return sentence.Format("It paged%s: %s.", ownerText(e), alertText(e))
	case history.PageEnded:
		return sentence.Format("Its page%s ended, and a warning remained: %s.", ownerText(e), alertText(e))
	case history.AlertsEnded:
		if e.GroupIsGone {
			return sentence.Format("Its alerts%s ended. The group had been deleted or had expired, or the exporter no longer watched it.", ownerText(e))
		}
		if e.StillStopped {
			return sentence.Format("Its alerts%s ended, although it was still stopped or stalled.", ownerText(e))
		}
		return sentence.Format("Its alerts%s ended.", ownerText(e))
	case history.FirstLoss, history.LastLoss:
		return lossText(e)
	case history.Skipped:
		return sentence.Format("Its offsets jumped over %s of %s, which it may have skipped.", records(e.Count, upToOr(e.IsBound, "about ")), topics)
	case history.Raised, history.RaisedAgain, history.Restored, history.Lowered, history.LoweringUndone:
		return sentence.Join(" ", retentionText(e), spread)
	case history.RaiseUndone:
		const cure = "Make the raise where the topic is defined, as in Terraform or Strimzi."
		return sentence.Join(" ", sentence.Format("The raise of %s was undone while it was still needed.", topics), spread, sentence.Words(cure))
	case history.OffsetsExpired:
		return sentence.Format("Its offsets on %s expired.", topics)
	case history.OffsetsSet:
		return sentence.Format("Its expired offsets on %s were set again.", topics)
	case history.MovedPastLoss:
		return sentence.Format("Its offsets on %s were moved past the deleted records.", topics)
	case history.MovedBack:
		return sentence.Format("Its offsets on %s were moved back.", topics)
	case history.MovedForward:
		return sentence.Format("Its offsets on %s moved forward, although no poll saw a member.", topics)
	case history.Began:
		return sentence.Words("The exporter started without a saved history, so what happened before is missing, or is dated at this start.")
	case history.Gap:
		const effect = ". What happened in between is missing, or is dated at the start or the end of that gap."
		return sentence.Words("The exporter has no poll for " + human.Duration(e.Until.Sub(e.At)) + ", until " + Time(e.Until) + effect)
	case history.Omitted:
		if e.Count == 1 {
			return sentence.Words("1 entry is left out.")
		}
		return sentence.Words(human.Int(e.Count) + " entries are left out, up to " + Time(e.Until) + ".")
	}
	return sentence.Name(string(e.Kind)) // A newer exporter has saved it.
}

func records(count int64, prefix string) sentence.Text {
	return sentence.Words(prefix + human.Count(count, "record"))
}

// upToOr returns the words before a count.
func upToOr(isBound bool, otherwise string) string {
	if isBound {
		return "up to "
	}
	return otherwise
}

// TopicsText returns, for example, "orders" or "50 topics (a, b, c and 47 more)".
func TopicsText(topics history.Topics) sentence.Text {
	var names []sentence.Text
	for _, topic := range topics.Names {
		names = append(names, sentence.Name(topic))
	}
	list := sentence.Join(", ", names...)
	if topics.Count <= 1 {
		return list
	}
	if more := topics.Count - len(names); more > 0 {
		list = sentence.Format("%s and %s more", list, sentence.Words(human.Int(more)))
	}
	return sentence.Format("%s (%s)", sentence.Words(human.Count(topics.Count, "topic")), list)
}

func stopText(e *history.Entry) sentence.Text {
	topics := TopicsText(e.Topics)
	switch {
	case e.Kind == history.Stopped && e.OrEarlier:
		return sentence.Format("It had stopped reading %s by then.", topics)
	case e.Kind == history.Stopped:
		return sentence.Format("It stopped reading %s.", topics)
	case e.OrEarlier:
		return sentence.Format("It had stalled on %s by then.", topics)
	}
	return sentence.Format("It stalled on %s.", topics)
}

func ownerText(e *history.Entry) sentence.Text {
	if e.Owner == "" {
		return nil
	}
	return sentence.Format(" for the owner %s", sentence.Name(e.Owner))
}

func alertText(e *history.Entry) sentence.Text {
	text := sentence.Words(string(e.Alert))
	if cause := wording.Cause(e.Cause); cause != "" {
		text = sentence.Format("%s (%s)", text, sentence.Words(cause))
	}
	if e.Topics.Count > 1 {
		return sentence.Format("%s, with alerts on %s", text, TopicsText(e.Topics))
	}
	return sentence.Join(" on ", text, TopicsText(e.Topics))
}

func lossText(e *history.Entry) sentence.Text {
	topics := TopicsText(e.Topics)
	switch {
	case e.Kind == history.LastLoss:
		return sentence.Format("%s. That made %s since the first loss.", sentence.Join(", on ", sentence.Words("It last lost records"), topics), records(e.Count, upToOr(e.IsBound, "")))
	case e.Count == 0:
		return sentence.Words("It first lost records.")
	}
	return sentence.Format("It first lost records: %s on %s.", sentence.Words(upToOr(e.IsBound, "")+human.Int(e.Count)), topics)
}

func retentionText(e *history.Entry) sentence.Text {
	verb := "raised"
	switch e.Kind {
	case history.RaisedAgain:
		verb = "raised further"
	case history.Restored:
		verb = "set back"
	case history.Lowered:
		verb = "lowered"
	case history.LoweringUndone:
		verb = "raised, which undid the lowering"
	}
	if e.ByProtect {
		verb += " by protect"
	}
	var changes []sentence.Text
	for _, c := range e.Limits {
		changes = append(changes, sentence.Words(string(c.Key)+" went from "+c.Key.Format(c.From)+" to "+c.Key.Format(c.To)))
	}
	text := sentence.Format("The retention of %s was %s", TopicsText(e.Topics), sentence.Words(verb))
	if len(e.Topics.Names) > 1 {
		return sentence.Format("%s. On %s, %s.", text, sentence.Name(e.Topics.Names[0]), sentence.Join(" and ", changes...))
	}
	return sentence.Format("%s: %s.", text, sentence.Join(" and ", changes...))
}
