// Package sidecar compares forecasts with and without --log.dirs against a real broker's deletions.
package sidecar
