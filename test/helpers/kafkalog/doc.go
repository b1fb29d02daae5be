// Package kafkalog simulates the log of one replica for tests.
//
//   - [DecideRoll] decides whether an append rolls a new segment. Kafka has no roll timer: only
//     appends and retention checks roll.
//   - [Log] combines DecideRoll with the retention check of the package model.
//
// The tests of the package model test both together. model/VECTORS.md describes how Log is compared with Kafka's UnifiedLog.
package kafkalog
