// Command bench measures what the exporter costs a busy broker, a Prometheus server and its own
// host, next to the release, commit 7998167. docs/performance.md describes the method.
//
//	go run ./test/bench              # all trials
//	go run ./test/bench -list        # their names
//	go run ./test/bench -only kafka  # trials by name; this one takes about 18 minutes
//	go run ./test/bench -only rules  # the compact rules next to the others
//	go run ./test/bench -quick       # a small cluster and short intervals, to check the benchmark
//	go run ./test/bench -keep DIR    # also save scrapes, logs and results
//	go run ./test/bench -write       # also update docs/performance.md and README.md
//
// Run it from the root of a clone with its history, on an idle Linux machine with Java and
// Prometheus. -write merges the new figures into test/bench/results.json and renders the pages from
// that file. A run fails if a phase is not what it claims to be; a missed target is only reported.
package main
