package verdict

// A partition on which a group has never committed can hold records from before the group's position. The group is expected to
// read only the newer ones, but the older ones have their own warning, NotConsumed.

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// addOlderRecords adds the risk of the records before a group's position.
func (rf *riskFinder) addOlderRecords(f *forecast.Pair) {
	if !f.HasOlderRecords() || f.Unconsumed.Deadline.Or(model.Forever) == model.Forever {
		return
	}
	older := &forecast.Pair{
		Key: f.Key, Status: forecast.StatusNeverCommitted, Standing: f.Standing, Unconsumed: f.Unconsumed, Log: f.Log,
		Backlog: forecast.Backlog{Bytes: f.Backlog.Bytes},
		Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit), InputsAt: f.Quality.InputsAt},
	}
	c := condition{id: alertID{name: NotConsumed, status: older.Status.String()}, risk: Retention, pair: older, doubts: neverCommitted}
	c.deadline = older.Unconsumed.Deadline
	c.alertForDeletion(older)
	rf.add(c)
}

// dropOlderBesideNewer drops the risk of the older records where the newer ones raise an alert, so that a partition has only one.
func (rf *riskFinder) dropOlderBesideNewer() {
	var alerting []int32
	for i := range rf.conditions {
		c, mode := &rf.conditions[i], toRaise
		if rf.previous.hasID(c.id) {
			mode = toKeep
		}
		isAboutBacklog := c.id.mergesIntoLoss() || c.id.name == HalfUsed
		if isAboutBacklog && c.pair.HasOlderRecords() && rf.thresholds.severity(c, mode) != "" {
			alerting = append(alerting, c.pair.Key.Partition)
		}
	}
	rf.conditions = slices.DeleteFunc(rf.conditions, func(c condition) bool {
		return c.id.name == NotConsumed && slices.Contains(alerting, c.pair.Key.Partition)
	})
}
