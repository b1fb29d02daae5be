// Package tiered holds the exporter's forecasts against a real broker whose topics are tiered:
// Kafka 4.3.1, the newest that has a storage plug-in of its own on Maven Central, with its
// LocalTieredStorage. Segments are uploaded and expired every second.
//
// TestSlowRemoteStorage measures the load on remote storage, on Kafka 3.9 and 4.4 (docs/tiered-storage.md).
package tiered
