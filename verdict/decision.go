package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Decision has everything that the message of an alert says, as data. The package wording turns it into sentences and
// commands. Several verdicts may share a Decision, so it is read-only.
type Decision struct {
	Alert AlertName // Alert is empty for a verdict that only lacks a forecast.
	Risk  Risk
	Cause Cause
	// HasDeadline is set if the alert's deadline is a time. That time is no part of the message, because it keeps changing.
	HasDeadline bool
	AtMost      bool // AtMost is as in Verdict, but is set only with HasDeadline.
	// IsDue is set if the alert's deadline has come, or is unknown.
	IsDue bool
	// Severity is that of the alert, or empty without one.
	Severity Severity

	Evidence Evidence // Evidence has the figures for Cause.
	Threat   Threat   // Threat has the figures for Risk.
	Plan     Plan
	Paging   Paging
	// Part is the part of the topic that the figures cover. It is set only on a sidecar that leaves partitions to others.
	Part model.Part
	// Address is the URL at which the command recover reaches the exporter, or "".
	Address string
	// Several is nil unless the alert is about a whole group.
	Several *Several

	// Saved is set for an alert from the state file that no report has updated yet. The file has the message in place of
	// its figures.
	Saved *Text
}

// Paging is what the reader of an alert must know about the page of the same group.
type Paging uint8

// These are the values of a Paging.
const (
	PagingUnstated       Paging = iota
	PageFollows                 // The group will page unless something changes.
	NoPageForVisitor            // The group does not page, because it is a visitor.
	PageIsOpen                  // The group pages.
	NoPageByOverrides           // The overrides file limits the severity.
	NoPageByPolicy              // The policy of protect says "page: false".
	NoPageUntilConfirmed        // The deadline by retention.bytes rests on a number of offsets that deletions have not confirmed.

	// The other values are the reasons in doubtTable.

	NoPageIfRetired
	NoPageWithoutOffset
	NoPageForMarkers
	NoPageIfUnused
	NoPageIfRenewed
	NoPageUntilStopped
)

// noForecast returns the decision for a group that has no alert, and no forecast for that reason.
func noForecast(reason forecast.Reason) *Decision {
	return &Decision{Risk: Unknown, Threat: Threat{MissingReason: reason.String()}}
}

// Standing has the facts that explain why a group is not expected to read a partition, or why its offset may be wrong.
type Standing struct {
	Group, Topic string
	Kind         model.GroupKind
	Status       forecast.Status
	// StaleAge is the age of an offset from an external source that is out of date. Overtaken is set if the log start has
	// passed that offset.
	StaleAge  model.Maybe[model.Millis]
	Overtaken bool
}

// StandingOf returns the standing of a group on the partition of f.
func StandingOf(f *forecast.Pair) Standing {
	offsetsInLog := f.Log.End.Or(0) - f.Log.Start.Or(0)
	return Standing{
		Group: f.Key.Group, Topic: f.Key.Topic, Kind: f.Standing.GroupKind, Status: f.Status, StaleAge: f.Quality.StaleAge,
		Overtaken: f.Lag().Or(0) > offsetsInLog, // For stale offsets, Lag also counts deleted offsets.
	}
}
