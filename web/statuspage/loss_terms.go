package statuspage

import (
	"slices"

	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/wording"
)

// term is a phrase in the table of losses. Its meaning stands once, above the table.
type term struct{ Name, Meaning string }

// Link returns the place that the meaning refers to.
func (t term) Link() wording.Link {
	if t == doubtTerms[losses.DoubtRewindPending] {
		return wording.ToLossRunbook
	}
	return wording.NoLink
}

// The columns that hold ranges.
var (
	deletedTerm       = term{"Deleted unread", "Kafka deleted these records before the group read them. Backfill them."}
	perhapsMissedTerm = term{"Deleted, perhaps missed", "Kafka has deleted these, and cannot show whether the group had read them. Backfill them only if it had not."}
	readableTerm      = term{"Still readable", "The group moved past these, and may have missed them. They are in the log until retention deletes them."}
)

// doubtTerms says for each doubt how to tell whether the group has read the records.
var doubtTerms = map[losses.Doubt]term{
	losses.DoubtTopicDeleted: {"Probably read", "The group kept up until the topic was deleted."},
	losses.DoubtUnwatched: {"Not watched", "The group may have read them while the exporter could not watch it. " +
		"If it did not, its consumers have logged an offset reset."},
	losses.DoubtNeverCommitted: {"Never committed", "The group had never committed on this partition. " +
		"It has missed them, unless its consumers read without committing or were meant to begin after them."},
	losses.DoubtMarkers: {"Perhaps markers", "They may have been transaction markers or aborted records. " +
		"If the topic has no transactions, the group has missed them."},
	losses.DoubtReadOrSkipped: {"Possibly skipped", "Treat them as skipped, unless the consumer's log shows that it resumed early enough to read them."},
	losses.DoubtResetUnproven: {"Reset not confirmed", "A tool may have reset the group. A job with its own checkpoint ignores that, " +
		"and has skipped them unless its auto.offset.reset is earliest. Any other consumer has read them."},
	losses.DoubtRewindPending: {"No commit since the rewind", "The offsets in Kafka were moved back, but the consumer has not committed since. " + wording.CheckpointNote},
	losses.DoubtRewindUnproven: {"Rewind not confirmed", "The offsets in Kafka were moved back, but no commit shows that the group read these. " +
		"A job with its own checkpoint ignores a rewind. The consumer's log has the offset at which it started."},
	losses.DoubtRewindUnknown: {"Rewound to an unknown offset", "An older exporter saw a rewind, but did not record how far it went. " +
		"The consumer's log shows where it started."},
}

// These replace a doubt's term where more is known.
var (
	externalTerm = term{"Offsets stored outside Kafka", "The consumer's log shows at which offset it resumed."}
	earliestTerm = term{"Read or skipped", "The group has skipped some or all of them, unless its auto.offset.reset is earliest. " +
		"If it is, say so with auto_offset_reset: earliest in the overrides."}
	overrideTerm = term{"Read, if the override auto_offset_reset is right", "The override auto_offset_reset: earliest says that the group has read them. " +
		"If that is wrong, it may have skipped them."}
)

// doubtOf returns the zero term for a loss without a doubt.
func doubtOf(r *losses.Record, doubt losses.Doubt, neverJoined bool) term {
	switch {
	case doubt == losses.NoDoubt:
		return term{}
	case r.External && doubt == losses.DoubtReadOrSkipped:
		return externalTerm
	case r.ReadByOverride && !r.Rewound:
		return overrideTerm
	case doubt == losses.DoubtReadOrSkipped && r.IsExplainedByEarliest() && !neverJoined && !r.Rewound:
		return earliestTerm
	}
	return doubtTerms[doubt]
}

// termsOf returns the columns in which some row has records, and then the rows' doubts.
func termsOf(rows []lossRow) (terms []term) {
	if slices.ContainsFunc(rows, func(r lossRow) bool { return r.Deleted != nil }) {
		terms = append(terms, deletedTerm)
	}
	if slices.ContainsFunc(rows, func(r lossRow) bool { return r.PerhapsMissed != nil }) {
		terms = append(terms, perhapsMissedTerm)
	}
	if slices.ContainsFunc(rows, func(r lossRow) bool { return r.Readable != nil }) {
		terms = append(terms, readableTerm)
	}
	for _, r := range rows {
		if r.Doubt != (term{}) {
			terms = appendNew(terms, r.Doubt)
		}
	}
	return terms
}
