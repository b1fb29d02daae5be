// Package releasedclients builds released commits, runs their commands with --from against the present exporter, and
// compares what they print with what the present commands print. It needs the Git history, and runs in test/full.
package releasedclients
