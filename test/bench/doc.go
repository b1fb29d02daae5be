// Command bench measures what the exporter costs a broker, a Prometheus server and its own host, and
// prints the ratios to the latest release. README.md describes the method.
//
//	go run ./test/bench              # all trials
//	go run ./test/bench -list        # their names
//	go run ./test/bench -only kafka  # trials by name: kafka takes about 18 minutes, each scene of keep-up 25, each shape 14, idle 8, protect 6
//	go run ./test/bench -quick       # small clusters and short intervals, to check the benchmark
//	go run ./test/bench -keep DIR    # also save scrapes, logs and results
//	go run ./test/bench -write       # also update the figures in the docs
//
// Run it from the root of a clone with its history, on an idle Linux machine with Java and
// Prometheus. -write merges the new figures into test/bench/results.json and renders the pages from
// that file. A trial fails if a phase is not what it claims to be. It then prints and keeps the figures
// that it has, but does not write them, and the next trial starts. A figure that misses its limit is written,
// and makes the command exit with 1. The limits do not apply to -quick.
package main
