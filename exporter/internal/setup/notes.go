// Package setup notes likely mistakes in how the exporter is set up. Each note is logged once, and is on the status page
// until it is mended. None is an error.
package setup

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"kafka-retention-exporter/internal/engine"
)

// Notes finds the notes after each poll.
type Notes struct {
	Logger       *slog.Logger
	HasStateFile bool
	Scrapes      *Scrapes

	unmatched []string // These stay while the groups cannot be listed.
	logged    []string
}

const noStateFile = "There is no --state.file, so a restart forgets which records were lost, since when groups have stopped, " +
	"and which pages are open."

const onlyLeaders = "This sidecar watches only the partitions that its broker leads, so its counts and commands cover only a part. " +
	"With --log.dirs.all-leaders it watches all, and then takes as much memory and sends as many requests as a central exporter."

// Update returns the notes that hold after a poll, and logs the new ones. It is not safe for concurrent use.
func (n *Notes) Update(ctx context.Context, r *engine.Result, now time.Time) (notes []string) {
	add := func(level slog.Level, note string) {
		notes = append(notes, note)
		if !slices.Contains(n.logged, note) {
			n.Logger.Log(ctx, level, "Note on the set-up", "note", note)
		}
	}
	if unmatched, known := r.UnmatchedOverrides(); known {
		n.unmatched = unmatched
	}
	for _, note := range n.unmatched {
		add(slog.LevelWarn, note)
	}
	if interval, found := n.Scrapes.tooFrequent(now); found {
		add(slog.LevelWarn, fmt.Sprintf("A client scrapes /metrics/kafka_exporter every %v, but Kafka is polled every %v, "+
			"so rates over short ranges are wrong. Set --poll.interval=%[1]v.", interval, n.Scrapes.poll))
	}
	if r.Snapshot.Beside.IsKnown() && len(r.Snapshot.Brokers) > 1 {
		add(slog.LevelWarn, onlyLeaders)
	}
	if !n.HasStateFile {
		add(slog.LevelInfo, noStateFile)
	}
	n.logged = notes
	return notes
}
