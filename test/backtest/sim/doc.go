// Package sim simulates backtest episodes: one partition that rolls and deletes segments by the
// rules of package model, a producer, a consumer group and a polling exporter.
//
// [Draw] derives a [Plan] from the seed, family name and episode number. The family fixes one of
// four axes (retention rule, producer, group, infrastructure), and the others are drawn at random.
// Episodes take turns at rolling segments by size, by time, and less than once per retention.
// R is the episode's retention as a duration, [Plan.Retention].
//
// [Play] runs the plan as a discrete event simulation. After 1 to 1.3 retentions of history the
// exporter starts to poll. It reads in the collector's order while time advances, and runs the
// exporter's engine. After the last poll the simulation continues until each forecast can be
// labelled with its outcome.
//
// Forecasts depend only on snapshots and timestamp lookups, and each component has its own random
// sequence, so the future cannot leak into a forecast or into the oracle. A test changes the future
// to check this.
package sim
