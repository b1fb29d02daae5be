package model

import (
	"fmt"
	"strconv"
	"strings"
)

// Release is the Kafka release whose rules a broker follows. The zero Release is an unknown
// one and is treated as the newest.
type Release struct{ Major, Minor int }

// ParseRelease reads a release like "4.4", "3.9.1" or "4.4-IV0". What follows the minor number
// is ignored: no rule is known to differ within a minor release.
func ParseRelease(text string) (Release, error) {
	major, rest, found := strings.Cut(strings.TrimSpace(text), ".")
	if !found {
		return Release{}, fmt.Errorf("parse Kafka release %q: no minor number", text)
	}
	digits := rest
	if i := strings.IndexFunc(rest, func(r rune) bool { return r < '0' || r > '9' }); i >= 0 {
		digits = rest[:i]
	}
	var r Release
	var err error
	if r.Major, err = parseNumber(major); err != nil {
		return Release{}, fmt.Errorf("parse Kafka release %q: %w", text, err)
	}
	if r.Minor, err = parseNumber(digits); err != nil {
		return Release{}, fmt.Errorf("parse Kafka release %q: %w", text, err)
	}
	return r, nil
}

func parseNumber(s string) (int, error) {
	n, err := strconv.ParseUint(s, 10, 16)
	return int(n), err
}

// Known reports whether r is not the zero Release.
func (r Release) Known() bool { return r != Release{} }

// Before reports whether the release is older than major.minor; an unknown one is not.
func (r Release) Before(major, minor int) bool {
	if !r.Known() {
		return false
	}
	return r.Major < major || r.Major == major && r.Minor < minor
}

// String returns "major.minor" or "unknown".
func (r Release) String() string {
	if !r.Known() {
		return "unknown"
	}
	return strconv.Itoa(r.Major) + "." + strconv.Itoa(r.Minor)
}

// ruleOrder returns the order of the rules in a retention check. Since 3.0 the time rule runs last,
// so it continues past an unexpired segment that another rule has just deleted (KAFKA-12177,
// UnifiedLog.deleteOldSegments; before: Log.deleteOldSegments).
func (r Release) ruleOrder() [3]Rule {
	if r.Before(3, 0) {
		return [3]Rule{RuleTime, RuleSize, RuleStart}
	}
	return [3]Rule{RuleStart, RuleSize, RuleTime}
}

// runs reports whether a rule applies under a cleanup policy. Without "delete" only the start rule
// applies, and only since 2.1 (Log.deleteOldSegments).
func (r Release) runs(rule Rule, policy Policy) bool {
	if policy.Deletes() {
		return true
	}
	return rule == RuleStart && !r.Before(2, 1)
}

// The minimum segment size is 1 MiB in recent releases and LegacyRecord.RECORD_OVERHEAD_V0 before.
const (
	mebibyte         Bytes = 1 << 20
	recordOverheadV0 Bytes = 14
)

// MinTopicSegmentBytes returns the minimum segment.bytes: 1 MiB since 4.1 (LogConfig, KIP-1030). It
// does not apply to internal.segment.bytes.
func (r Release) MinTopicSegmentBytes() Bytes {
	if r.Before(4, 1) {
		return recordOverheadV0
	}
	return mebibyte
}
