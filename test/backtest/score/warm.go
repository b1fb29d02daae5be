package score

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// warm reports for each poll of a track whether a record has been deleted that was written after the exporter's last
// start without a state file. The result reuses the memory of polls.
func warm(polls []bool, t *track.Track) []bool {
	polls = polls[:0]
	var end model.Offset // This is the log end at the last start without a state file.
	for i := range t.Polls {
		p := &t.Polls[i]
		if i == 0 || p.Fresh {
			end = p.Seen.End
		}
		polls = append(polls, p.Seen.Start > end)
	}
	return polls
}

// begunAt returns the index of the first poll by which the exporter has seen two log start advances, or has run for
// one retention. Most of the log may still be older than the exporter then. Without such a poll it returns len(t.Polls).
func begunAt(t *track.Track) int {
	advances := 0
	for i := range t.Polls {
		p := &t.Polls[i]
		if i > 0 && p.Seen.Start > t.Polls[i-1].Seen.Start {
			advances++
		}
		if advances >= 2 || p.At.Sub(t.Polls[0].At) >= t.Retention {
			return i
		}
	}
	return len(t.Polls)
}
