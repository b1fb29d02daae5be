// Package reset finds the losses that auto.offset.reset hides.
//
// A running consumer that retention overtakes first processes what it has already fetched. Its next
// fetch fails, it moves to the log start (earliest) or the log end (latest), and it commits from there.
// A committed offset below the log start therefore does not prove a loss, and one above it does not
// rule one out. The evidence is a jump: a commit that advances further than the group can have read.
//
// A Tracker follows one group on one partition and returns a Gap for each jump over deleted offsets.
// docs/guide/limits.md lists the cases that offsets cannot decide.
package reset
