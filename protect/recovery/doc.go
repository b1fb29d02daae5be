// Package recovery carries out a group's plan for the recover command. It raises retention limits, commits the group's
// offsets, and ends by reading both from Kafka, so that its answer about the start rests on what Kafka shows. It has no I/O
// of its own: [Kafka], [Plans] and a clock supply the cluster, the plans and the time.
//
// A plan can come from another host, so it is only data. Whatever it says, recover makes no limit lower or unlimited and touches
// no other group, and a committed offset moves only up to the log start or, in a rewind, back.
//
// A run remembers nothing. It compares each step with what Kafka has, so it can be repeated after it was killed.
package recovery
