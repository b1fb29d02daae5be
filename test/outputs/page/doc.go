// Package page tests the status page in headless Chromium: its content, accessibility and size
// with 10,000 pairs, with and without JavaScript.
//
//	cd test/outputs/page && go test ./...          # needs Debian's chromium
//	cd test/outputs/page && go test ./... -update  # also writes the screenshots of the docs to exporter/pictures
//	cd test/outputs/page && go test . -shots=DIR   # also writes every screenshot to DIR
//
// This writes only the two pictures of the status page:
//
//	go test -C test/outputs/page . -run 'TestWhoIsBehind|TestOpenAndSortRows' -update
//
// The tests use the real exporter and predictor on a simulated cluster in virtual time, so every
// run renders the same pages.
package page
