package plan

import "kafka-retention-exporter/model"

const minute = model.Millis(60_000)

// Horizon is the time within which a plan prevents a deletion or an expiry. It raises each topic on which retention may delete
// unread records that soon.
const Horizon = 4 * 60 * minute

// A message is a label value, so the disk space that it states stays until the measured value differs by more than diskTolerance.
const diskTolerance = 0.3

// A suggested retention stays while it is at least keptShare of what would be suggested afresh.
const keptShare = 0.5

// A lag below smallLag, as a share of the retention, does not show which limit binds.
const smallLag = 0.25

// A raise leaves raiseReserve to a group that reads nothing, so that the topic then needs none. It stays while it leaves
// leastReserve, and while no lag takes up more than mostUsedAfterRaise of it, which is well below the share that warns.
const (
	leastReserve       = 5 * 60 * minute
	raiseReserve       = 6 * 60 * minute
	mostUsedAfterRaise = 0.4
)

// In a surge, a suggested retention buys at least surgeReserve. surgeMargin lets it stay while the measured rate varies.
const (
	surgeReserve = 12 * 60 * minute
	surgeMargin  = 0.2
)
