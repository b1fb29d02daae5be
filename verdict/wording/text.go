// Package wording turns the decisions of the package verdict into sentences and shell commands. It reads nothing but those
// decisions, and decides nothing itself.
//
//   - message.go makes the notification of an alert from a headline, the facts and the first action.
//   - facts.go puts the facts in order. causes.go has those on each cause, threat.go says what will happen to the records,
//     losses.go what has happened, and several.go what is said about a whole group.
//   - action.go says what to do first, cure.go how to remove the cause, and recover.go when to follow the group's plan.
//   - advice.go has the cautions, and the steps of the other outputs. command.go builds their commands.
//   - steps.go has the steps as values, and restored.go reads them from the state file.
//   - statuspage.go has the sentences that the status page words differently.
//   - plan_steps.go has the steps of a group's plan, and plan_start.go the answer about its start.
//   - summary.go has the few words with which the status page and check sum up a verdict.
package wording

import (
	"slices"
	"strings"

	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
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
func Of(d *verdict.Decision) Text { return textOf(d, &inMessage) }

// OnStatusPage is Of without the references to the status page.
func OnStatusPage(d *verdict.Decision) Text { return textOf(d, &onStatusPage) }

// heldBackText says why a group does not page, if its message must say so. The group's page has the other reasons.
func heldBackText(d *verdict.Decision) string {
	followsEstimate := d.Threat.Deletion != nil && d.Threat.Deletion.ByOffsets && (d.Risk == verdict.Retention || d.Risk == verdict.RetentionUsed)
	switch {
	case d.Paging == verdict.NoPageUntilConfirmed && followsEstimate:
		return "It does not page until deletions confirm that estimate."
	case d.Paging == verdict.NoPageUntilConfirmed, d.Paging == verdict.NoPageForVisitor:
		return WhyNoPage(d.Paging)
	}
	return ""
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

// ToSave returns the text of a decision for the state file. That leaves out what can change before a report updates the restored
// alert: whether a page follows, whether the deadline has come, and how many records a start would skip. Its notification is
// that of a page, because a restored warning can become one.
func ToSave(d *verdict.Decision) verdict.Text {
	if d.Saved != nil {
		return *d.Saved
	}
	lasting := *d
	lasting.Severity, lasting.Paging = alertconfig.Critical, verdict.PagingUnstated
	lasting.IsDue, lasting.Threat.Expiry.Unread = d.IsDue && !d.HasDeadline, 0
	t := Of(&lasting).Text
	prose, command := notification(&lasting)
	t.Notification, t.Recover = prose, command.String()
	return t
}

func textOf(d *verdict.Decision, refer *references) (t Text) {
	if d == nil {
		return t
	}
	if d.Saved != nil {
		t.Text, t.Steps = *d.Saved, restoredSteps(d.Saved)
		t.What = sentences(t.What, heldBackText(d))
		return t
	}
	f := factsOf(d)
	t.Why, t.What = sentences(f.scope, f.why), sentences(headlineInFull(d), f.what)
	advice, steps := adviceAndSteps(d, refer)
	if f.prohibition != "" {
		advice = slices.Insert(advice, 0, Note{f.prohibition, ToGroupPage})
	}
	for _, note := range advice {
		t.Advice = sentences(t.Advice, note.Text)
		if note.Link != NoLink && !slices.Contains(t.Links, note.Link) {
			t.Links = append(t.Links, note.Link)
		}
	}
	t.Steps, t.Command, t.Notes = steps, steps.Commands("\n").String(), steps.Notes("\n")
	if raise := ownRaise(&d.Plan); raise != nil {
		t.Strimzi, t.Raise, t.RaiseWords = raise.Change.Command().Strimzi, raise.Limits, raiseWords(raise)
	}
	return t
}

// sentences joins the parts that are not empty with spaces.
func sentences(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " ")
}

// capitalized returns a clause as the beginning of a sentence.
func capitalized(clause string) string { return strings.ToUpper(clause[:1]) + clause[1:] }

// joined makes one sentence of another and a clause, which may be empty.
func joined(sentence, clause string) string {
	switch {
	case clause == "":
		return sentence
	case sentence == "":
		return capitalized(clause) + "."
	case strings.HasPrefix(sentence, "It "):
		clause = strings.TrimPrefix(clause, "it ")
	}
	return strings.TrimSuffix(sentence, ".") + ", and " + clause + "."
}
