package model

// Segment is the metadata of a log segment. Slices of segments are in offset order, with the active
// segment last.
type Segment struct {
	Base         Offset  // base offset, as in the file name
	Size         Bytes   // of the .log file only, as FileRecords.sizeInBytes counts
	Largest      Instant // largest batch maxTimestamp; valid if HasTimestamp
	ModTime      Instant // last write to the .log file
	HasTimestamp bool    // false if the segment is empty or no batch has a timestamp
}

// LargestTimestamp returns the timestamp that retention.ms applies to: the largest record timestamp, or else
// the file's modification time (LogSegment.largestTimestamp).
func (s *Segment) LargestTimestamp() Instant {
	if s.HasTimestamp {
		return s.Largest
	}
	return s.ModTime
}

// Upper returns the exclusive end of segment i: the next base offset, or the log end for the active
// segment. The high watermark must reach it before the segment can be deleted.
func Upper(segments []Segment, i int, end Offset) Offset {
	if i+1 < len(segments) {
		return segments[i+1].Base
	}
	return end
}

// TotalSize returns the size that retention.bytes applies to: all .log files, including the active
// segment (UnifiedLog.size).
func TotalSize(segments []Segment) Bytes {
	var sum Bytes
	for i := range segments {
		sum += segments[i].Size
	}
	return sum
}
