// Package tiered tests forecasts for tiered topics. TestTieredTopics uses Kafka 4.3.1, the newest
// release whose LocalTieredStorage plugin is published, and uploads and expires segments every
// second. TestSlowRemoteStorage measures the load on remote storage, on Kafka 3.9 and 4.4.
// A further test runs rollback on a topic whose local retention was raised too.
package tiered
