package segments

import (
	"math"
	"sort"

	"kafka-retention-exporter/model"
)

// File describes one segment, as read from the broker's own files.
type File struct {
	Base  model.Offset
	Size  model.Bytes // Size is the bytes in this segment.
	After model.Bytes // After is the bytes in all later segments.
	// Newest is the largest timestamp in this segment and all earlier segments. Earlier segments count because a
	// retention check stops at the first segment that it must keep.
	Newest model.Instant
}

// Files lists a replica's segments in offset order, so the active segment is last.
type Files []File

// Load returns the segments of replica r, or an empty list if r is nil. It reuses f's memory.
func (f Files) Load(r *model.LocalReplica) Files {
	f = f[:0]
	if r == nil {
		return f
	}
	after := r.Size()
	newest := model.Instant(math.MinInt64)
	for _, segment := range r.Segments {
		after -= segment.Size
		newest = max(newest, segment.LargestTimestamp())
		f = append(f, File{Base: segment.Base, Size: segment.Size, After: after, Newest: newest})
	}
	return f
}

// ClosedIndex returns the index of the segment that holds o. ok is false if o is below the first segment or in the
// active segment.
func (f Files) ClosedIndex(o model.Offset) (i int, ok bool) {
	i = sort.Search(len(f), func(i int) bool { return f[i].Base > o }) - 1
	return i, i >= 0 && i+1 < len(f)
}
