// Package scale measures how the exporter's CPU time and memory grow with the cluster.
//
//	go test -run '^$' -bench . -benchtime 1x -timeout 60m ./test/scale
//
// The benchmark process serves a busy cluster over the Kafka protocol. It computes its responses from
// the clock, because kfake would have to store every record. The exporter polls it and is scraped in
// virtual time in a child process, so that none of the cluster's cost is counted.
package scale
