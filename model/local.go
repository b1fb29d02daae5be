package model

// LocalReplica is a replica as read from its files in a broker's log dir.
type LocalReplica struct {
	TopicID TopicID // from partition.metadata; zero if missing
	Dir     string  // the log dir it is in
	// Segments is in offset order; the last is active. Timestamps cover what had been written to the
	// files when they were read.
	Segments []Segment
	// First is the largest timestamp of the log's first batch; unknown if the log is empty.
	First Maybe[Instant]
	// Start is the log start offset from the broker's checkpoint file, which is written every minute
	// and on DeleteRecords. Without an entry it is the first segment's base.
	Start Offset
	// HighWatermark is from the broker's checkpoint file, which is written every few seconds.
	HighWatermark Maybe[Offset]
	// Below describes the offset just below the log start.
	Below Below
	// Tail is unknown while the log is growing.
	Tail Maybe[Tail]
	// Differs is set if the files disagree with the broker's responses for longer than one poll
	// explains.
	Differs Maybe[Difference]
	// Deleted is the size of deleted segments whose files have not been removed yet.
	Deleted Bytes
}

// Below records whether offset Start-1 was a transaction marker. Marker is unknown if that offset
// was never read.
type Below struct {
	Start  Offset
	Marker Maybe[bool]
}

// Tail is the end of a log: offsets in [RecordsEnd, End) are transaction markers or aborted records.
type Tail struct {
	RecordsEnd, End Offset
}

// Difference is a mismatch between a replica's files (Files) and the leader's response (Told).
type Difference struct {
	Of          Differing
	Files, Told int64 // offsets or bytes
}

// Differing is the quantity that a Difference concerns.
type Differing int

// The log start differs only if the files begin after it, because it may lie inside the first
// segment. Sizes are compared on the leader only.
const (
	DifferingStart Differing = iota + 1
	DifferingSize
)

// Size returns the size of all segments, as DescribeLogDirs counts it.
func (r *LocalReplica) Size() Bytes {
	return TotalSize(r.Segments)
}

// LocalBroker is the content of one broker's log dirs.
type LocalBroker struct {
	ID        BrokerID
	ClusterID string
	// Replicas excludes future, deleted and stray replicas.
	Replicas map[PartitionKey]*LocalReplica
}

// LeaderFiles returns the leader's segment files, as read from a local log directory. It returns nil if this poll has
// not read them. It also returns nil if they have another topic id or disagree with the broker's responses (Differs),
// because they are then not the log that the broker is serving.
func (s *Snapshot) LeaderFiles(p *Partition) *LocalReplica {
	broker, ok := s.Local.FreshSince(s.Started)
	if !ok || !p.LeaderKnown || broker.ID != p.Leader {
		return nil
	}
	replica := broker.Replicas[p.Key]
	if replica == nil || len(replica.Segments) == 0 {
		return nil
	}
	if replica.TopicID != p.TopicID || replica.Differs.IsKnown() {
		return nil
	}
	return replica
}
