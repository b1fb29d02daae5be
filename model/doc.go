// Package model holds the types that all stages share, and a model of Apache Kafka's retention rules. It takes a log
// and a config, and says what a broker would delete. It imports only the standard library, does no I/O and has
// no clock. Package threshold has the default thresholds and waits of the alerts.
//
// # Units
//
// [Offset], [Bytes], [Millis] and [Instant] are distinct integer types. Times are milliseconds on
// the brokers' clock, as in the broker's own comparisons. Sizes count .log files as stored, without
// indexes. An unknown value is a [Maybe] or a result with ok=false. Enumerations start at 1, so an
// unset one is invalid.
//
// A committed offset is the next offset to read. A group at the log start offset has lost nothing,
// and a group at the log end has nothing to lose.
//
// # Observations
//
// A [Snapshot] is the state of a cluster after one poll. Each value in it is a [Read], which
// carries its read time, and each failed read is a [Problem].
//
// # Retention rules
//
// Each replica applies the rules to its own log. The functions are pure and cite the classes of
// Kafka's storage module that they mirror.
//
//   - [Decide] computes one retention check. The caller decides when checks run.
//   - [Release] holds the differences between Kafka releases since 1.0.
//
// CASES.md summarizes the rules. VECTORS.md describes how they are compared with Kafka's UnifiedLog.
//
// # Terms
//
// A pair is one group on one partition. The floor is the lower bound on the time of a pair's first
// loss.
package model
