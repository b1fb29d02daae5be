// Package setup notes likely mistakes in how the exporter is set up. Each note is logged once, and is on the status page
// until it is mended. None is an error.
package setup

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"kafka-retention-exporter/engine"
)

// Notes finds the notes after each poll.
type Notes struct {
	Logger  *slog.Logger
	Scrapes *Scrapes

	unmatched []string // These stay while the groups cannot be listed.
	logged    []string
}

// Update returns the notes that hold after a poll, and logs the new ones. It is not safe for concurrent use.
func (n *Notes) Update(ctx context.Context, r *engine.Result, now time.Time) (notes []string) {
	add := func(note string) {
		notes = append(notes, note)
		if !slices.Contains(n.logged, note) {
			n.Logger.WarnContext(ctx, "Note on the set-up", "note", note)
		}
	}
	if unmatched, known := r.UnmatchedOverrides(); known {
		n.unmatched = unmatched
	}
	for _, note := range n.unmatched {
		add(note)
	}
	if interval, found := n.Scrapes.tooFrequent(now); found {
		add(fmt.Sprintf("A client scrapes /metrics/kafka_exporter every %v, but Kafka is polled every %v, "+
			"so rates over short ranges are wrong. Set --poll.interval=%[1]v.", interval, n.Scrapes.poll))
	}
	n.logged = notes
	return notes
}
