package expiry

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// reportFor is how long a group that expired with its offsets is still reported: long enough for someone to look.
const reportFor = model.Millis(retention.Day)

// recentPolls is how long a deleted group is remembered, in case it was only missing from the responses. A group that
// appears later than that after the last complete list may be of any age.
const recentPolls = 10

// clockSkew is by how much a coordinator's clock may be ahead of ours.
const clockSkew = model.Millis(10_000)

// A producer's clock may be ahead by the offsets' retention over producerClockDivisor. With Kafka's default, that covers
// a wrong time zone.
const producerClockDivisor = 10

// maxSpread caps LastCommit.spread at 35 years.
const maxSpread = 40

// missedChecks is how many of the coordinator's checks an offset must outlast to show that it was not due. A
// coordinator that moves starts its interval again.
const missedChecks = 2

// A member may stay in its group this long after its last commit: max.poll.interval.ms and session.timeout.ms by
// default, with a margin. For short retentions it is the retention over lingerDivisor.
const (
	maxLinger     = model.Millis(600_000)
	lingerDivisor = 10
)

// goneFor is how long an expired group is remembered, in case it returns.
const goneFor = model.Millis(7 * retention.Day)
