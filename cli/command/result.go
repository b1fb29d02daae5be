package command

import (
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Result returns the last snapshot and the last report. The report is nil if no broker responded.
func (c *Cluster) Result() (*model.Snapshot, *forecast.Report) {
	last := c.engine.Last()
	return last.Snapshot, last.Report
}

// Coverage says how much of the cluster gets forecasts. The report of Result must not be nil.
func (c *Cluster) Coverage() engine.Coverage { return c.engine.Last().Coverage() }

// LastPoll returns what protect status and protect release decide on.
func (c *Cluster) LastPoll() (lowering.Poll, error) {
	poll := c.engine.LastPoll()
	poll.Readers.Settings = *c.alerts
	return poll, c.connectionError()
}
