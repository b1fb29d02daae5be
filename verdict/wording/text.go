// Package wording turns the decisions of the package verdict into sentences and shell commands. It reads nothing but those
// decisions, and decides nothing itself.
//
//   - causes.go has the name, the sentence and the remedy of each cause.
//   - threat.go says what will happen to the records, and losses.go what has happened.
//   - advice.go says what to do, cure.go how to remove the cause, and recover.go when that is to follow the group's plan. command.go builds the commands.
//   - message.go joins those into the message of an alert, after a headline. draft.go says which sentences go first.
//   - steps.go has the steps as values, and restored.go reads them from the state file.
//   - several.go has what a message says about a whole group.
//   - statuspage.go has the sentences that the status page words differently.
//   - plan_steps.go has the steps of a group's plan, and plan_start.go the answer about its start.
//   - summary.go has the few words with which the status page and check sum up a verdict.
package wording

import (
	"slices"
	"strings"

	"kafka-retention-exporter/verdict"
)

// Text explains a decision in whole sentences, without the group, the topic or the time left. It changes only when
// the facts do, so that it can be a label value.
type Text struct {
	verdict.Text
	// Steps has what Command and Notes join.
	Steps Steps
	// Links are the places that Advice refers to.
	Links []Link
}

// Of returns the text of a decision, which may be nil.
func Of(d *verdict.Decision) Text { return textWithPaging(d, &inMessage) }

// OnStatusPage is Of without the references to the status page.
func OnStatusPage(d *verdict.Decision) Text { return textWithPaging(d, &onStatusPage) }

func textWithPaging(d *verdict.Decision, refer *references) Text {
	if d == nil {
		return Text{}
	}
	t := textOf(d, refer)
	t.What = sentences(t.What, pagingText(d.Paging))
	return t
}

// pagingText returns what a message says about the group's page. It leaves the other reasons to the group's page.
func pagingText(paging verdict.Paging) string {
	switch paging {
	case verdict.PageFollows:
		return "A page will follow."
	case verdict.NoPageForVisitor, verdict.NoPageUntilConfirmed:
		return WhyNoPage(paging)
	default:
		return ""
	}
}

// WhyNoPage says why a group does not page. It returns "" if nothing holds back its page.
func WhyNoPage(paging verdict.Paging) string { return whyNoPage[paging] }

var whyNoPage = map[verdict.Paging]string{
	verdict.NoPageByOverrides:    "It does not page, because the overrides file limits its severity.",
	verdict.NoPageByPolicy:       "It does not page, because the policy of protect says page: false.",
	verdict.NoPageForVisitor:     "It does not page, because it ran only briefly.",
	verdict.NoPageUntilConfirmed: "It does not page for retention.bytes until deletions confirm how many offsets that keeps.",
	verdict.NoPageIfRetired:      "It does not page, because it seems to have given up this topic. If it must, set required: true.",
	verdict.NoPageWithoutOffset:  "It does not page for these records, because it has never committed an offset before them.",
	verdict.NoPageForMarkers:     "It does not page, because its unread offsets may be transaction markers.",
	verdict.NoPageIfUnused:       "It does not page, because nothing shows that it was in use lately. If it must, set required: true.",
	verdict.NoPageIfRenewed:      "It does not page, because it may still commit its offsets unchanged. If it must, set required: true.",
	verdict.NoPageUntilStopped:   "It does not page until it is known to have stopped.",
}

// ToSave returns the text of a decision for the state file. That leaves out whether a page follows and how many records a start
// would skip, which can change before a report updates the restored alert.
func ToSave(d *verdict.Decision) verdict.Text {
	lasting := *d
	lasting.Threat.Expiry.Unread = 0
	return textOf(&lasting, &inMessage).Text
}

func textOf(d *verdict.Decision, refer *references) Text {
	if d.Saved != nil {
		return Text{Text: *d.Saved, Steps: restoredSteps(d.Saved)}
	}
	m := draftOf(d, refer)
	t := verdict.Text{Why: join(m.why, background), What: join(m.what, background), Advice: sentences(m.prohibition.text, join(m.advice, background))}
	steps := m.steps(background)
	t.Command, t.Notes = steps.Commands("\n").String(), steps.Notes("\n")
	if raise := messageRaise(&d.Plan); raise != nil {
		t.Strimzi, t.Raise, t.RaiseWords = raise.Change.Command().Strimzi, raise.Limits, raiseWords(raise)
	}
	return Text{t, steps, m.links}
}

// sentences joins the parts that are not empty with spaces.
func sentences(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " ")
}
