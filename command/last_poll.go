package command

import "kafka-retention-exporter/internal/engine/rollback"

// LastPoll returns what protect status and protect release decide on, without its Interval. It is not a stable API.
func (c *Cluster) LastPoll() (rollback.Poll, error) {
	return rollback.Poll{Snapshot: c.snapshot, Report: c.report, Predictor: c.core.Predictor}, c.connectionError()
}
