package committed

import (
	"encoding/binary"
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/compacted"
	"kafka-retention-exporter/model"
)

// Topic is the topic in which coordinators store committed offsets.
const Topic = model.OffsetsTopic

// Log holds the commits read from Topic. It is not safe for concurrent use.
type Log struct {
	watches func(group, topic string) bool
	pairs   map[model.PairKey]*history
}

// NewLog returns a Log that keeps only the commits for which watches is true.
func NewLog(watches func(group, topic string) bool) *Log {
	return &Log{watches: watches, pairs: map[model.PairKey]*history{}}
}

// Higher key versions are other record types. Higher value versions cannot be decoded.
const (
	maxKeyVersion   = 1
	maxValueVersion = 4
)

// Take applies one record.
func (l *Log) Take(r compacted.Record) {
	if len(r.Key) < 2 || binary.BigEndian.Uint16(r.Key) > maxKeyVersion {
		return
	}
	var key kmsg.OffsetCommitKey
	if err := key.ReadFrom(r.Key); err != nil || !l.watches(key.Group, key.Topic) {
		return
	}
	pair := model.PairKey{Group: key.Group, Topic: key.Topic, Partition: key.Partition}
	c, ok := decodeCommit(r.Value)
	if !ok { // a tombstone, or undecodable
		delete(l.pairs, pair)
		return
	}
	h := l.pairs[pair]
	if h == nil {
		h = &history{partition: r.Partition}
		l.pairs[pair] = h
	}
	h.add(c)
}

// decodeCommit decodes an OffsetCommitValue. ok is false if it is empty or invalid.
func decodeCommit(value []byte) (c commit, ok bool) {
	if len(value) < 2 || binary.BigEndian.Uint16(value) > maxValueVersion {
		return c, false
	}
	var v kmsg.OffsetCommitValue
	if err := v.ReadFrom(value); err != nil || v.Offset < 0 || v.CommitTimestamp < 0 {
		return c, false
	}
	c = commit{offset: model.Offset(v.Offset), at: model.Instant(v.CommitTimestamp)}
	// Clients before Kafka 2.1 could set the expiry; -1 means the broker's default.
	if v.Version == 1 && v.ExpireTimestamp >= 0 {
		c.expires = model.Known(model.Instant(v.ExpireTimestamp))
	}
	return c, true
}

// Forget drops the commits read from one partition of Topic.
func (l *Log) Forget(partition int32) {
	maps.DeleteFunc(l.pairs, func(_ model.PairKey, h *history) bool { return h.partition == partition })
}

// Times returns c with its commit and expiry times, if its offset is in the pair's history. current
// reports whether a partition of Topic has been read to its end.
func (l *Log) Times(pair model.PairKey, c model.Commit, current func(partition int32) bool) model.Commit {
	h := l.pairs[pair]
	if h == nil || !current(h.partition) {
		return c
	}
	if known, ok := h.find(c.Offset); ok {
		c.At, c.Expires = model.Known(known.at), known.expires
	}
	return c
}

// Earlier returns a pair's commit history, oldest first and including the latest commit. Later
// calls return nil. See Times for current.
func (l *Log) Earlier(pair model.PairKey, current func(partition int32) bool) []model.Passed {
	h := l.pairs[pair]
	if h == nil || h.delivered || !current(h.partition) {
		return nil
	}
	return h.deliver()
}
