// Package predictor forecasts when retention deletes records that a consumer group has not read, and detects losses. It
// takes snapshots and gives a report. It has no clock and does no I/O, and it raises no alerts: package verdict decides those.
//
// For each poll, call Observe, then Lookups and Learn until no timestamp lookup is left, then Report.
// Save and Restore keep what cannot be read from Kafka again.
//
// A reader is one group on one topic, and a pair is one group on one partition. A group is required on a topic if the operator has
// said that it must read it. Each of these packages may import only those above it, and the packages in internal:
//
//	logs        For a partition: when is this offset deleted under these limits? It knows nothing of groups.
//	losses      The list of loss records: which offsets were deleted unread or skipped, and whether they can still be read.
//	remembered  Where groups should go on after Kafka has dropped their offsets, and no report has them any longer.
//	readers     For a group on a topic: must it read, where is it on each partition, when do its offsets expire, and what has it lost?
//	forecast    The results. They are a function of the logs, the readers, the limits and the time.
//
// This package passes each poll to them in that order. It also decides what to read from Kafka next: readschedule.go says which
// reads may be put off, and sampling.go whose offsets are read between two polls. nextpoll.go is the only place where a forecast
// changes what later polls see.
//
// A gap of up to three polls, from failed requests, a leader change or a restart, changes no count of lost records and lowers no
// severity. It delays a page by at most three polls. test/predictor/disturbed checks that, with these exceptions:
//
//   - A reset during the gap counts only if it jumps over more than half of what the group normally reads in that time.
//   - A slowdown during the gap, or just before a crash, can take two more polls to show.
//   - After a start, a pair is not reported until its committed offset has been read once.
//   - A group that two polls in a row lack counts as deleted. It keeps its history if it returns within ten polls.
//   - A new leader can move the estimated deletion by one retention check, or by a segment that the group was about to finish.
//
// Each package keeps its tuned constants in tuning.go. docs/design/decisions.md has the conditions of the floor.
package predictor
