// Package mirror tests the exporter against a real MirrorMaker 2 between two real clusters, with Prometheus and the
// shipped rules. It takes about six minutes, and Maven downloads MirrorMaker on first use:
//
//	KRE_FULL=1 KRE_BROKER=1 go test -v ./test/faults/operations/mirror
package mirror
