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
