package disk

import (
	"errors"
	"fmt"
	"io/fs"

	"kafka-retention-exporter/model"
)

// readActive reads the active segment, resuming from before if possible. Its largest timestamp is
// the maximum of the last time index entry and all later batches.
func readActive(f *dirReader, base model.Offset, before *segment) (segment, error) {
	s := segment{Base: base, active: true, nextOffset: base}
	log, err := f.open(segmentFile(base, logSuffix))
	if err != nil {
		return s, fmt.Errorf("read segment: %w", err)
	}
	defer log.close()
	l, err := log.stat()
	if err != nil {
		return s, fmt.Errorf("read segment: %w", err)
	}
	if before != nil && before.active && before.scanned <= l.size {
		s = *before
	}
	s.fileSize, s.ModTime = l.size, l.modTime
	if s.scanned == 0 && l.size > blockSize {
		if err := s.seekToLastIndexed(f, log); err != nil {
			return s, err
		}
	}
	if err := s.scanRest(f.window(log, s.fileSize)); err != nil {
		return s, s.wrapError(f, err)
	}
	// With log.preallocate the file is longer than its contents.
	s.Size = model.Bytes(s.scanned)
	return s, nil
}

// seekToLastIndexed skips to the last time index entry, to avoid scanning a large segment.
func (s *segment) seekToLastIndexed(f *dirReader, log file) error {
	last, ok, err := readTimeIndex(f, s.Base)
	var near int64
	if err == nil && ok {
		near, err = f.positionOf(s.Base, last.relative)
	}
	if err == nil && near > 0 {
		err = s.verifyBatch(f, f.window(log, s.fileSize), near, last)
	}
	if errors.Is(err, errDamaged) || errors.Is(err, fs.ErrNotExist) {
		return nil // scan from the beginning
	}
	if err == nil && near > 0 {
		s.scanned, s.Largest, s.HasTimestamp = near, last.timestamp, true
	}
	return err
}
