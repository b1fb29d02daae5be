// Package frameworks checks the end of an incident on a real broker. Kafka's console consumer and a Flink job log each
// offset that they read, and the tests compare those logs with what the exporter says to backfill.
//
// It needs a JDK and Maven, which downloads Flink.
package frameworks
