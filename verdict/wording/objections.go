package wording

// This file says why a retention may not be lowered, and what would change that.

import (
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict/objection"
)

const (
	letCatchUp = "Start any stopped consumers, and let them catch up."
	ifRetired  = "Start the consumers. If a group is retired, delete it or set required: false."
	ifExpired  = "Run recover, and start the consumers. If a group is retired, set required: false."
	whenKnown  = "Ask again when that has changed."
)

// objectionTexts has a clause for each kind, and the sentences that say what clears it. GROUPS stands for the groups, and DETAIL
// for the evidence.
var objectionTexts = [objection.Kinds]struct{ clause, cure string }{
	objection.Visitor:   {"GROUPS read only briefly, but may return for unread records", ifRetired},
	objection.Abandoned: {"the consumers of GROUPS seem to be gone, but may return for unread records", ifRetired},
	objection.Left: {
		"the members of GROUPS read only other topics, but may return for unread records",
		"Start the consumer of this topic. If it is retired, delete its offsets on the topic or set required: false there.",
	},
	objection.Replaced:        {"a newer ID has replaced GROUPS, which may have left a backlog", ifRetired},
	objection.LosesBySchedule: {"the period or usual lag of GROUPS is too long for that retention", ""},
	objection.Loses:           {"GROUPS would lose records", letCatchUp},
	objection.Skipped:         {"GROUPS may have skipped records that can still be read", "Run recover with --rewind, and start the consumers."},
	objection.WouldAlert:      {"GROUPS would still be at risk of losing records", letCatchUp},
	objection.Stopped:         {"the consumers of GROUPS are stopped or stalled, and have unread records", "Start them. If a group is retired, delete it."},
	objection.Expired:         {"the offsets of GROUPS have expired", ifExpired},
	objection.Remembered:      {"the offsets of GROUPS are gone, but the consumers may return for unread records", ifExpired},
	objection.RequiredAbsent: {
		"the offsets of GROUPS are gone, but the overrides or the policy of protect still require them",
		"Start the consumers. If a group is retired, set required: false.",
	},
	objection.Uncommitted:     {"the consumers of GROUPS have committed no offset on this topic", "Start them, and let them commit."},
	objection.PartlyCommitted: {"the consumers of GROUPS have not committed on a partition that holds records", "Start them, and let them commit there."},
	objection.MayHaveSkipped: {
		"Kafka does not show whether GROUPS read or skipped some records",
		"The status page lists them. If the consumers use earliest, set auto_offset_reset: earliest in the overrides.",
	},
	objection.SkipInDoubt: {"GROUPS may have passed over some records, whatever auto.offset.reset is", "The status page lists them."},
	objection.RequiredAtMarkers: {
		"the last unread offsets of required GROUPS are probably transaction markers, but may be records",
		"Only a sidecar can tell. Check that no consumer hangs.",
	},
	objection.MayBeMarkers:    {"the last unread offsets of GROUPS may be transaction markers, or records", "Start or restart the consumers."},
	objection.MayReturn:       {"the consumers of GROUPS seem to be gone, so no page would come before a later loss", ifRetired},
	objection.LocalLimit:      {"DETAIL", "Lower that local limit first, or set it to -2."},
	objection.OnlyPart:        {"DETAIL", ""},
	objection.Unseen:          {"DETAIL", ""},
	objection.Unreadable:      {"the offsets of GROUPS cannot be read (DETAIL)", whenKnown},
	objection.LagUnknown:      {"the lag of GROUPS is unknown", whenKnown},
	objection.SizeUnknown:     {"the backlog of GROUPS is on a log of unknown size", letCatchUp},
	objection.NoForecast:      {"there is no forecast for GROUPS", letCatchUp},
	objection.HabitInDoubt:    {"DETAIL", ""},
	objection.RepeatedOutages: {"the lag of GROUPS was too large for that retention more than once, as on DETAIL", "Keep the longer one, unless those were accidents."},
	objection.Unverified:      {"DETAIL", ""},
	objection.Absent:          {"the unread records of GROUPS are left out, because the offsets have expired or were deleted", ""},
	objection.Joining:         {"the members of GROUPS have not committed yet", ""},
	objection.MustReadTopic:   {"the consumers of GROUPS read the topic", "If they are retired, stop them and delete their offsets on it. A required group also needs required: false."},
	objection.MayReadTopic:    {"the consumers of GROUPS may read the topic", "If a group is retired, set required: false."},
	objection.Settling:        {"another objection has only just ended, so it must wait until DETAIL", ""},
}

// Objection is the text for all groups that have one kind of objection with the same evidence.
type Objection struct {
	// First is the first of those objections.
	First objection.Objection
	// Clause can follow "because". Its names are not escaped.
	Clause string
	// Cure has the sentences that say what clears it, apart from --accept-loss. It may be empty.
	Cure string
	// Acceptable has the groups for which --accept-loss clears it.
	Acceptable []string
}

// Objections returns the texts for a sorted list. It names a group only for its first objection, and at most maxNames in a clause.
func Objections(all objection.List, maxNames int) (texts []Objection) {
	var firsts objection.List
	isNamed := map[string]bool{}
	for _, o := range all {
		if !o.CanBeAccepted() || !isNamed[o.Group] {
			firsts = append(firsts, o)
		}
		if !o.OfTopic {
			isNamed[o.Group] = true
		}
	}
	for len(firsts) > 0 {
		n := 1
		for n < len(firsts) && firsts[n].Kind == firsts[0].Kind && firsts[n].Detail == firsts[0].Detail && firsts[n].OfTopic == firsts[0].OfTopic {
			n++
		}
		alike := firsts[:n]
		firsts = firsts[n:]
		groups := alike.Groups()
		names := "group " + human.List(groups, maxNames)
		if len(groups) > 1 {
			names = "groups " + human.List(groups, maxNames)
		}
		template := objectionTexts[alike[0].Kind]
		text := Objection{First: alike[0], Clause: strings.NewReplacer("GROUPS", names, "DETAIL", alike[0].Detail).Replace(template.clause), Cure: template.cure}
		if alike[0].CanBeAccepted() {
			text.Acceptable = groups
		}
		texts = append(texts, text)
	}
	return texts
}

// Clauses returns only the clauses of [Objections].
func Clauses(all objection.List, maxNames int) (clauses []string) {
	for _, text := range Objections(all, maxNames) {
		clauses = append(clauses, text.Clause)
	}
	return clauses
}

// maxAcceptFlags is for how many groups a text spells out --accept-loss.
const maxAcceptFlags = 3

// Explained returns the clause and the sentences that say what clears it, without the last period. command is the one that
// takes --accept-loss.
func (o Objection) Explained(command string) string {
	text := sentences(o.Clause+".", o.Cure)
	if len(o.Acceptable) == 0 {
		return strings.TrimSuffix(text, ".")
	}
	flags := "an --accept-loss=GROUP for each group"
	if len(o.Acceptable) <= maxAcceptFlags {
		var words []string
		for _, group := range o.Acceptable {
			words = append(words, "--accept-loss="+human.ShellWord(group))
		}
		flags = strings.Join(words, " ")
	}
	return text + " To give up the unread records instead, add " + flags + " to " + command
}
