package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// causeWords has all that is said about one cause.
type causeWords struct {
	cause verdict.Cause
	// name stands for the cause on the status page and in check.
	name string
	// state follows the word "It" in the headline of a message.
	state string
	// sentence explains the cause with its evidence.
	sentence func(*verdict.Evidence) string
	// remedy says how to remove the cause. Its result is empty if the figures show that nothing is needed.
	remedy func(*verdict.Decision) cure
}

// These sentences serve in several places.
const (
	checkConsumers  = "Check that its consumers run and keep up."
	checkPartitions = "Check that its consumers know all partitions of the topic."
	jumpedText      = "Its offset has jumped past records that it may not have read."
	leftText        = "The group goes on without this topic: its consumer has died or was removed."
	remainderText   = "The log is idle, and what is unread at its end is probably transaction markers or aborted records."
	abandonedText   = "It has had no member and no new offset since it was replaced, or first seen below a log start. " +
		"A consumer that crashes at every start looks the same."
)

var causes = []causeWords{
	{verdict.NoMembers, "no members", "has stopped", says("It has no members."), always(startConsumers)},
	{verdict.Stalled, "stalled", "has stalled", stalledText, stalledRemedy},
	{
		verdict.OpenTransaction, "open transaction", "is blocked",
		says("An open transaction holds it at the last stable offset."),
		always(cure{text: "Find that transaction and end it.", inPlan: "Find the transaction with kafka-transactions.sh describe-producers, and end it."}),
	},
	{verdict.Slow, "lagging", "lags", slowText, slowRemedy}, // A group that is catching up fast has this cause too.
	{verdict.Rebalancing, "rebalancing", "is rebalancing", rebalancingText, rebalancingRemedy},
	{verdict.Batch, "batch", "reads in batches", batchText, batchRemedy},
	{verdict.OffsetReset, "offset reset", "was reset", says(jumpedText), advises("")}, // Its cure is the rewind in the group's plan.
	{
		verdict.StaleOffsets, "stale offsets", "has stale offsets",
		staleOffsetsText, advises("Check the consumer and the source of its offsets."),
	},
	{verdict.Behind, "lagging at an unknown rate", "lags", behindText, advises(checkConsumers)},
	{verdict.Abandoned, "abandoned", "seems abandoned", says(abandonedText), advises(checkConsumers)},
	{
		verdict.Left, "left the topic", "has unsubscribed", says(leftText),
		always(cure{toStart: "its consumer of this topic", inPlan: "When you start its consumers, include that of this topic."}),
	},
	{verdict.NeverCommitted, "never committed", "lacks an offset", neverCommittedText, advises(checkPartitions)},
	{verdict.Remainder, "last offsets unread", "has a few offsets left", says(remainderText), remainderRemedy},
}

// says returns a sentence that needs no evidence.
func says(sentence string) func(*verdict.Evidence) string {
	return func(*verdict.Evidence) string { return sentence }
}

// always returns a remedy that is always the same.
func always(c cure) func(*verdict.Decision) cure {
	return func(*verdict.Decision) cure { return c }
}

// advises returns a remedy that is always the same, and starts nothing.
func advises(text string) func(*verdict.Decision) cure { return always(cure{text: text}) }

// wordsFor returns the words for a cause. A cause that only a newer exporter knows is named after its label value.
func wordsFor(cause verdict.Cause) causeWords {
	if i := slices.IndexFunc(causes, func(w causeWords) bool { return w.cause == cause }); i >= 0 {
		return causes[i]
	}
	return causeWords{cause, strings.ReplaceAll(string(cause), "_", " "), "", says(""), advises(checkConsumers)}
}

// Causes lists every cause.
func Causes() []verdict.Cause {
	list := make([]verdict.Cause, len(causes))
	for i, w := range causes {
		list[i] = w.cause
	}
	return list
}

// Cause returns the name of a cause for the status page and the check command. It is empty for NoCause.
func Cause(c verdict.Cause) string { return wordsFor(c).name }

// CauseState continues "It" with a cause, as in "has stopped". It is empty for NoCause.
func CauseState(c verdict.Cause) string { return wordsFor(c).state }

func stalledText(e *verdict.Evidence) string {
	switch {
	case mayBeDown(e):
		return "Its consumers" + whereText(e) + " are down or hang."
	case len(e.Partitions) > 0:
		return "It does not commit" + whereText(e) + "."
	}
	return "Its members do not commit."
}

// mayBeDown reports whether nothing shows that a consumer of the group runs.
func mayBeDown(e *verdict.Evidence) bool { return !e.HasMembers && !e.CommitsElsewhere }

func stalledRemedy(d *verdict.Decision) cure {
	switch e := &d.Evidence; {
	case mayBeDown(e):
		return cure{toStart: "its consumers", afterStart: ", or find out why they hang", inPlan: "If its consumers run, find out why they hang."}
	case e.CommitsElsewhere:
		return cure{text: "Find out why its running consumer does not commit" + whereText(e) + "."}
	}
	return cure{text: "Find out why its consumers do not commit."}
}

func slowText(e *verdict.Evidence) string {
	if where := whereText(e); where != "" {
		return "Its backlog is" + where + ", where it " + ratesClause(e.Rates)
	}
	return "It " + ratesClause(e.Rates)
}

func slowRemedy(d *verdict.Decision) cure {
	catchesUp := d.Evidence.Rates.CatchUp > 0
	switch {
	case catchesUp && d.Threat.NoLossExpected:
		return cure{needsNothing: true}
	case catchesUp && d.Risk == verdict.Late:
		return cure{mayStillLose: true}
	case catchesUp:
		return cure{}
	}
	c := cure{text: "Speed up its consumers.", inPlan: "Speed up its consumers. Adding one does not help, because they cannot share a partition."}
	if d.Evidence.AnotherConsumerHelps {
		c.inPlan = "Speed up or add consumers."
	}
	if d.Evidence.Surge.Bytes > 0 {
		c.text = "Slow down the producer, or speed up the consumers."
	}
	return c
}

func rebalancingText(e *verdict.Evidence) string {
	if period, keepsLeaving := e.Period.Get(); keepsLeaving {
		return "Its members have joined and left at least once every " + human.Words(period) + " since " + minuteOf(e.Since) + "."
	}
	return "Its members are joining or leaving."
}

func rebalancingRemedy(d *verdict.Decision) cure {
	if keepsLeaving := d.Evidence.Period.IsKnown(); keepsLeaving {
		const findOut = "Find out why its members keep leaving."
		return cure{text: findOut, inPlan: findOut + " If it runs on a schedule, let each run read more."}
	}
	return cure{text: "Find out why its members keep joining or leaving."}
}

func batchText(e *verdict.Evidence) string {
	text := "It pauses between its runs"
	if period, known := e.Period.Get(); known {
		text = "It runs every " + strings.TrimPrefix(human.Words(roundPeriod(period)), "1 ")
	}
	if e.Rates.FallsBehind() {
		return text + ", and " + ratesClause(e.Rates)
	}
	return text + "."
}

func batchRemedy(d *verdict.Decision) cure {
	switch {
	case d.Evidence.Rates.FallsBehind():
		return cure{text: "Let each run read more, or run it more often."}
	case len(d.Threat.Lowered) > 0:
		return cure{} // Its schedule suited the retention.
	}
	return cure{text: "Run it sooner.", inPlan: "Do not wait for its next scheduled run."}
}

func staleOffsetsText(e *verdict.Evidence) string {
	const text = "Its consumer has stopped, or the source of its offsets is broken."
	if e.Since <= 0 {
		return text
	}
	return sentences(text, "Those were last current at "+minuteOf(e.Since)+".")
}

func behindText(e *verdict.Evidence) string {
	return "Its consumption rate is not known" + whereText(e) + "."
}

func neverCommittedText(e *verdict.Evidence) string {
	return "The group has never committed an offset on " + partitionsText(e.Partitions) + "."
}

func remainderRemedy(d *verdict.Decision) cure {
	if d.Alert == verdict.NotConsumed {
		return cure{text: "If the topic has no transactions, find out why its consumer is stuck."}
	}
	return cure{text: checkConsumers}
}

// whereText returns a clause such as " on partition 2, assigned to app-2 at 10.0.0.2", or "" if all partitions are concerned.
func whereText(e *verdict.Evidence) string {
	if len(e.Partitions) == 0 {
		return ""
	}
	where := " on " + partitionsText(e.Partitions)
	if len(e.Members) == 0 {
		return where
	}
	names := make([]string, len(e.Members))
	for i, m := range e.Members {
		// A client can choose any name, so the name and the host are escaped and cut short.
		names[i] = fmt.Sprintf("%.60s at %.45s", human.Escape(m.Name), human.Escape(m.Host))
	}
	slices.Sort(names)
	return where + ", assigned to " + human.List(slices.Compact(names), maxNamedMembers)
}

// stateText says what is wrong with the group, in one sentence with its most telling figure.
func stateText(d *verdict.Decision) string {
	e := &d.Evidence
	cause := wordsFor(d.Cause).sentence(e)
	switch {
	case d.Risk == verdict.Skipped:
		return jumpText(d)
	case d.Risk == verdict.Lost:
		return pastLossText(d)
	case readsPartOfSurge(d):
		return ""
	case limitClause(d) != "":
		return joined(cause, limitClause(d))
	case d.Threat.Lost != nil, mustWait(d):
		return cause
	}
	return joined(cause, cmp.Or(noProgressClause(e), noCommitClause(e)))
}

func successorText(successor string) string {
	if successor == "" {
		return ""
	}
	return "The new group ID " + human.Escape(successor) + " has taken over, and was not seen to read this backlog."
}

// noProgressClause says since when the group has made no progress, or returns "" if that is not known.
func noProgressClause(e *verdict.Evidence) string {
	since, known := e.NoProgressSince.Get()
	switch {
	case !known:
		return ""
	case e.SinceFirstSeen:
		return "it has made no progress since the exporter first saw it, at " + minuteOf(since)
	}
	return "it has made no progress since " + minuteOf(since)
}

// noCommitClause says for how long a new exporter has seen no commit. It returns "" if that is only a moment.
func noCommitClause(e *verdict.Evidence) string {
	commit := "commit"
	if len(e.NoCommitOn) > 0 {
		commit += " on " + partitionsText(e.NoCommitOn)
	}
	// The time is rounded down to a few fixed values, because each new message starts a new Prometheus series.
	for _, minutes := range []model.Millis{10, 5, 2} {
		if e.NoCommitFor >= minutes*minute {
			return fmt.Sprintf("it has made no %s in the %d minutes since the exporter started", commit, minutes)
		}
	}
	return ""
}
