// Package readers follows each group on each topic, which is called a reader: whether it must read, where it is on each
// partition, when its offsets expire, and what it has lost. It predicts no deletion.
//
// A [Set] stores one object for each reader, with the state of its pairs (package pairstate). [Set.Observe] lists the steps of
// a poll in order. What the operator has said comes in as [Rules].
//
//	set.go, store.go            the readers, and their committed offsets
//	arrivals.go, uncommitted.go where a group should begin on a partition without a commit
//	older.go                    the records before that, if the group has read such records elsewhere
//	vanished.go, expired.go     whether a missing offset has expired or was deleted, and what is lost after an expiry
//	remembered.go               how a group's offsets get into package remembered, and back when it returns
//	deletedtopics.go            what is lost with a topic that was deleted and created again
//	recreated.go                the position 0 on such a topic
//	newtopics.go                topics that a group's members have, and on which it has never committed
//	lastoffsets.go              the offsets that the protect command has saved
//	bytopic.go, stopped.go      when offsets expire, also for a group that was found stopped
//	replaced.go, siblings.go    groups that have taken over from another, or share a topic's partitions
//	lossreport.go, rewind.go    the loss records, and whether a group has gone back to skipped records
//	saved.go, state.go          what is kept without a poll that shows it, and across restarts
//
// An [Index] hands the readers to package forecast, with an [Entry] for each pair that a report covers.
package readers
