// Package manygroups runs the commands, the API and the status page against an exporter with many idle groups:
// 300, or 65,000 in test/full. Each has one offset on a topic of ten partitions. It also counts the pages of as many
// groups with generated names, in a virtual week.
package manygroups
