package expiry

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// reportFor is how long a group that expired with its offsets is still reported: long enough for someone to look.
const reportFor = model.Millis(retention.Day)

// recentPolls is the number of poll intervals for which a deleted group is remembered, in case it was only missing
// from the responses. It also limits the age of a complete list of groups that can prove that a group is new.
const recentPolls = 10

// clockSkew is by how much a coordinator's clock may be ahead of the exporter's clock.
const clockSkew = model.Millis(10_000)

// A producer's clock is assumed to be ahead by at most offsets.retention.minutes / producerClockDivisor. With Kafka's
// default of seven days, that covers a wrong time zone.
const producerClockDivisor = 10

// The uncertainty of a commit time is stored as a power of two. maxSpread caps it at 2^40 ms, which is 35 years.
const maxSpread = 40

// missedChecks is how many of the coordinator's expiry checks an offset must survive to prove that it was not due.
// One is not enough, because the check interval starts again when the group moves to another coordinator.
const missedChecks = 2

// A member may stay in its group for maxLinger after its last commit, which covers the defaults of max.poll.interval.ms
// and session.timeout.ms with a margin. If offsets.retention.minutes / lingerDivisor is shorter, that is used instead.
const (
	maxLinger     = model.Millis(600_000)
	lingerDivisor = 10
)

// goneFor is how long an expired group is remembered in case it returns, even if its losses are not followed.
const goneFor = model.Millis(7 * retention.Day)

// The timestamp of the last record that a stopped group has read is found to within offsets.retention.minutes /
// precisionDivisor. That is 10 minutes by default, and takes 11 lookups. It is never finer than minPrecision.
const (
	precisionDivisor = 1000
	minPrecision     = model.Millis(1000)
)

// undatedWait is how long a required group must be stopped before an expiry that cannot be dated is reported. It is
// longer than a deployment.
const undatedWait = model.Millis(3_600_000)

// longestStay is for how long members that come and go may keep an offset beyond its expiry without a commit: a day.
const longestStay = model.Millis(86_400_000)
