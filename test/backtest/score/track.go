package score

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// trackScorer scores one track at a time. begin resets it for the next track, the scoring methods add each poll to its
// tallies, and score moves the tallies into an episode. The buffers predictions, flat, observedUntil, scratch and warm
// are reused for the next track, so an episode must not point into them.
type trackScorer struct {
	t           *track.Track
	ranges      Ranges
	players     []Player
	predictions [][]prediction // This is indexed by poll, then by player.
	flat        []prediction   // This is the backing array of predictions.
	// observedUntil has, for each poll, the time of the last poll before the committed offset disappears or the
	// episode ends.
	observedUntil []model.Instant
	scratch       [metrics][buckets][]scratch
	brier         [horizons][]fraction
	never         []fraction
	floors        []floorTally
	warm          []bool // This says for each poll whether it is in the Warm bucket.
	begun         int    // This is the index of the first poll in the Begun bucket.
}

// scratch collects all values of a cell, before thin reduces them to perEpisode.
type scratch struct {
	eligible, present int32
	a, b              []float32
}

func newTrackScorer() *trackScorer {
	tr := &trackScorer{ranges: Daily(), players: Players()}
	for w := range tr.scratch {
		for i := range tr.scratch[w] {
			tr.scratch[w][i] = make([]scratch, len(tr.players))
		}
	}
	return tr
}

func (tr *trackScorer) score(t *track.Track) *episode {
	tr.begin(t)
	e := &episode{states: tr.states(), lost: tallyLost(t), spent: fraction{float64(t.Spent), float64(len(t.Polls))}}
	if forecastable(t) {
		tr.cold(e)
	}
	tr.warm, tr.begun = warm(tr.warm, t), begunAt(t)
	for i := range t.Polls {
		p := &t.Polls[i]
		tr.floor(i)
		if isLost(p) || !forecastable(t) {
			continue
		}
		tr.deadlines(i)
		tr.losses(i)
		tr.probabilities(i)
	}
	e.floors = tr.floors
	e.brier = tr.brier
	e.never = tr.never
	e.cells = tr.cells()
	e.events = tr.recoveries()
	if forecastable(t) {
		e.pages = tr.pages()
	}
	return e
}

// begin clears the tallies of the previous track, and evaluates every player on the new track.
func (tr *trackScorer) begin(t *track.Track) {
	tr.t = t
	for w := range tr.scratch {
		for i := range tr.scratch[w] {
			for j := range tr.scratch[w][i] {
				s := &tr.scratch[w][i][j]
				*s = scratch{a: s.a[:0], b: s.b[:0]}
			}
		}
	}
	n := len(tr.players)
	tr.never, tr.floors = make([]fraction, n), make([]floorTally, n)
	for i := range tr.brier {
		tr.brier[i] = make([]fraction, n)
	}
	tr.predict()
	tr.findObservedUntil()
}

// findObservedUntil sets, for each poll, the time up to which its outcome can be observed. That ends with the episode,
// or with the last poll before the committed offset disappears.
func (tr *trackScorer) findObservedUntil() {
	polls := tr.t.Polls
	tr.observedUntil = slices.Grow(tr.observedUntil[:0], len(polls))[:len(polls)]
	for i := len(polls) - 1; i >= 0; i-- {
		tr.observedUntil[i] = polls[i].At
		if i+1 < len(polls) && polls[i+1].Seen.Committed >= 0 {
			tr.observedUntil[i] = tr.observedUntil[i+1]
		}
	}
}

// predict evaluates every player at every poll.
func (tr *trackScorer) predict() {
	all := estimators(tr.t)
	tr.predictions = tr.predictions[:0]
	if need := len(tr.t.Polls) * len(all); len(tr.flat) < need {
		tr.flat = make([]prediction, need)
	}
	for i := range tr.t.Polls {
		row := tr.flat[i*len(all) : (i+1)*len(all)]
		for j, estimate := range all {
			row[j] = estimate(&tr.t.Polls[i])
		}
		tr.predictions = append(tr.predictions, row)
	}
}

// faulted reports whether the group's fault begins in (from, until].
func (tr *trackScorer) faulted(from, until model.Instant) bool {
	onset, ok := tr.t.Onset.Get()
	return ok && onset > from && onset <= until
}

// share returns a duration as a fraction of the track's retention.
func (tr *trackScorer) share(d model.Millis) float64 { return float64(d) / float64(tr.t.Retention) }

// forecastable reports whether the loss times of a track are scored. They are not for a compacted topic, or for a
// tiered topic with retention.bytes: a broker shows neither the cleaner's merges nor the size of remote storage.
func forecastable(t *track.Track) bool { return !t.Compacts && !remoteBytes(t) }

// remoteBytes reports whether the topic is tiered and has retention.bytes.
func remoteBytes(t *track.Track) bool { return t.Settings.Tiered && t.Rule != track.ByTime }

// isLost reports whether the committed offset was already deleted at a poll. It is also true without such an offset.
func isLost(p *track.Poll) bool {
	gone, ok := p.Gone.Get()
	deleted := ok && gone <= p.At
	return deleted || p.Seen.Committed < p.Seen.Start
}

// cells returns a cell for each metric, bucket and player that had an eligible poll, with at most perEpisode values.
func (tr *trackScorer) cells() []cell {
	var cells []cell
	for w := range tr.scratch {
		for bucket := range tr.scratch[w] {
			for player := range tr.scratch[w][bucket] {
				if s := &tr.scratch[w][bucket][player]; s.eligible > 0 {
					cells = append(cells, cell{metric(w), uint8(bucket), uint8(player), s.eligible, s.present, thin(s.a), thin(s.b)})
				}
			}
		}
	}
	return cells
}
