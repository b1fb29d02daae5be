package main

import (
	"cmp"
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/track"
)

// excessError says by how much the exporter's error in the deletion time exceeds the oracle's in one episode. A large
// excess marks an episode that is worth replaying.
type excessError struct {
	family  string
	episode int
	seed    int64
	rule    track.Rule
	excess  float64      // The mean excess of the polls, as a fraction of the retention.
	largest float64      // The largest excess of any poll, as a fraction of the retention.
	at      model.Millis // The time from the first poll to the poll with the largest excess.
}

// maxListed is the number of episodes with the largest excess error that the command prints.
const maxListed = 12

// coldPolls is the number of initial polls that are not scored.
const coldPolls = 5

// excessErrorOf measures the excess error of an episode.
func excessErrorOf(t *track.Track) excessError {
	result := excessError{family: t.Family, episode: t.Episode, seed: t.Seed, rule: t.Rule}
	scored := 0
	for i := coldPolls; i < len(t.Polls); i++ {
		p := &t.Polls[i]
		excess, ok := excessAt(t, p)
		if !ok {
			continue
		}
		result.excess += max(0, excess)
		scored++
		if excess > result.largest {
			result.largest = excess
			result.at = p.At.Sub(t.Polls[0].At)
		}
	}
	result.excess /= float64(max(1, scored))
	return result
}

// excessAt returns the exporter's error in the deletion time at one poll minus the oracle's, as a fraction of the
// retention. ok is false if the poll has no forecast, or no future deletion that could have been predicted.
func excessAt(t *track.Track, p *track.Poll) (excess float64, ok bool) {
	deleted, known := p.Gone.Get()
	state, _ := p.Said.State.Get()
	if !known || deleted <= p.At || state == forecast.Lost {
		return 0, false
	}
	if t.Compacts || t.Disturbed(p.At, deleted) {
		return 0, false
	}
	forecast, known := p.Said.Stopped().Get()
	if !known {
		return 0, false
	}
	if forecast == model.Forever && hasFutureTimestamp(t) {
		return 0, false // A record with a future timestamp blocks deletion, so "never" is a correct forecast.
	}
	oracle, _ := p.Knowing.Stopped().Get()
	return distance(t, forecast, deleted) - distance(t, oracle, deleted), true
}

func hasFutureTimestamp(t *track.Track) bool {
	return slices.ContainsFunc(t.Events, func(e track.Event) bool { return e.Cause == track.FutureTimestamp })
}

// distance returns |a-b| as a fraction of the episode's retention, capped at 10.
func distance(t *track.Track, a, b model.Instant) float64 {
	return min(10, float64(max(a.Sub(b), b.Sub(a)))/float64(t.Retention))
}

// worst returns the maxListed largest errors.
func worst(all []excessError) []excessError {
	slices.SortStableFunc(all, func(a, b excessError) int { return cmp.Compare(b.excess, a.excess) })
	return all[:min(len(all), maxListed)]
}

func (g excessError) String() string {
	return fmt.Sprintf("%s/%d seed %d: rule %s, deletion time error above the oracle's: mean %.3f R, max %.3f R at %.1f s after the first poll",
		g.family, g.episode, g.seed, map[track.Rule]string{track.ByTime: "time", track.BySize: "size", track.ByBoth: "both"}[g.rule], g.excess, g.largest, float64(g.at)/1000)
}
