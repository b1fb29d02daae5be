package answers

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// RollbackReport is the output of rollback.
type RollbackReport struct {
	rollback.Result
	// Detail lists each topic by itself.
	Detail         bool
	ExecuteCommand string
	// ShowsCommands makes a dry run print the commands of Kafka and Strimzi, for an operator who has accepted a loss.
	ShowsCommands bool
}

// RollbackJSON is the output of rollback --output=json.
type RollbackJSON struct {
	// Exit is the command's exit code: 0 if no raise is left but those that are kept, and 1 if some are. It is 2 if something has failed, or if the exporter
	// sees only a part of the cluster and knows no raise that is left.
	Exit int `json:"exit"`
	// Executed is true if `--execute` was given.
	Executed bool `json:"executed"`
	// Partial says why the exporter may not know all raises.
	Partial string `json:"partial,omitempty"`
	// WatchingSince is the earliest time at which the exporter remembers to have watched the cluster.
	WatchingSince When `json:"watching_since"`
	// Topics has the outcome on each raised topic.
	Topics []restoredJSON `json:"topics"`
	// Errors says what has failed.
	Errors []string `json:"errors"`
}

type restoredJSON struct {
	RollbackChange
	// Status says what has become of the rollback. An `unclear` write may still take effect.
	Status execute.Status `json:"status"`
	// Detail explains the statuses `remains`, `kept`, `failed` and `unclear`.
	Detail string `json:"detail,omitempty"`
}

// JSON returns the report for --output=json.
func (r RollbackReport) JSON() RollbackJSON {
	topic := func(t rollback.Outcome) restoredJSON {
		if t.Status != execute.Planned {
			t.Command = topicconfig.Command{} // It would get around a refusal.
		}
		if !goesBack(t) {
			t.GivesUp = nil
		}
		return restoredJSON{newRollbackChange(t.Restore), t.Status, t.Detail()}
	}
	return RollbackJSON{r.Exit(), r.Executed, r.Part, When{r.WatchingSince}, convert(r.Topics, topic), convert(r.Errors, error.Error)}
}

// Print writes the report for a terminal. It calls printErrors before the last lines, which say what to do.
func (r RollbackReport) Print(stdout io.Writer, printErrors func()) error {
	if len(r.Topics) == 0 && len(r.Errors) > 0 {
		printErrors()
		return nil
	}
	w := &terminalText{out: bufio.NewWriter(stdout), started: r.HasReported}
	w.paragraph(r.totals()...)
	folded := human.FoldUnless(r.Detail, r.Topics, kindOfRestore)
	w.table([]string{"TOPIC", "LIMIT", "RAISED", "OLD", "FREES", "STATUS"}, restoreRows(folded))
	w.paragraph(r.remarks()...)
	w.paragraph(r.commands()...)
	if err := w.out.Flush(); err != nil {
		return err
	}
	printErrors()
	lastLines := r.lastLines()
	if isFolded(folded) {
		lastLines = slices.Insert(lastLines, 0, useDetail)
	}
	w.paragraph(lastLines...)
	return w.out.Flush()
}

// with returns the topics that have one of the statuses.
func (r RollbackReport) with(statuses ...execute.Status) []rollback.Outcome {
	return slices.DeleteFunc(slices.Clone(r.Topics), func(t rollback.Outcome) bool { return !slices.Contains(statuses, t.Status) })
}

func (r RollbackReport) totals() (lines []string) {
	if r.Part != "" {
		lines = append(lines, "This list is partial, because "+r.Part+".")
	}
	if len(r.Topics) == 0 {
		none := "The exporter knows of no raised retention to restore."
		if since, isKnown := r.WatchingSince.Get(); isKnown {
			none += " It has been watching since " + wording.Timestamp(since) + ", and may not know of an earlier raise."
		}
		return append(lines, none)
	}
	all := human.Count(len(r.Topics), "raised topic")
	restored := r.with(execute.Planned, execute.Done)
	exception := ""
	if r.plannedLosses() != "" {
		exception = ", apart from the accepted loss"
	}
	total := fmt.Sprintf("By the exporter's last poll, going back is safe on %s of %s%s.", human.Int(len(restored)), all, exception)
	if r.Executed {
		total = fmt.Sprintf("Restored %s of %s.", human.Int(len(restored)), all)
	}
	if freed := freedBy(restored).Or(0); freed > 0 {
		total += " That frees about " + human.RoughBytes(freed) + " on all replicas together."
	}
	if unchanged := r.with(execute.Unchanged); len(unchanged) > 0 {
		total += " Kafka already had the old limits of " + human.Count(len(unchanged), "topic") + "."
	}
	return append(lines, total)
}

// freedBy returns the disk space that some topics free. It is unknown if that of any topic is.
func freedBy(topics []rollback.Outcome) model.Maybe[model.Bytes] {
	var sum model.Bytes
	for _, t := range topics {
		freed, isKnown := t.Freed.Get()
		if !isKnown {
			return t.Freed
		}
		sum = model.Sum(sum, freed)
	}
	return model.Known(sum)
}

var restoreStatusWords = map[execute.Status]string{
	execute.Planned: "safe", execute.Done: "restored", execute.Unchanged: "already restored",
	execute.Remains: "stays raised", execute.Kept: "kept", execute.Failed: "failed", execute.Unclear: "unclear",
}

// restoreKind is what the topics of one row share.
type restoreKind struct {
	status     execute.Status
	knowsFreed bool
	limits     [2]limitKind
}

type limitKind struct{ isRaised, isUnlimited, wasInherited bool }

func kindOfRestore(t rollback.Outcome) restoreKind {
	kind := restoreKind{status: t.Status, knowsFreed: t.Freed.IsKnown()}
	for i, l := range t.Limits {
		if l.Raised {
			kind.limits[i] = limitKind{true, l.Present.Value < 0, l.Old.Inherited()}
		}
	}
	return kind
}

// restoreRows returns a row for each raised limit of each set of topics.
func restoreRows(folded [][]rollback.Outcome) (rows [][]string) {
	for _, topics := range folded {
		first, freed := topics[0], "unknown"
		if size, isKnown := freedBy(topics).Get(); isKnown {
			freed = human.RoughBytes(size)
		}
		for i, k := range topicconfig.Keys() {
			if !first.Limits[i].Raised {
				continue
			}
			raised := human.Span(topics, func(t rollback.Outcome) int64 { return t.Limits[i].Present.Value }, k.Format)
			old := human.Span(topics, func(t rollback.Outcome) int64 { return t.Limits[i].Old.Value }, k.Format)
			if first.Limits[i].Old.Inherited() {
				old += " (default)"
			}
			rows = append(rows, []string{namesOfTopics(topics), string(k), raised, old, freed, restoreStatusWords[first.Status]})
			freed = "" // The first row has that of both limits.
		}
	}
	return rows
}

// goesBack reports whether a topic has, or may get, its old limits from this command.
func goesBack(t rollback.Outcome) bool {
	return t.Status == execute.Planned || t.Status == execute.Done || t.Status == execute.Unclear
}

// remarkOn says why a topic stays raised, or else what its rollback gives up and could not check. It may return "".
func remarkOn(t rollback.Outcome) string {
	if !goesBack(t) {
		return t.Refusal
	}
	givesUp := convert(t.GivesUp, func(records string) string { return "The rollback gives up " + records + "." })
	return strings.Join(append(givesUp, t.Notes...), " ")
}

// remarks returns a line for each remark, with the topics that share it.
func (r RollbackReport) remarks() (lines []string) {
	for _, topics := range human.FoldUnless(r.Detail, r.Topics, remarkOn) {
		if remark := remarkOn(topics[0]); remark != "" {
			lines = append(lines, namesOfTopics(topics)+": "+remark)
		}
	}
	return lines
}

// commands returns the lines that restore the safe topics of a dry run without this program.
func (r RollbackReport) commands() []string {
	planned := r.with(execute.Planned)
	if !r.ShowsCommands || len(planned) == 0 {
		return nil
	}
	intro := "Kafka's tool makes the same change, but checks nothing:"
	if r.NeedsLogin {
		intro = "Kafka's tool makes the same change with " + shell.LoginOption + ", but checks nothing:"
	}
	return slices.Concat(
		[]string{intro},
		convert(planned, func(t rollback.Outcome) string { return t.Command.ShellLine(shell.NoLogin) }),
		[]string{topicconfig.StrimziNote},
		convert(planned, func(t rollback.Outcome) string { return t.Command.StrimziLine() }),
	)
}

func topicOfRestore(t rollback.Outcome) string { return t.Topic }

func namesOfTopics(topics []rollback.Outcome) string {
	return human.Names(topics, "topic", topicOfRestore)
}

// ErrorsToPrint returns the errors of the report. Without Detail, one stands for many that differ only in their topic.
func (r RollbackReport) ErrorsToPrint() []error {
	names := nameSet{}
	for _, t := range r.Topics {
		names[t.Topic] = true
	}
	return foldErrors(r.Detail, r.Errors, names)
}

// plannedLosses returns a sentence and a space for each loss that a dry run accepts.
func (r RollbackReport) plannedLosses() (text string) {
	topicsByLoss := map[string][]rollback.Outcome{}
	for _, t := range r.with(execute.Planned) {
		for _, records := range t.GivesUp {
			topicsByLoss[records] = append(topicsByLoss[records], t)
		}
	}
	for _, records := range slices.Sorted(maps.Keys(topicsByLoss)) {
		text += "On " + namesOfTopics(topicsByLoss[records]) + ", it gives up " + records + ". "
	}
	return text
}

func (r RollbackReport) lastLines() (lines []string) {
	if len(r.with(execute.Remains)) > 0 {
		lines = append(lines, `The status page says more under "Raised retention".`)
	}
	switch {
	case len(r.with(execute.Done)) > 0:
		return append(lines, "If Strimzi or Terraform has the raised limits, restore them there too.")
	case len(r.with(execute.Planned)) > 0:
		return append(lines, "Nothing was changed. A rollback deletes the records beyond the old limits. "+r.plannedLosses()+
			"To check all groups in Kafka and restore what is safe, run: "+r.ExecuteCommand)
	case len(r.with(execute.Unclear)) > 0:
		return append(lines, "Run this command again to see whether the changes have taken effect.")
	}
	return append(lines, "Nothing was changed.")
}
