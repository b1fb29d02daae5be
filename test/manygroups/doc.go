// Package manygroups runs the commands, the API and the status page against an exporter with many idle groups:
// 300, or 65,000 in test/full. Each has one offset on a topic of ten partitions.
package manygroups
