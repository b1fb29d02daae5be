package disk

import (
	"errors"
	"fmt"
	"io/fs"

	"kafka-retention-exporter/model"
)

// segment is the cached state of one log segment.
type segment struct {
	model.Segment
	fileSize int64
	// active is set if it was the last segment when read. scanned is the file position after the last
	// batch read, and nextOffset the lowest valid offset of the next batch.
	active     bool
	scanned    int64
	nextOffset model.Offset
	lastBatch  lastBatch
}

// lastBatch describes the last batch of a segment. seen is false if it has none.
type lastBatch struct {
	last    model.Offset
	control bool
	seen    bool
}

func lastBatchOf(b batch) lastBatch { return lastBatch{b.last, b.control, true} }

// unchanged reports whether the .log file has the same size and modification time as when it was read.
func (s *segment) unchanged(l fileStat) bool { return s.fileSize == l.size && s.ModTime == l.modTime }

// readClosed reads a rolled segment. Its largest timestamp is the last time index entry, which the
// broker writes at the roll and loads after a restart (LogSegment.onBecomeInactiveSegment,
// readMaxTimestampAndOffsetSoFar). If the log contradicts that entry, all batch headers are
// scanned.
func readClosed(f *dirReader, base model.Offset) (segment, error) {
	s := segment{nextOffset: base}
	log, err := f.open(segmentFile(base, logSuffix))
	if err != nil {
		return s, fmt.Errorf("read segment: %w", err)
	}
	defer log.close()
	l, err := log.stat()
	if err != nil {
		return s, fmt.Errorf("read segment: %w", err)
	}
	s.fileSize = l.size
	s.Base, s.Size, s.ModTime = base, model.Bytes(l.size), l.modTime
	buffered := f.window(log, l.size)
	last, ok, err := readTimeIndex(f, base)
	if err == nil {
		err = s.verifyTimeEntry(f, buffered, last, ok)
	}
	switch {
	case err == nil:
		s.Largest, s.HasTimestamp = last.timestamp, ok
		return s, nil
	case !errors.Is(err, errDamaged) && !errors.Is(err, fs.ErrNotExist):
		return s, err
	}
	if err := s.scanRest(buffered); err != nil {
		return s, s.wrapError(f, err)
	}
	if s.scanned != s.fileSize {
		return s, s.wrapError(f, fmt.Errorf("batches end at %d of %d bytes: %w", s.scanned, s.fileSize, errDamaged))
	}
	return s, nil
}

func (s *segment) wrapError(f *dirReader, err error) error {
	return fmt.Errorf("segment %d of %s: %w", s.Base, f.path, err)
}

// verifyByIndex checks that the entry's batch has its timestamp, and that no batch from the last offset
// index entry on is newer, which would mean a truncated time index.
func (s *segment) verifyByIndex(f *dirReader, log *window, entry timeEntry, ok bool) error {
	index, err := f.openIndex(s.Base)
	if err != nil {
		return err
	}
	defer index.close()
	indexed, err := lastIndexEntry(index)
	if err != nil {
		return err
	}
	wanted, found := s.Base+model.Offset(entry.relative), !ok
	var end tailSummary
	end.from = indexed.position
	end.to, err = scan(log, indexed.position, s.Base, func(b batch) {
		end.add(b)
		found = found || b.matches(wanted, entry.timestamp)
	})
	if err != nil {
		return err
	}
	if why := end.contradiction(s, indexed, entry, ok); why != "" {
		return fmt.Errorf("time index of segment %d of %s: %s: %w", s.Base, f.path, why, errDamaged)
	}
	s.lastBatch = end.lastBatch
	if found {
		return nil
	}
	near, err := lookUpIndex(index, entry.relative)
	if err != nil {
		return err
	}
	return s.verifyBatch(f, log, near.position, entry)
}

// tailSummary summarizes the last batches of a segment.
type tailSummary struct {
	from, to     int64
	first        model.Offset
	lastBatch    lastBatch
	newest       model.Instant
	hasTimestamp bool
}

func (t *tailSummary) add(b batch) {
	if !t.lastBatch.seen {
		t.first = b.base
	}
	t.lastBatch = lastBatchOf(b)
	if b.hasTimestamp && (!t.hasTimestamp || b.maxTimestamp > t.newest) {
		t.newest, t.hasTimestamp = b.maxTimestamp, true
	}
}

// contradiction describes how the batches contradict the indexes, or returns "".
func (t *tailSummary) contradiction(s *segment, indexed indexEntry, entry timeEntry, ok bool) string {
	offset := s.Base + model.Offset(indexed.relative)
	switch {
	case t.to != s.fileSize:
		return fmt.Sprintf("the log ends at %d of %d bytes", t.to, s.fileSize)
	case indexed.position > 0 && (!t.lastBatch.seen || t.first > offset || t.lastBatch.last < offset):
		return fmt.Sprintf("offset %d is not at %d", offset, indexed.position)
	case t.hasTimestamp && (!ok || t.newest > entry.timestamp):
		return fmt.Sprintf("a batch from %d on has timestamp %d", t.from, t.newest)
	}
	return ""
}

// matches reports whether b matches a time index entry. The entry has the batch's last offset or, in
// some Kafka releases, that of the record.
func (b batch) matches(offset model.Offset, timestamp model.Instant) bool {
	return b.base <= offset && offset <= b.last && b.hasTimestamp && b.maxTimestamp == timestamp
}

// verifyBatch scans from a file position to the entry's batch, and returns errDamaged unless it has the
// entry's timestamp.
func (s *segment) verifyBatch(f *dirReader, log *window, at int64, entry timeEntry) error {
	wanted := s.Base + model.Offset(entry.relative)
	for {
		b, err := readBatch(log, at)
		switch {
		case err != nil && !errors.Is(err, errEndOfData):
			return err
		case err == nil && b.last < wanted && b.last >= s.Base:
			at += b.size
			continue
		case err == nil && b.matches(wanted, entry.timestamp):
			return nil
		}
		return fmt.Errorf("time index of segment %d of %s: the batch with offset %d does not have timestamp %d: %w", s.Base, f.path, wanted, entry.timestamp, errDamaged)
	}
}

// scanRest reads the batch headers that have not been scanned yet.
func (s *segment) scanRest(log *window) (err error) {
	s.scanned, err = scan(log, s.scanned, s.nextOffset, func(b batch) {
		if b.hasTimestamp && (!s.HasTimestamp || b.maxTimestamp > s.Largest) {
			s.Largest, s.HasTimestamp = b.maxTimestamp, true
		}
		s.nextOffset, s.lastBatch = b.last+1, lastBatchOf(b)
	})
	return err
}
