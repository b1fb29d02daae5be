package statuspage

// The pages show sentences that are also sent as alerts or printed by commands. This file fits their references to a browser.

import (
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict/wording"
)

// reference is the place that some words send the reader to.
type reference struct {
	before, words string // before keeps a name with the same words from becoming a link.
	url           string
	isOnGroupPage bool // url is a fragment of the group's page.
}

// The runbook of RecordsLost has the steps for both a skip and a job with its own checkpoint.
var references = []reference{
	{before: "Otherwise see ", words: "the runbook.", url: "runbooks/KafkaRetentionRecordsLost#fix"},
	{before: "ignores a reset: see ", words: "the runbook.", url: "runbooks/KafkaRetentionRecordsLost#fix"},
	{words: "runbook of KafkaRetentionForecastMissing", url: "runbooks/KafkaRetentionForecastMissing"},
	{before: "offsets in ", words: "the list of recent losses.", url: "#losses-title", isOnGroupPage: true},
	{before: "under ", words: `"Unused offsets".`, url: "#unused-title", isOnGroupPage: true},
	{before: "recover or ", words: "the group's page", isOnGroupPage: true},
	{before: "plan on ", words: "the group's page,", isOnGroupPage: true},
	{before: "command on ", words: "the group's page.", isOnGroupPage: true},
}

// linked splits a text into links and plain parts, which have no URL. groupPage is the URL of the page of the group that
// the text is about, or "" on that page itself.
func linked(groupPage, text string) (parts []link) {
	for text = human.Escape(text); text != ""; {
		first, at := firstReference(text)
		if first.isOnGroupPage {
			first.url = groupPage + first.url
		}
		parts = append(parts, link{Text: text[:at]}, link{first.words, first.url})
		text = text[at+len(first.words):]
	}
	return parts
}

type linkedStep struct {
	Note    []link
	Command string
}

func linkedSteps(groupPage string, steps wording.Steps) (out []linkedStep) {
	for _, step := range steps {
		out = append(out, linkedStep{linked(groupPage, step.Note), step.Command})
	}
	return out
}

// firstReference returns a reference and the index of its words, or the zero value and the length of the text.
func firstReference(text string) (first reference, at int) {
	at = len(text)
	for _, r := range references {
		if i := strings.Index(text, r.before+r.words); i >= 0 && i+len(r.before) < at {
			first, at = r, i+len(r.before)
		}
	}
	return first, at
}

// withoutFrom drops the advice to ask an exporter with --from. It is meant for a command that has read the cluster itself.
var withoutFrom = strings.NewReplacer(
	": use --from with an exporter that has run for longer", "",
	"Ask with --from once an exporter has", "Look again once the exporter has",
)
