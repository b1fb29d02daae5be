// Package invariants checks the properties that every scrape of the kafka_retention_* metrics must
// have, whatever the cluster does. Every test that scrapes should use it.
//
// A Checker also compares successive scrapes: counters never decrease, and the time of a past loss
// does not change.
package invariants
