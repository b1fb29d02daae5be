package readers

import "kafka-retention-exporter/model"

// Some clients commit on all their partitions, and others only where they have read a record. If members keep a partition without
// committing there, while they do commit elsewhere, the client is of the second kind. Its first commit there then follows a
// record, even if it sends no leader epoch that shows so.

// observeAssignments notes which partitions were assigned to the groups that have just committed on only some of them, and whether
// they have read older records. It must run after the pairs have been updated. previous is nil at the first poll.
func (rs *Set) observeAssignments(previous *model.Snapshot) {
	if previous == nil {
		return
	}
	for _, reader := range rs.partlyCommitted {
		rs.observeOlderReads(reader, previous)
		if !rs.groups.HasRunSinceLastPoll(reader.Group) {
			continue
		}
		noted, partitions := rs.assignedWhileCommitting(reader), rs.snapshot.Topics[reader.Topic].Partitions
		if noted >= partitions {
			continue
		}
		before, now := previous.Groups[reader.Group], rs.snapshot.Groups[reader.Group]
		assigned := min(countAssigned(&before, reader.Topic), countAssigned(&now, reader.Topic))
		for key, pair := range rs.pairsOn(reader) {
			if assigned > noted && hasAdvanced(&before, &now, key.PartitionKey) {
				pair.SetAssignedWhileCommitting(assigned)
				break
			}
		}
	}
}

// assignedWhileCommitting returns how many partitions of a topic, from 0 on, a group has had while it committed on some of them.
func (rs *Set) assignedWhileCommitting(reader model.ReaderKey) (most int32) {
	for _, pair := range rs.pairsOn(reader) {
		most = max(most, pair.AssignedWhileCommitting())
	}
	return most
}

// countAssigned returns how many partitions of a topic, from 0 on, are assigned to a group's members. Members that have yet to
// notice an added partition lack the last ones.
func countAssigned(g *model.Group, topic string) (count int32) {
	for g.Assigned.Has(model.PartitionKey{Topic: topic, Partition: count}) {
		count++
	}
	return count
}

// hasAdvanced reports whether a group has a first or a higher offset on a partition, compared with an earlier poll.
func hasAdvanced(before, now *model.Group, key model.PartitionKey) bool {
	old, hadOffset := before.Offsets.Get(key).Get()
	commit, hasOffset := now.Offsets.Get(key).Get()
	_, wasRead := before.OffsetsRead.Get()
	return wasRead && hasOffset && (!hadOffset || commit.Offset > old.Offset)
}
