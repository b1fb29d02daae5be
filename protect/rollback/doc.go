// Package rollback restores the old limits of raised topics for the rollback command. The exporter judges each topic, and this
// package takes a last look at Kafka before it lowers a limit. It has no I/O of its own: [Kafka], [RaiseSource] and a clock
// supply the cluster, the exporter's answers and the time.
package rollback
