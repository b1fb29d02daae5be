// Package logs answers, for a partition: when is this offset deleted under these limits? It knows offsets, and nothing of the
// groups that have committed them.
//
// A [Set] holds what the polls and the timestamp lookups have shown of each [Partition], and chooses the next lookups. A [View]
// answers questions about one partition at one instant, under its own limits or those that it is given, and changes nothing:
//
//	Facts     the offsets, the retention limits and the produce rate
//	Tail      the part of the log from an offset on, with the Deletion of that offset: its estimate, its floor and its rule
//	Outlook   what the broker deletes next, whoever reads the partition
//	Layout    the estimated segments, and when each is deleted
//
// Package audit compares these forecasts with the deletions that follow, and finds the cause of one that came before its floor.
package logs
