// Package predictor forecasts when retention deletes records that a consumer group has not read, and detects losses. It
// takes snapshots and gives a report. It has no clock and does no I/O.
//
// For each poll, call Observe, then Lookups and Learn until no timestamp lookup is left, then Report.
// Save and Restore keep what cannot be read from Kafka again.
//
// A pair is one group on one partition. Its Forecast has three instants:
//
//   - Floor, a lower bound on when retention deletes the next unread offset, if the group stops now;
//   - Stopped, the best estimate of that time;
//   - Loss, the best estimate of the first loss at the group's consumption rate, with a 90 % prediction interval.
//
// A value that cannot be computed is an unknown model.Maybe, and Forecast.Reason says why. The predictor raises no
// alerts: package verdict decides them from the forecasts.
//
// Package forecast has the result types, and package losses the list of losses. This package routes each poll to the
// internal packages, each of which keeps its tuned constants in tuning.go. docs/design/forecast.md has the conditions of
// the floor.
package predictor
