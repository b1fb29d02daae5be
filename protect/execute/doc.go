// Package execute has what the commands recover and rollback share: the waits for Kafka and for the exporter, the meaning of
// Kafka's errors, the status of a change and the exit codes. It decides no change itself.
package execute
