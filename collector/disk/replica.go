package disk

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"kafka-retention-exporter/model"
)

// replica is the cached state of one partition directory.
type replica struct {
	key            model.PartitionKey
	path           string
	logDir         string
	topic          model.TopicID
	listed         listing
	bases          []model.Offset
	segments       []segment       // parallel to bases
	activePath     string          // cached path of the active segment
	published      []model.Segment // immutable copy of segments for snapshots; nil if outdated
	deleted        model.Bytes
	firstTimestamp model.Maybe[model.Instant]
	valid          bool         // the last read succeeded
	firstBase      model.Offset // base of the segment that firstTimestamp was read from
	below          model.Maybe[model.Below]
	tail           logTail
}

// listing records a directory's modification time and when it was listed.
type listing struct{ modTime, at time.Time }

// modTimeGranularity is the coarsest file system clock supported. Two changes within it may leave the same
// modification time.
const modTimeGranularity = 2 * time.Second

// isCurrent reports whether the directory is certainly unchanged since the listing.
func (l listing) isCurrent(modTime time.Time) bool {
	return !l.at.IsZero() && l.modTime.Equal(modTime) && l.at.Sub(modTime) > modTimeGranularity
}

// maxAttempts limits how often a directory is listed again because the broker removed files during the
// read.
const maxAttempts = 4

// read updates the replica. A removed directory makes it invalid but is not an error: the next
// listing of the log dir drops it.
func (r *replica) read(f *dirReader, now time.Time, logStart model.Offset) (err error) {
	r.valid = false
	f.path = r.path
	for range maxAttempts {
		if err = r.readOnce(f, now, logStart); !errors.Is(err, fs.ErrNotExist) {
			if r.valid = err == nil; r.valid {
				r.readTail(f)
			}
			return err
		}
		if _, statErr := f.modTime(); errors.Is(statErr, fs.ErrNotExist) {
			return nil
		}
		r.listed = listing{}
	}
	return err
}

func (r *replica) readOnce(f *dirReader, now time.Time, logStart model.Offset) error {
	modTime, err := f.modTime()
	if err != nil {
		return fmt.Errorf("stat replica: %w", err)
	}
	if r.listed.isCurrent(modTime) {
		if err := r.readActive(f); err != nil {
			return err
		}
		return r.readBelow(f, logStart, nil)
	}
	if err := f.enter(); err != nil {
		return fmt.Errorf("list replica: %w", err)
	}
	defer f.leave()
	r.listed = listing{} // list again if this attempt fails
	if err := r.list(f); err != nil {
		return err
	}
	before := r.segments
	if err := r.readSegments(f); err != nil {
		return err
	}
	if err := r.readBelow(f, logStart, before); err != nil {
		return err
	}
	r.listed = listing{modTime, now}
	return nil
}

// list finds the segment bases and sums the sizes of the .log.deleted files.
func (r *replica) list(f *dirReader) error {
	names, err := f.names()
	if err != nil {
		return fmt.Errorf("list replica: %w", err)
	}
	r.bases, r.deleted, r.activePath = make([]model.Offset, 0, len(names)/3), 0, "" // most segments have three files
	for _, name := range names {
		if base, ok := baseOf(name, logSuffix); ok {
			r.bases = append(r.bases, base)
		} else if _, ok := baseOf(name, logSuffix+deletedSuffix); ok {
			if l, err := f.stat(name); err == nil { // it may have been unlinked since
				r.deleted += model.Bytes(l.size)
			}
		}
	}
	slices.Sort(r.bases)
	if r.topic == (model.TopicID{}) {
		r.topic = readTopicID(f)
	}
	return nil
}

// readSegments updates the segments after a new listing. A closed segment is read again only if its
// size or modification time changed, as after compaction.
func (r *replica) readSegments(f *dirReader) (err error) {
	segments := make([]segment, len(r.bases))
	for i, base := range r.bases {
		known := r.cachedSegment(base)
		if i == len(r.bases)-1 {
			segments[i], err = readActive(f, base, known)
		} else {
			segments[i], err = r.readClosed(f, base, known)
		}
		if err != nil {
			r.segments, r.published = segments[:i], nil // those need not be read again
			return err
		}
	}
	r.segments, r.published = segments, nil
	return r.updateFirstTimestamp(f)
}

func (r *replica) readClosed(f *dirReader, base model.Offset, known *segment) (segment, error) {
	if known != nil && !known.active {
		l, err := f.stat(segmentFile(base, logSuffix))
		if err != nil {
			return segment{}, fmt.Errorf("stat segment: %w", err)
		}
		if known.unchanged(l) {
			return *known, nil
		}
	}
	return readClosed(f, base)
}

// readActive reads the batches appended to the active segment.
func (r *replica) readActive(f *dirReader) error {
	if len(r.segments) == 0 {
		return nil
	}
	active := &r.segments[len(r.segments)-1]
	if r.activePath == "" {
		r.activePath = filepath.Join(r.path, segmentFile(active.Base, logSuffix))
	}
	l, err := f.statPath(r.activePath)
	if err != nil {
		return fmt.Errorf("stat segment: %w", err)
	}
	if active.unchanged(l) {
		return nil
	}
	now, err := readActive(f, active.Base, active)
	if err != nil {
		return err
	}
	*active, r.published = now, nil
	return r.updateFirstTimestamp(f)
}

func (r *replica) cachedSegment(base model.Offset) *segment {
	i, ok := slices.BinarySearchFunc(r.segments, base, func(s segment, b model.Offset) int { return cmp.Compare(s.Base, b) })
	if !ok {
		return nil
	}
	return &r.segments[i]
}

func (r *replica) updateFirstTimestamp(f *dirReader) (err error) {
	if len(r.bases) == 0 {
		r.firstTimestamp = model.Maybe[model.Instant]{}
		return nil
	}
	if r.firstTimestamp.IsKnown() && r.firstBase == r.bases[0] {
		return nil
	}
	r.firstBase = r.bases[0]
	r.firstTimestamp, err = readFirstTimestamp(f, r.bases[0])
	return err
}

// snapshot returns an immutable view of the replica.
func (r *replica) snapshot(checkpointed checkpoints) *model.LocalReplica {
	if r.published == nil {
		r.published = make([]model.Segment, len(r.segments))
		for i := range r.segments {
			r.published[i] = r.segments[i].Segment
		}
	}
	out := &model.LocalReplica{TopicID: r.topic, Dir: r.logDir, Segments: r.published, First: r.firstTimestamp, Deleted: r.deleted}
	out.Below, _ = r.below.Get()
	out.Tail = r.tail.found
	if len(r.bases) > 0 {
		out.Start = r.bases[0]
	}
	if start, ok := checkpointed.starts[r.key]; ok {
		out.Start = max(out.Start, start)
	}
	if watermark, ok := checkpointed.watermarks[r.key]; ok {
		out.HighWatermark = model.Known(watermark)
	}
	return out
}
