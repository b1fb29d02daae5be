package wording

// This file puts in order the sentences that say what is wrong. All outputs have the same ones.

import (
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
)

// facts has the sentences of a decision that come before its advice, in the order of a notification. Each may be empty.
type facts struct {
	// scope completes the headline. The rules make their title from both.
	scope       string
	prohibition string
	// why has what was lost and the cause, and what has the threat.
	why, what string
}

func factsOf(d *verdict.Decision) facts {
	f := facts{scope: scopeText(d), prohibition: prohibitionText(d)}
	if d.Several != nil {
		f.why, f.what = aboutSeveral(d)
	} else {
		f.why, f.what = whyText(d), sentences(whatText(d), partText(d.Part))
	}
	f.what = sentences(f.what, heldBackText(d))
	nameTheGroup(&f.scope, &f.prohibition, &f.why, &f.what)
	return f
}

// scopeText says how many topics an alert concerns, and whether its deadline leaves out retention.bytes. The rules look for
// "This concerns N topics" and for "has at most that".
func scopeText(d *verdict.Decision) (text string) {
	if d.Several != nil {
		text = "This concerns " + human.Count(len(d.Several.Topics), "topic") + "."
	}
	if d.AtMost {
		text = sentences(text, "It has at most that long, because retention.bytes may delete sooner from a log of unknown size.")
	}
	return text
}

func prohibitionText(d *verdict.Decision) string {
	switch {
	case mustWait(d):
		return "Do not start or restart it until the command below says so."
	case advisesRewind(d):
		return "Do not restart it until the command below says so."
	}
	return ""
}

// whyText gives an unusual cause, then what was lost, and then the state of the group.
func whyText(d *verdict.Decision) string {
	unusual, whose := unusualCauseText(d), "it"
	if unusual != "" {
		whose = "the group"
	}
	return sentences(unusual, lostText(d.Threat.Lost, whose, false), stateText(d))
}

// unusualCauseText names a cause that does not lie with the group, or returns "".
func unusualCauseText(d *verdict.Decision) string {
	return sentences(loweredText(d.Threat.Lowered), earlyDeletionText(d.Threat.Lost), surgeText(d), successorText(d.Evidence.Successor))
}

// nameTheGroup rewrites consecutive texts, so that no sentence begins with "It" or "Its" after one about something else.
func nameTheGroup(texts ...*string) {
	previous := "It "
	for _, text := range texts {
		var named strings.Builder
		for sentence := range strings.SplitAfterSeq(*text, ". ") {
			if sentence != "" {
				named.WriteString(namingTheGroup(sentence, previous))
				previous = sentence
			}
		}
		*text = named.String()
	}
}

func namingTheGroup(sentence, previous string) string {
	followsGroup := strings.HasPrefix(previous, "It ") || strings.HasPrefix(previous, "The group ")
	if rest, found := strings.CutPrefix(sentence, "It "); found && !followsGroup {
		return "The group " + rest
	}
	if rest, found := strings.CutPrefix(sentence, "Its "); found && !followsGroup && !strings.HasPrefix(previous, "Its ") {
		return "The group's " + rest
	}
	return sentence
}
