package kafkalog

import (
	"errors"
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
)

// Errors returned by Log. Compare with errors.Is.
var (
	ErrOffsetOutOfRange = errors.New("offset out of range")
	ErrPolicyViolation  = errors.New("policy violation")
	ErrOffsetOrder      = errors.New("offsets out of order")
)

// Log simulates one replica's log. It rolls, deletes and reloads exactly like Kafka's UnifiedLog,
// but stores segment metadata only, so its memory is proportional to the live segments. Methods
// take the broker's time as a parameter. Truncation, compaction and tiered storage
// are not simulated. It is not safe for concurrent use.
type Log struct {
	settings model.Settings
	release  model.Release
	jitter   func(bound model.Millis) model.Millis
	segments []model.Segment
	active   Active
	at       model.Marks
	size     model.Bytes
	dropped  int // segments deleted since the slice was last copied
}

// NewLog returns a log with one empty segment at offset 0. Zero settings are taken literally, so
// start from model.DefaultSettings. The log follows the newest Kafka release until SetRelease.
func NewLog(s model.Settings, now model.Instant) *Log {
	l := &Log{settings: s}
	l.roll(now, 0)
	return l
}

// SetRelease makes the log follow the rules of another Kafka release from now on.
func (l *Log) SetRelease(r model.Release) { l.release = r }

// SetJitter sets the jitter source for new segments. draw must return a value in [0, bound). By
// default jitter is 0.
func (l *Log) SetJitter(draw func(bound model.Millis) model.Millis) { l.jitter = draw }

// Configure applies a config change. Retention limits take effect at the next retention check,
// segment.bytes and segment.ms at the next append, and index sizes and jitter at the next segment.
func (l *Log) Configure(s model.Settings) { l.settings = s }

// Settings returns the current config.
func (l *Log) Settings() model.Settings { return l.settings }

// Append appends a batch, first rolling the active segment if the broker would (UnifiedLog.append,
// maybeRoll). The batch may leave an offset gap, as on a follower. Append neither moves the high
// watermark nor checks the produce limits on size and timestamps. It returns ErrOffsetOrder and
// changes nothing if the batch begins below the log end, ends before it begins, or is empty.
func (l *Log) Append(now model.Instant, b Batch) error {
	if b.Base < l.at.End || b.Last < b.Base || b.Size <= 0 {
		return fmt.Errorf("append offsets %d to %d in %d bytes at log end %d: %w", b.Base, b.Last, b.Size, l.at.End, ErrOffsetOrder)
	}
	if _, ok := DecideRoll(l.segments[len(l.segments)-1], l.active, b, l.settings, now); ok {
		l.roll(now, b.Base)
	}
	l.write(&l.segments[len(l.segments)-1], now, b)
	l.size += b.Size
	l.at.End = b.Last + 1
	return nil
}

// write puts a batch into the active segment (LogSegment.append).
func (l *Log) write(active *model.Segment, now model.Instant, b Batch) {
	if active.Size == 0 && b.HasTimestamp {
		l.active.First = model.Known(b.MaxTimestamp)
	}
	if b.HasTimestamp && (!active.HasTimestamp || b.MaxTimestamp > active.Largest) {
		active.Largest, active.HasTimestamp = b.MaxTimestamp, true
	}
	l.active.Index.addBatch(*active, b.Size)
	active.Size += b.Size
	active.ModTime = now
}

// roll makes a new empty active segment. An empty one with the same base is replaced in place
// (LocalLog.roll).
func (l *Log) roll(now model.Instant, base model.Offset) {
	fresh := model.Segment{Base: base, ModTime: now}
	if n := len(l.segments); n > 0 && l.segments[n-1].Base == base {
		l.segments[n-1] = fresh
	} else {
		l.segments = append(l.segments, fresh)
	}
	l.active = Active{
		Created: now,
		Jitter:  l.drawJitter(),
		Index:   IndexFill{Limit: l.settings.SegmentIndexBytes, Interval: l.settings.IndexIntervalBytes},
	}
}

// drawJitter mirrors LogConfig.randomSegmentJitter. The result is less than segment.ms.
func (l *Log) drawJitter() model.Millis {
	bound := min(l.settings.SegmentJitterMs, l.settings.SegmentMs)
	if l.jitter == nil || bound <= 0 {
		return 0
	}
	return l.jitter(bound)
}

// CheckResult is the outcome of Log.CheckRetention.
type CheckResult struct {
	model.Verdict
	Freed model.Bytes // .log bytes of the deleted segments; on disk until file.delete.delay.ms later
}

// CheckRetention runs one retention check (UnifiedLog.deleteOldSegments).
func (l *Log) CheckRetention(now model.Instant) CheckResult {
	verdict := model.Decide(l.segments, l.at, l.settings, now, l.release)
	if verdict.Roll {
		l.roll(now, l.at.End)
	}
	freed := model.TotalSize(l.segments[:verdict.Deleted])
	l.drop(verdict.Deleted)
	l.size -= freed
	l.at.Start = verdict.Start
	return CheckResult{verdict, freed}
}

// drop removes the first n segments. It frees their memory once they outnumber the live ones, which
// keeps the amortized cost constant.
func (l *Log) drop(n int) {
	l.segments = l.segments[n:]
	if l.dropped += n; l.dropped > len(l.segments) {
		l.segments = slices.Clone(l.segments)
		l.dropped = 0
	}
}

// DeleteRecords raises the log start offset to before, or to the high watermark for -1
// (Partition.deleteRecordsOnLeader). Segments remain until the next retention check. It returns
// ErrOffsetOutOfRange above the high watermark, and ErrPolicyViolation if the policy is compact.
func (l *Log) DeleteRecords(before model.Offset) error {
	if l.settings.Policy == model.PolicyCompact {
		return fmt.Errorf("delete records before %d under policy %s: %w", before, l.settings.Policy, ErrPolicyViolation)
	}
	if before == toHighWatermark {
		before = l.at.HighWatermark
	}
	if before < 0 {
		return fmt.Errorf("delete records before %d: %w", before, ErrOffsetOutOfRange)
	}
	return l.RaiseStart(before)
}

// toHighWatermark is DeleteRecordsRequest.HIGH_WATERMARK.
const toHighWatermark = -1

// RaiseStart raises the log start offset under any policy, as a follower does with the leader's log
// start (UnifiedLog.maybeIncrementLogStartOffset). It ignores a lower offset and returns
// ErrOffsetOutOfRange above the high watermark.
func (l *Log) RaiseStart(start model.Offset) error {
	if start > l.at.HighWatermark {
		return fmt.Errorf("raise log start to %d beyond high watermark %d: %w", start, l.at.HighWatermark, ErrOffsetOutOfRange)
	}
	l.at.Start = max(l.at.Start, start)
	return nil
}

// SetHighWatermark moves the high watermark, up or down, but never outside the log
// (UnifiedLog.updateHighWatermark).
func (l *Log) SetHighWatermark(o model.Offset) {
	l.at.HighWatermark = min(max(o, l.at.Start), l.at.End)
}

// Reload simulates a clean broker restart. Segments, log start and high watermark are kept. The age
// of a segment without timestamps restarts at 0, and the indexes take the current config.
func (l *Log) Reload(now model.Instant) {
	l.active.Index.reopen(l.segments[len(l.segments)-1], l.settings)
	l.active.Created = now
	l.active.Jitter = l.drawJitter()
}

// Start is the log start offset.
func (l *Log) Start() model.Offset { return l.at.Start }

// HighWatermark is the first offset that consumers cannot read yet.
func (l *Log) HighWatermark() model.Offset { return l.at.HighWatermark }

// End is the log end offset.
func (l *Log) End() model.Offset { return l.at.End }

// Marks returns the log start offset, high watermark and log end offset.
func (l *Log) Marks() model.Marks { return l.at }

// Size returns the size of all segments, as DescribeLogDirs counts it.
func (l *Log) Size() model.Bytes { return l.size }

// Segments returns the segments, the active one last. The slice is read-only and valid until the
// log changes.
func (l *Log) Segments() []model.Segment { return l.segments }
