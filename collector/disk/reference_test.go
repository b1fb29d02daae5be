package disk_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
)

// reference is the result of a naive scan of every batch, without indexes.
type reference struct {
	size         int64 // end of the last valid batch
	complete     bool  // no bytes follow it
	increasing   bool  // offsets increase
	timestamps   map[model.Offset]model.Instant
	last         model.Instant // of the last batch
	largest      model.Instant
	hasTimestamp bool
}

func referenceOf(log []byte, base model.Offset) reference {
	t := reference{increasing: true, timestamps: map[model.Offset]model.Instant{}, last: -1}
	for rest := log; len(rest) >= 26; rest = log[t.size:] {
		length := int32(binary.BigEndian.Uint32(rest[8:]))
		if length <= 0 || int64(length)+12 > int64(len(rest)) {
			break
		}
		first, timestamp := model.Offset(binary.BigEndian.Uint64(rest)), model.Instant(-1)
		to := first
		switch {
		case rest[16] == 2 && length >= 49:
			to += model.Offset(int32(binary.BigEndian.Uint32(rest[23:])))
			timestamp = model.Instant(binary.BigEndian.Uint64(rest[35:]))
		case rest[16] == 1:
			timestamp = model.Instant(binary.BigEndian.Uint64(rest[18:]))
		case rest[16] != 0:
			t.complete = false
			return t
		}
		if first < base || to < first {
			t.increasing = false
			return t
		}
		t.size, base, t.last = t.size+12+int64(length), to+1, timestamp
		if timestamp >= 0 {
			t.timestamps[to] = timestamp
			t.largest, t.hasTimestamp = max(t.largest, timestamp), true
		}
	}
	t.complete = t.size == int64(len(log))
	return t
}

// entries decodes a time index up to its zero padding.
func entries(index []byte) (out []record) {
	for ; len(index) >= 12 && !bytes.Equal(index[:12], make([]byte, 12)); index = index[12:] {
		out = append(out, record{model.Offset(int32(binary.BigEndian.Uint32(index[8:]))), model.Instant(binary.BigEndian.Uint64(index))})
	}
	return out
}

// matchesTruncatedIndex reports whether got is what a broker would load from a truncated index: entries increase, the
// last is correct, and the last batch is not newer.
func (t *reference) matchesTruncatedIndex(index []byte, base model.Offset, got model.Segment) bool {
	newest := model.Instant(-1)
	for _, e := range entries(index) {
		if e.timestamp <= newest {
			return false
		}
		newest = e.timestamp
		if got.HasTimestamp && e.timestamp == got.Largest {
			return t.has(base+e.offset, e.timestamp) && t.last <= e.timestamp
		}
	}
	return false
}

// has reports whether a batch with the timestamp ends at or after offset.
func (t *reference) has(offset model.Offset, timestamp model.Instant) bool {
	for last, s := range t.timestamps {
		if s == timestamp && last >= offset {
			return true
		}
	}
	return false
}

// check compares the reader's result with the reference.
func (t *reference) check(log, index []byte, got model.Segment, active bool) error {
	switch {
	case !active && got.Size != model.Bytes(len(log)):
		return fmt.Errorf("size %d of %d", got.Size, len(log))
	case got.HasTimestamp && !containsTimestamp(log, got.Largest):
		return fmt.Errorf("timestamp %d is nowhere in the log", got.Largest)
	case !t.increasing || !t.complete && !active:
		return nil // the reference stops at the damage
	case active && t.size < int64(got.Size):
		return nil // the indexes let the reader skip the damage
	case active && got.Size != model.Bytes(t.size):
		return fmt.Errorf("read up to %d of %d", got.Size, t.size)
	case got.HasTimestamp == t.hasTimestamp && (!t.hasTimestamp || got.Largest == t.largest), t.matchesTruncatedIndex(index, got.Base, got):
		return nil
	}
	return fmt.Errorf("timestamp %d (%t), by its batches %d (%t)", got.Largest, got.HasTimestamp, t.largest, t.hasTimestamp)
}

// containsTimestamp reports whether the encoded timestamp occurs anywhere in the log.
func containsTimestamp(log []byte, timestamp model.Instant) bool {
	return bytes.Contains(log, binary.BigEndian.AppendUint64(nil, uint64(timestamp)))
}

// referenceCheckpoint is a naive checkpoint parser that returns the test partition's offset.
func referenceCheckpoint(text []byte) (offset model.Offset, ok bool) {
	lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	seen := map[string]bool{}
	if len(lines) < 2 || strings.TrimSuffix(lines[0], "\r") != "0" {
		return 0, false
	}
	for _, line := range lines[2:] {
		words := strings.Fields(line)
		if len(words) != 3 {
			return 0, false
		}
		n, err := strconv.ParseUint(words[1], 10, 31)
		at, wrong := strconv.ParseUint(words[2], 10, 63)
		if err != nil || wrong != nil {
			return 0, false
		}
		seen[fmt.Sprint(words[0], " ", n)] = true
		if words[0] == key.Topic && int32(n) == key.Partition {
			offset, ok = model.Offset(at), true
		}
	}
	if count, err := strconv.Atoi(strings.TrimSuffix(lines[1], "\r")); err != nil || count != len(seen) || len(lines)-2 != count {
		return 0, false
	}
	return offset, ok
}

func TestReference(t *testing.T) {
	log := batches(record{5, 100}, record{6, 300}, record{7, 200})
	if got := referenceOf(log, 5); got.size != 300 || !got.complete || got.largest != 300 || got.last != 200 {
		t.Errorf("%+v", got)
	}
	if got := referenceOf(log[:250], 5); got.complete || got.size != 200 {
		t.Errorf("%+v", got)
	}
	wrong := referenceOf(log, 5)
	if wrong.check(log, nil, model.Segment{Base: 5, Size: 300, Largest: 200, HasTimestamp: true}, false) == nil {
		t.Error("a timestamp that is too old was accepted")
	}
	if offset, ok := referenceCheckpoint([]byte("0\n1\nor-ders 3 77\n")); offset != 77 || !ok {
		t.Error(offset, ok)
	}
}
