// Package raised remembers the topics whose retention a person has raised, and follows whether each can get its old limits back.
// Package lowering decides that. It has no clock and does no I/O.
package raised

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/wording"
)

// Raise describes a topic whose retention someone raised while a group was at risk of losing records.
type Raise struct {
	Topic string
	// Objections has what speaks against the old limits. Safe is set if none of them blocks.
	Objections objection.List
	Safe       bool
	// Settling is set while a rollback looks safe, but has not done so for long enough. Unknown is set while it is unknown
	// whether a rollback would lose records. At most one of Safe, Settling and Unknown is set.
	Settling, Unknown bool
	// Message describes the raise in whole sentences, and changes only when the facts do. It ends with a colon if there
	// is a Command.
	Message string
	// Sentences is Message without any command, and ends with a full stop.
	Sentences string
	// Command is a shell command that restores the old retention. Strimzi makes the same change through the topic's
	// KafkaTopic resource. Both are empty unless Safe is set.
	Command shell.Line
	Strimzi string
	// Caution has a sentence for each objection that is only named. It may be empty.
	Caution string

	groups []string // groups are those for which it was raised. It is empty if they are unknown.
	change string   // change is the first sentence of Message, which says what was raised.
	// whatIf is the command that judges a rollback by all groups and partitions, if this exporter watches only some.
	whatIf  string
	wayBack wayBack
	// restore has the fields of a Restore that depend on neither the objections nor a later poll.
	restore Restore
}

// A notice names at most this many groups in a clause, and this many objections. A refusal of the command names more.
const (
	namesInNotice  = 3
	namesInRefusal = 20
)

// Notice returns the message of the raise's alert. It may be read hours later, so its only command is the dry run of rollback.
// from is the exporter's address.
func (r Raise) Notice(from string, login shell.Login) string {
	dryRun := wording.RollbackCommand("", from).Line().For(login) + " --topic=" + human.ShellWord(r.Topic)
	ending := " To ask again, run this:\n" + dryRun
	if r.Safe {
		ending = " To undo the raise, run this and do what it says:\n" + dryRun
	}
	notice := r.Sentences + ending
	if len(notice) > wording.MaxMessage {
		return r.change + " The status page says whether a rollback is safe." + ending
	}
	return notice
}

// IsFor reports whether the topic was raised for a group. If that is unknown, it goes by whether the group reads the topic.
func (r Raise) IsFor(group string, readsTopic bool) bool {
	return slices.Contains(r.groups, group) || len(r.groups) == 0 && readsTopic
}

// Outdated returns the raise as it is shown when the last poll failed or is too old.
func (r Raise) Outdated() Raise {
	return r.with(lowering.Unseen(lowering.Rollback, "the cluster cannot be read"))
}

// with returns the raise with its objections, and with all that follows from them.
func (r Raise) with(all objection.List) Raise {
	r.Objections, r.Safe = all, all.Allows()
	r.Settling, r.Unknown, r.Command, r.Strimzi, r.Caution = false, false, shell.Line{}, "", ""
	if !r.Safe {
		first := all.Blocking()[0]
		r.Settling, r.Unknown = first.Kind == objection.Settling, first.Effect == objection.Doubts
		r.Message = r.change + " " + r.refusal(all, namesInNotice)
		if r.Settling {
			r.Message = r.change + " A rollback would lose no records now. It becomes safe if that lasts, so keep the raise until then."
		}
		r.Sentences = r.Message
		if sentences, hasWhatIf := strings.CutSuffix(r.Message, ": "+r.whatIf); hasWhatIf {
			r.Sentences = sentences + "."
		}
		return r
	}
	cautions := cautionsOf(all)
	r.Caution = strings.Join(cautions, " ")
	text := strings.Join(slices.Concat([]string{r.change, "The old retention is safe again."}, r.wayBack.notes, cautions, []string{
		"To keep the raise, do nothing: this notice ends after " + human.Duration(keptAfterSafe) + ".",
		"The rollback deletes " + advice.RecordsBeyond(r.wayBack.limits.Age, r.wayBack.limits.Size),
	}), " ")
	r.Message, r.Sentences = text+":", text+"."
	r.Command, r.Strimzi = r.wayBack.command.Shell, r.wayBack.command.Strimzi
	return r
}

// refusal says in whole sentences what stands in the way of a rollback, and what clears it. It returns "" if nothing does.
func (r Raise) refusal(all objection.List, maxNames int) string {
	foremost := all.Foremost()
	if len(foremost) == 0 {
		return ""
	}
	if foremost[0].Kind == objection.Settling {
		latest := slices.MaxFunc(foremost.Of(objection.Settling), func(a, b objection.Objection) int { return cmp.Compare(a.Detail, b.Detail) })
		return "A rollback would lose no records now, but that must first last until " + latest.Detail + ". Ask again then."
	}
	opening := "A rollback is not safe: "
	if foremost[0].Effect == objection.Doubts {
		opening = "Whether a rollback would lose records is unknown: "
	}
	texts := wording.Objections(foremost.Without(objection.Settling), maxNames)
	var sentences []string
	for _, text := range texts[:min(len(texts), maxNames)] {
		sentences = append(sentences, opening+human.Escape(text.Explained("rollback"))+".")
		opening = "Also, "
	}
	if foremost[0].Kind == objection.OnlyPart {
		sentences = append(sentences, "Keep the raise if a job pauses for longer than the old retention.",
			"If none does, wait until no group has an alert on the topic, and ask the whole cluster: "+r.whatIf)
	}
	return strings.Join(sentences, " ")
}

// cautionsOf returns a sentence for each objection that is only named.
func cautionsOf(all objection.List) (sentences []string) {
	for _, clause := range wording.Clauses(all.With(objection.Named), namesInNotice) {
		sentences = append(sentences, "Note that "+human.Escape(clause)+".")
	}
	return sentences
}
