package model

// Operators write "keep forever" as -1 or as some huge number. From these values on, a limit counts
// as none in forecasts, advice and metrics. Decide still applies it, as a broker does.
const (
	// UnlimitedAge is 100 years: even a record with timestamp 0 is kept until 2069. A forecast
	// duration of that length also counts as never.
	UnlimitedAge Millis = 100 * 365 * 24 * 3_600_000
	// UnlimitedSize is an exabyte, in one partition.
	UnlimitedSize Bytes = 1e18
)

// TimeLimit returns retention.ms. ok is false if records are never deleted by age; see UnlimitedAge.
func (s Settings) TimeLimit() (d Millis, ok bool) {
	return s.RetentionMs, s.Limited() && limitsAge(s.RetentionMs)
}

// SizeLimit returns retention.bytes. ok is false if records are never deleted by size; see UnlimitedSize.
func (s Settings) SizeLimit() (b Bytes, ok bool) {
	return s.RetentionBytes, s.Limited() && limitsSize(s.RetentionBytes)
}

func limitsAge(d Millis) bool { return d >= 0 && d < UnlimitedAge }

func limitsSize(b Bytes) bool { return b >= 0 && b < UnlimitedSize }

// Normalized returns the settings with -1 for a retention.ms or retention.bytes that counts as no limit,
// and with other durations capped at UnlimitedAge, so that sums of them do not overflow.
func (s Settings) Normalized() Settings {
	if !limitsAge(s.RetentionMs) {
		s.RetentionMs = -1
	}
	if !limitsSize(s.RetentionBytes) {
		s.RetentionBytes = -1
	}
	s.SegmentMs = min(s.SegmentMs, UnlimitedAge)
	s.SegmentJitterMs = min(s.SegmentJitterMs, UnlimitedAge)
	s.FileDeleteDelay = min(s.FileDeleteDelay, UnlimitedAge)
	return s
}

// OnDisk returns the settings with the limits that bound the log on a broker's disk: local.retention.*
// while segments are copied to remote storage, and otherwise retention.*.
func (s Settings) OnDisk() Settings {
	if s.Tiered && !s.RemoteCopyDisabled {
		s.RetentionMs, s.RetentionBytes = s.LocalLimits()
	}
	return s
}
