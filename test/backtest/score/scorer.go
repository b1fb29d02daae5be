package score

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"kafka-retention-exporter/test/backtest/track"
)

// reservoirSize is the largest number of episodes that are kept of one family under one retention rule.
const reservoirSize = 400

// Scorer accumulates the scores of tracks.
type Scorer struct {
	seed   int64
	tracks *trackScorer
	strata map[stratumKey]*stratum
}

// pool is a set of families whose scores are combined.
type pool uint8

const (
	heldOut pool = iota
	development
	surges
)

func poolOf(t *track.Track) pool {
	switch {
	case t.LastingSurge:
		return surges
	case t.Tuned:
		return development
	}
	return heldOut
}

type stratumKey struct {
	pool   pool
	axis   track.Axis
	family string
	rule   track.Rule
}

// stratum holds the episodes of one family under one retention rule. kept is a uniform random sample of at most
// reservoirSize of them, whereas the counts cover every episode.
type stratum struct {
	stratumKey
	rng    *rand.Rand
	seen   int // The number of episodes added.
	kept   []*episode
	floors []floorTally // The floors of each player.
	broken int          // The number of episodes in which the exporter had an unexcused late floor.
	breaks []Break      // The first maxBreaks of those episodes.
}

// Break identifies an episode with an unexcused late floor, for replay.
type Break struct {
	Family  string
	Rule    track.Rule
	Episode int
	Seed    int64
	// By is the largest lateness of a floor, and After the time from the first poll to the poll with that floor. Both
	// are fractions of the retention.
	By, After float64
}

// maxBreaks is the largest number of Breaks that are listed for one family under one retention rule.
const maxBreaks = 5

// New returns an empty Scorer. The seed is used for sampling and the bootstrap.
func New(seed int64) *Scorer {
	return &Scorer{seed: seed, tracks: newTrackScorer(), strata: map[stratumKey]*stratum{}}
}

// Add scores a track.
func (s *Scorer) Add(t *track.Track) {
	if len(t.Polls) == 0 {
		return
	}
	key := stratumKey{poolOf(t), t.Axis, t.Family, t.Rule}
	b := s.strata[key]
	if b == nil {
		b = &stratum{stratumKey: key, rng: rand.New(rand.NewPCG(uint64(s.seed), uint64(t.Rule))), floors: make([]floorTally, len(s.tracks.players))}
		s.strata[key] = b
	}
	b.add(s.tracks.score(t), t)
}

// add counts e, the scores of the track t, and offers it to the sample by reservoir sampling.
func (b *stratum) add(e *episode, t *track.Track) {
	for i := range e.floors {
		b.floors[i].add(&e.floors[i])
	}
	if own := e.floors[exporterIndex]; own.late > 0 {
		b.broken++
		if len(b.breaks) < maxBreaks {
			after := float64(own.at.Sub(t.Polls[0].At)) / float64(t.Retention)
			b.breaks = append(b.breaks, Break{t.Family, t.Rule, t.Episode, t.Seed, own.worst, after})
		}
	}
	b.seen++
	if len(b.kept) < reservoirSize {
		b.kept = append(b.kept, e)
		return
	}
	if i := b.rng.IntN(b.seen); i < reservoirSize {
		b.kept[i] = e
	}
}

// ordered returns the strata of a pool, sorted by axis, family and rule.
func (s *Scorer) ordered(p pool) []*stratum {
	var all []*stratum
	for _, b := range s.strata {
		if b.pool == p {
			all = append(all, b)
		}
	}
	slices.SortFunc(all, func(a, b *stratum) int {
		return cmp.Or(cmp.Compare(a.axis, b.axis), cmp.Compare(a.family, b.family), cmp.Compare(a.rule, b.rule))
	})
	return all
}
