package model_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

func seg(base model.Offset, size model.Bytes, largest model.Instant) model.Segment {
	return model.Segment{Base: base, Size: size, Largest: largest, HasTimestamp: true}
}

// withoutTimestamps returns a segment that has only a modification time.
func withoutTimestamps(base model.Offset, size model.Bytes, modTime model.Instant) model.Segment {
	return model.Segment{Base: base, Size: size, ModTime: modTime}
}

func orderedSegments() []model.Segment {
	return []model.Segment{seg(0, 100, 5000), seg(10, 100, 6000), seg(20, 50, 7000)}
}

func futureFirstSegments() []model.Segment {
	return []model.Segment{seg(0, 100, 9000), seg(10, 100, 1000), seg(20, 50, 1000)}
}

// sized returns segments of the given sizes, ten offsets and 1 ms apart.
func sized(sizes ...model.Bytes) []model.Segment {
	var s []model.Segment
	for i, size := range sizes {
		s = append(s, seg(model.Offset(10*i), size, model.Instant(i)))
	}
	return s
}

func ms(d model.Millis) func(*model.Settings) { return func(s *model.Settings) { s.RetentionMs = d } }
func bytes(b model.Bytes) func(*model.Settings) {
	return func(s *model.Settings) { s.RetentionBytes = b }
}
func policy(p model.Policy) func(*model.Settings) { return func(s *model.Settings) { s.Policy = p } }

type change = func(*model.Settings)

// with applies changes to the default settings with unlimited retention.
func with(changes ...change) model.Settings {
	s := model.DefaultSettings()
	s.RetentionMs = -1
	for _, c := range changes {
		c(&s)
	}
	return s
}

var (
	newest = model.Release{}
	kafka2 = model.Release{Major: 2, Minor: 8}
)

const (
	kib = model.Bytes(1) << 10
	mib = kib << 10
	gib = mib << 10
	day = model.Millis(24 * 60 * 60 * 1000)
	far = model.Instant(1) << 50
)

type checkCase struct {
	orderMatters bool // the outcome depends on the order of the rules

	name         string
	segments     []model.Segment
	end          model.Offset
	unreplicated model.Offset // how far the high watermark is behind the end
	start        model.Offset // if above the first base
	settings     model.Settings
	now          model.Instant
	release      model.Release

	deleted   int
	wantStart model.Offset
	roll      bool
}

func checkCases() []checkCase {
	a, b := orderedSegments(), futureFirstSegments()
	rms1000 := with(ms(1000))
	week := with(ms(7 * day))
	const t0, eightDays = model.Instant(1_700_000_000_000), model.Instant(8 * 24 * 60 * 60 * 1000)
	idempotency := []model.Segment{seg(0, 10, 1100), seg(1, 10, 1000), seg(2, 10, 1100)}
	return []checkCase{
		{name: "age exactly at the limit is kept", segments: a, end: 25, settings: rms1000, now: 6000},
		{name: "one millisecond more is deleted", segments: a, end: 25, settings: rms1000, now: 6001, deleted: 1, wantStart: 10},
		{name: "active exactly at the limit is kept", segments: a, end: 25, settings: rms1000, now: 8000, deleted: 2, wantStart: 20},
		{name: "expired active is rolled and is deleted", segments: a, end: 25, settings: rms1000, now: 8001, deleted: 3, wantStart: 25, roll: true},
		{name: "active needs HW at the end", segments: a, end: 25, unreplicated: 1, settings: rms1000, now: 8001, deleted: 2, wantStart: 20},
		{name: "HW 19", segments: a, end: 25, unreplicated: 6, settings: rms1000, now: 8001, deleted: 1, wantStart: 10},
		{name: "HW 10", segments: a, end: 25, unreplicated: 15, settings: rms1000, now: 8001, deleted: 1, wantStart: 10},
		{name: "HW 9", segments: a, end: 25, unreplicated: 16, settings: rms1000, now: 8001},
		{name: "a future timestamp blocks all later segments", segments: b, end: 25, settings: rms1000, now: 5000},
		{name: "size removes the blocker, time the rest", orderMatters: true, segments: b, end: 25, settings: with(ms(1000), bytes(150)), now: 5000, deleted: 3, wantStart: 25, roll: true},
		{name: "before 3.0 only the blocker is deleted", segments: b, end: 25, settings: with(ms(1000), bytes(150)), now: 5000, release: kafka2, deleted: 1, wantStart: 10},
		{name: "3.0 does it in one check", segments: b, end: 25, settings: with(ms(1000), bytes(150)), now: 5000, release: model.Release{Major: 3}, deleted: 3, wantStart: 25, roll: true},
		{name: "before 3.0, the next check", segments: b[1:], end: 25, start: 10, settings: with(ms(1000), bytes(150)), now: 5000, release: kafka2, deleted: 2, wantStart: 25, roll: true},
		{name: "retention.ms=0, age 0", segments: []model.Segment{seg(0, 50, 5000)}, end: 5, settings: with(ms(0)), now: 5000},
		{name: "retention.ms=0, a millisecond later", segments: []model.Segment{seg(0, 50, 5000)}, end: 5, settings: with(ms(0)), now: 5001, deleted: 1, wantStart: 5, roll: true},
		{name: "retention.ms=-1", segments: a, end: 25, settings: with(ms(-1)), now: far},
		{name: "file times where there are no timestamps", segments: []model.Segment{withoutTimestamps(0, 100, 4000), withoutTimestamps(10, 50, 4999)}, end: 15, settings: rms1000, now: 5001, deleted: 1, wantStart: 10},
		{name: "a lost time index means file time, younger", segments: []model.Segment{withoutTimestamps(0, 100, 9000), a[1], a[2]}, end: 25, settings: rms1000, now: 8001},
		{name: "a lost time index means file time, older", segments: []model.Segment{withoutTimestamps(0, 100, 4000), a[1], a[2]}, end: 25, settings: rms1000, now: 5001, deleted: 1, wantStart: 10},
		{name: "the empty active segment is kept", segments: []model.Segment{seg(0, 100, 1000), withoutTimestamps(10, 0, 0)}, end: 10, settings: rms1000, now: far, deleted: 1, wantStart: 10},
		{name: "an empty log never changes", segments: []model.Segment{withoutTimestamps(10, 0, 0)}, end: 10, start: 10, settings: with(ms(0), bytes(0)), now: far, wantStart: 10},
		{name: "a backfilled record alone is deleted at once", segments: []model.Segment{seg(0, 80, t0-eightDays)}, end: 1, settings: week, now: t0, deleted: 1, wantStart: 1, roll: true},
		{name: "a newer record keeps a backfilled one", segments: []model.Segment{seg(0, 160, t0)}, end: 2, settings: week, now: t0 + 1},
		{name: "a transaction marker keeps its segment for 7 d", segments: []model.Segment{seg(0, 160, t0)}, end: 2, settings: week, now: t0.Add(7 * day)},
		{name: "a transaction marker expires after 7 d and 1 ms", segments: []model.Segment{seg(0, 160, t0)}, end: 2, settings: week, now: t0.Add(7*day + 1), deleted: 1, wantStart: 2, roll: true},
		{name: "a future timestamp until timestamp + retention", segments: []model.Segment{seg(0, 80, 3_600_000), seg(10, 80, 0)}, end: 12, settings: rms1000, now: 3_601_000},
		{name: "a future timestamp after timestamp + retention", segments: []model.Segment{seg(0, 80, 3_600_000), seg(10, 80, 0)}, end: 12, settings: rms1000, now: 3_601_001, deleted: 2, wantStart: 12, roll: true},
		{name: "one record, then silence, at 7 d", segments: []model.Segment{seg(0, 80, t0)}, end: 1, settings: week, now: t0.Add(7 * day)},
		{name: "one record, then silence, after 7 d", segments: []model.Segment{seg(0, 80, t0)}, end: 1, settings: week, now: t0.Add(7*day + 1), deleted: 1, wantStart: 1, roll: true},
		{name: "start and time in one check", orderMatters: true, segments: idempotency, end: 3, start: 1, settings: with(ms(900)), now: 1901, deleted: 2, wantStart: 2},
		{name: "the second check deletes nothing", orderMatters: true, segments: idempotency[2:], end: 3, start: 2, settings: with(ms(900)), now: 1901, wantStart: 2},
		{name: "before 3.0 the first check deletes one", segments: idempotency, end: 3, start: 1, settings: with(ms(900)), now: 1901, release: kafka2, deleted: 1, wantStart: 1},
		{name: "before 3.0 one more in the second check", segments: idempotency[1:], end: 3, start: 1, settings: with(ms(900)), now: 1901, release: kafka2, deleted: 1, wantStart: 2},
		{name: "the start rule removes the blocker", orderMatters: true, segments: []model.Segment{seg(0, 100, 9000), seg(10, 100, 1000), seg(20, 50, 9000)}, end: 25, start: 12, settings: rms1000, now: 5000, deleted: 2, wantStart: 20},
		{name: "before 3.0 it only removes the blocker", segments: []model.Segment{seg(0, 100, 9000), seg(10, 100, 1000), seg(20, 50, 9000)}, end: 25, start: 12, settings: rms1000, now: 5000, release: kafka2, deleted: 1, wantStart: 12},
		{name: "an open transaction protects nothing", segments: a, end: 25, settings: rms1000, now: 8001, deleted: 3, wantStart: 25, roll: true},

		{name: "down to the last point at or above the limit", segments: sized(gib, gib, gib, gib/2), end: 35, settings: with(bytes(2 * gib)), now: far, deleted: 1, wantStart: 10},
		{name: "exactly the limit may remain", segments: sized(2*gib, 3*gib, 7*gib), end: 25, settings: with(bytes(10 * gib)), now: far, deleted: 1, wantStart: 10},
		{name: "the last one outlives a smaller limit", segments: sized(415, 415, 415, 415), end: 35, settings: with(bytes(300)), now: far, deleted: 3, wantStart: 30},
		{name: "limit at the total", segments: sized(100, 50), end: 15, settings: with(bytes(150)), now: far},
		{name: "limit at the bytes after", segments: sized(100, 50), end: 15, settings: with(bytes(50)), now: far, deleted: 1, wantStart: 10},
		{name: "limit one above the bytes after", segments: sized(100, 50), end: 15, settings: with(bytes(51)), now: far},
		{name: "limit 0 deletes the active segment too", segments: a, end: 25, settings: with(bytes(0)), now: 1, deleted: 3, wantStart: 25, roll: true},
		{name: "limit 0, HW 24", segments: a, end: 25, unreplicated: 1, settings: with(bytes(0)), now: 1, deleted: 2, wantStart: 20},
		{name: "limit 0, HW 20", segments: a, end: 25, unreplicated: 5, settings: with(bytes(0)), now: 1, deleted: 2, wantStart: 20},
		{name: "limit 1 leaves the active segment", segments: a, end: 25, settings: with(bytes(1)), now: 1, deleted: 2, wantStart: 20},
		{name: "an oversize active segment is kept", segments: sized(gib), end: 5, settings: with(bytes(100)), now: 1},
		{name: "a total above the limit is not enough", segments: sized(1000, 10, 10), end: 25, settings: with(bytes(500)), now: 1},
		{name: "limit at the closed bytes", segments: []model.Segment{seg(0, 100, 0), withoutTimestamps(10, 0, 0)}, end: 10, settings: with(bytes(100)), now: 1},
		{name: "limit 0 spares the empty active segment", segments: []model.Segment{seg(0, 100, 0), withoutTimestamps(10, 0, 0)}, end: 10, settings: with(bytes(0)), now: 1, deleted: 1, wantStart: 10},
		{name: "any negative limit is unlimited", segments: a, end: 25, settings: with(bytes(-7)), now: far},
		{name: "15 records, limit 10", segments: sized(50, 50, 50), end: 30, settings: with(bytes(100)), now: 1, deleted: 1, wantStart: 10},
		{name: "15 records, limit 15", segments: sized(50, 50, 50), end: 30, settings: with(bytes(150)), now: 1},
		{name: "20 segments of 10 bytes, limit 51", segments: sized(slices.Repeat([]model.Bytes{10}, 20)...), end: 200, settings: with(bytes(51)), now: 1, deleted: 14, wantStart: 140},
		{name: "size, then time up to the next blocker", segments: []model.Segment{seg(0, 100, 9000), seg(10, 100, 100), seg(20, 100, 9000), seg(30, 100, 100), seg(40, 10, 9000)}, end: 45, settings: with(ms(1000), bytes(150)), now: 5000, deleted: 2, wantStart: 20},
		{name: "only log bytes count", segments: sized(mib), end: 5, settings: with(bytes(2 * mib)), now: 1},

		{name: "the check after DeleteRecords(15)", segments: a, end: 25, start: 15, settings: with(), now: 1, deleted: 1, wantStart: 15},
		{name: "the check after DeleteRecords(20)", segments: a, end: 25, start: 20, settings: with(), now: 1, deleted: 2, wantStart: 20},
		{name: "the check after DeleteRecords(-1)", segments: a, end: 25, start: 25, settings: with(), now: 1, deleted: 2, wantStart: 25},
		{name: "limits are inert under compact", segments: a, end: 25, settings: with(policy(model.PolicyCompact), ms(1), bytes(0)), now: far},
		{name: "limits are inert under the empty policy", segments: a, end: 25, settings: with(policy(model.PolicyNone), ms(1), bytes(0)), now: far},
		{name: "compact,delete deletes", segments: a, end: 25, settings: with(policy(model.PolicyCompactDelete), ms(1000)), now: 8001, deleted: 3, wantStart: 25, roll: true},
		{name: "a follower keeps what straddles the leader's start", segments: []model.Segment{seg(0, 100, 0), seg(12, 100, 0), seg(24, 10, 0)}, end: 25, start: 10, settings: with(), now: 1, wantStart: 10},

		{name: "retention.ms=2^63-1 does not overflow", segments: a, end: 25, settings: with(ms(1<<63 - 1)), now: far},
		{name: "compact-only follows the start since 2.1", segments: a, end: 25, start: 20, settings: with(policy(model.PolicyCompact)), now: 1, deleted: 2, wantStart: 20},
		{name: "compact-only did not follow it in 2.0", segments: a, end: 25, start: 20, settings: with(policy(model.PolicyCompact)), now: 1, release: model.Release{Major: 2}, wantStart: 20},
	}
}

func (c checkCase) marks() model.Marks {
	return model.Marks{Start: max(c.start, c.segments[0].Base), HighWatermark: c.end - c.unreplicated, End: c.end}
}

func TestDecide(t *testing.T) {
	for _, c := range checkCases() {
		t.Run(c.name, func(t *testing.T) {
			got := model.Decide(c.segments, c.marks(), c.settings, c.now, c.release)
			if got.Deleted != c.deleted || got.Start != c.wantStart || got.Roll != c.roll {
				t.Errorf("deleted %d, start %d, roll %t; want %d, %d, %t", got.Deleted, got.Start, got.Roll, c.deleted, c.wantStart, c.roll)
			}
		})
	}
}

// Cases whose outcome does not depend on the order of the rules hold before 3.0 as well.
func TestDecideBefore30(t *testing.T) {
	for _, c := range checkCases() {
		if c.release.Known() || c.orderMatters {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			got := model.Decide(c.segments, c.marks(), c.settings, c.now, kafka2)
			if got.Deleted != c.deleted || got.Start != c.wantStart || got.Roll != c.roll {
				t.Errorf("deleted %d, start %d, roll %t; want %d, %d, %t", got.Deleted, got.Start, got.Roll, c.deleted, c.wantStart, c.roll)
			}
		})
	}
}

func TestVerdictNamesTheRuleOfEverySegment(t *testing.T) {
	segments := []model.Segment{seg(0, 10, 9000), seg(10, 100, 9000), seg(20, 100, 100), seg(30, 100, 100), seg(40, 60, 9000)}
	at := model.Marks{Start: 10, HighWatermark: 45, End: 45}
	want := [3]model.Share{{Rule: model.RuleStart, Segments: 1}, {Rule: model.RuleSize, Segments: 1}, {Rule: model.RuleTime, Segments: 2}}
	verdict := model.Decide(segments, at, with(ms(1000), bytes(200)), 5000, newest)
	if verdict.Shares != want {
		t.Errorf("deletions by rule are %v, want %v", verdict.Shares, want)
	}
}
