// Package protect raises a topic's retention before a group loses records, and restores it afterwards. The time between
// the two is an extension. It also commits expired offsets again. It takes a policy and the forecasts of a poll, and
// gives changes to Kafka and their status. Its package admin is the only one in the program that writes to Kafka. Its
// packages recovery and rollback carry out the commands recover and rollback. It makes no forecast of its own.
//
// [Decide] makes all decisions, and the [Controller] orders the writes: it commits the intended change to the state
// topic, changes the config, reads the config back from the replicas, and commits the result.
package protect
