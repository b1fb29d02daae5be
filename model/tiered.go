package model

// Copies reports whether segments are copied to the remote tier: tiered storage is on (3.6 and
// later) and remote.log.copy.disable, which exists since 3.9 (KIP-950), is not set
// (UnifiedLog.remoteLogEnabledAndRemoteCopyEnabled).
func (s Settings) Copies(release Release) bool {
	if !s.Tiered || release.Before(3, 6) {
		return false
	}
	return !s.RemoteCopyDisabled || release.Before(3, 9)
}

// LocalLimits returns local.retention.ms and local.retention.bytes, with -2 resolved to retention.*
// (UnifiedLog.localRetentionMs, localRetentionSize).
func (s Settings) LocalLimits() (d Millis, b Bytes) {
	d, b = s.LocalRetentionMs, s.LocalRetentionBytes
	if d == SameAsTotal {
		d = s.RetentionMs
	}
	if b == SameAsTotal {
		b = s.RetentionBytes
	}
	return d, b
}
