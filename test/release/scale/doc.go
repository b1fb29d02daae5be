// Package scale measures how the exporter's CPU time and memory grow with the cluster.
//
//	go test -run '^$' -bench . -benchtime 1x -timeout 60m ./test/release/scale
//
// The benchmark process serves a busy cluster over the Kafka protocol. It computes its responses from
// the clock, because kfake would have to store every record. The exporter polls it and is scraped in
// virtual time in a child process, so that none of the cluster's cost is counted.
//
// To profile one shape, calm or in an incident:
//
//	go test ./test/release/scale -run '^$' -bench Workload/fan-out/calm -benchtime 1x -args -profiles /tmp/calm
//
// heap.pprof is taken while the exporter runs. It holds the live heap and, as alloc_space, all allocations.
package scale
