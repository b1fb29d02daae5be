package remote

import (
	"testing"

	"kafka-retention-exporter/model"
)

const (
	kib model.Bytes   = 1024
	far model.Instant = 1 << 50
)

type change func(*model.Settings)

func ms(d model.Millis) change     { return func(s *model.Settings) { s.RetentionMs = d } }
func bytes(b model.Bytes) change   { return func(s *model.Settings) { s.RetentionBytes = b } }
func policy(p model.Policy) change { return func(s *model.Settings) { s.Policy = p } }

func release(minor int) model.Release { return model.Release{Major: 4, Minor: minor} }

// tiered returns the settings of a tiered topic that has no limits but those of the changes.
func tiered(changes ...change) model.Settings {
	s := model.DefaultSettings()
	s.Tiered, s.RetentionMs = true, -1
	for _, apply := range changes {
		apply(&s)
	}
	return s
}

// remoteSegments returns n uploaded segments of ten records and 1 KiB, with timestamps 1 ms apart.
func remoteSegments(n int) []Segment {
	var remote []Segment
	for i := range n {
		base := model.Offset(10 * i)
		remote = append(remote, Segment{Base: base, Last: base + 9, Size: kib, Largest: model.Instant(1000 + i)})
	}
	return remote
}

func TestDecide(t *testing.T) {
	for _, c := range []struct {
		name      string
		remote    []Segment
		localOnly model.Bytes
		start     model.Offset
		settings  model.Settings
		now       model.Instant
		release   model.Release

		deleted   int
		wantStart model.Offset
	}{
		{name: "exactly retention.ms in 4.2", remote: remoteSegments(3), settings: tiered(ms(500)), now: 1500, release: release(2), deleted: 1, wantStart: 10},
		{name: "exactly retention.ms in 4.3", remote: remoteSegments(3), settings: tiered(ms(500)), now: 1500, release: release(3)},
		{name: "a millisecond later in 4.3", remote: remoteSegments(3), settings: tiered(ms(500)), now: 1501, release: release(3), deleted: 1, wantStart: 10},
		{name: "size", remote: remoteSegments(50), localOnly: 512, settings: tiered(bytes(27*kib + 512)), deleted: 23, wantStart: 230},
		{name: "excess one byte short of a whole segment", remote: remoteSegments(50), localOnly: 511, settings: tiered(bytes(27*kib + 512)), deleted: 22, wantStart: 220},
		{name: "exactly the limit", remote: remoteSegments(50), localOnly: 512, settings: tiered(bytes(50*kib + 512))},
		{name: "a huge limit still applies", remote: remoteSegments(1), settings: tiered(ms(model.UnlimitedAge)), now: model.Instant(model.UnlimitedAge + 1001), deleted: 1, wantStart: 10},
		{name: "nothing uploaded", localOnly: 100 * kib, settings: tiered(ms(0), bytes(0)), now: far},
		{name: "nothing in excess keeps even an empty segment", remote: []Segment{{Base: 0, Last: 9}}, settings: tiered(bytes(0))},
		{name: "below the start", remote: remoteSegments(5), start: 20, settings: tiered(), deleted: 2, wantStart: 20},
		{name: "kept if its last record is at the log start", remote: remoteSegments(5), start: 19, settings: tiered(), deleted: 1, wantStart: 19},
		{name: "start deletions do not reduce the excess", remote: remoteSegments(5), start: 10, settings: tiered(bytes(3 * kib)), deleted: 3, wantStart: 30},
		{name: "time deletions reduce the excess", remote: remoteSegments(5), settings: tiered(ms(500), bytes(3*kib)), now: 1502, deleted: 2, wantStart: 20},
		{name: "the empty policy expires by time like delete", remote: remoteSegments(5), settings: tiered(ms(500), policy(model.PolicyNone)), now: 1502, deleted: 2, wantStart: 20},
		{name: "the empty policy expires by size like delete", remote: remoteSegments(5), settings: tiered(bytes(3*kib), policy(model.PolicyNone)), now: 1, deleted: 2, wantStart: 20},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := Decide(c.remote, c.localOnly, c.start, c.settings, c.now, c.release)
			if got.Deleted != c.deleted || got.Start != c.wantStart {
				t.Errorf("deleted %d, start %d; want %d, %d", got.Deleted, got.Start, c.deleted, c.wantStart)
			}
			sum := 0
			for _, share := range got.Shares {
				sum += share.Segments
			}
			if sum != got.Deleted {
				t.Errorf("shares %v of %d deleted", got.Shares, got.Deleted)
			}
		})
	}
}

func TestLocalOnlySizeCountsAOneRecordSegmentTwice(t *testing.T) {
	segments := []model.Segment{{Base: 0, Size: 1}, {Base: 10, Size: 2}, {Base: 11, Size: 4}}
	for _, c := range []struct {
		name     string
		uploaded model.Maybe[model.Offset]
		want     model.Bytes
	}{
		{"nothing known", model.Maybe[model.Offset]{}, 7},
		{"ten records uploaded", model.Known[model.Offset](9), 6},
		{"the one-record segment uploaded", model.Known[model.Offset](10), 6},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := LocalOnlySize(segments, c.uploaded); got != c.want {
				t.Errorf("%d bytes, want %d", got, c.want)
			}
		})
	}
}
