package score

import (
	"math"

	"kafka-retention-exporter/test/backtest/track"
)

// Floor scores a player's floors. A floor is late if the committed offset was deleted before it. The tightness of any
// other floor is the time to the floor divided by the time to the deletion.
type Floor struct {
	Present  Figure  // The fraction of polls with a floor, from the second poll on.
	Labelled int64   // The floors whose true deletion time is known.
	Late     int64   // The late floors that nothing excuses.
	Broken   int     // The episodes with an unexcused late floor; counted only for the exporter.
	Worst    float64 // The largest unexcused lateness, as a fraction of the retention.
	// Excused counts the late floors that an unpredictable event excuses, by its cause.
	Excused [causes]int64
	Surged  int64 // The floors that were late because traffic exceeded AssumedPeakFactor.
	// Limit is the 95% upper confidence limit of the fraction of Broken episodes.
	Limit float64
	Tight Figure // The median tightness.
	Polls Figure // The median tightness, with each episode weighted by its number of polls.
	Loose Figure // The 10th percentile of the tightness.
	Warm  Figure // The median tightness once a record written after the exporter's start has been deleted.
	Begun Figure // The median tightness once the exporter has seen two log start advances or run for a retention.
	// Breaks lists some of the Broken episodes.
	Breaks []Break
}

// Causes lists the causes that Excused is indexed by.
func Causes() []track.Cause {
	return []track.Cause{
		track.ConfigChanged, track.RecordsDeleted, track.Recreated, track.Failover,
		track.ProducerStopped, track.Backfill, track.FutureTimestamp, track.Reset,
	}
}

// floors scores the floors of each player. The counts cover all episodes of the strata, and the Figures only the
// sample s.
func floors(strata []*stratum, s *sample, players []Player) []Floor {
	all := make([]Floor, len(players))
	for i, p := range players {
		if !p.Promises {
			continue
		}
		f := &all[i]
		var sum floorTally
		episodes := 0
		for _, b := range strata {
			sum.add(&b.floors[i])
			episodes += b.seen
			if i == exporterIndex {
				f.Broken += b.broken
				f.Breaks = append(f.Breaks, b.breaks...)
			}
		}
		f.Labelled = sum.labelled
		f.Late = sum.late
		f.Worst = sum.worst
		f.Excused = sum.excused
		f.Surged = sum.surged
		f.Limit = upper(f.Broken, episodes)
		f.Present = s.share(func(e *episode) fraction {
			return fraction{float64(e.floors[i].present), float64(e.floors[i].due)}
		})
		tightness := s.quantiles(func(e *episode) []float32 { return e.cell(tight, Anytime, i).a }, 0.1, 0.5)
		f.Loose, f.Tight = tightness[0], tightness[1]
		f.Polls = s.weightedQuantiles(func(e *episode) ([]float32, int32) {
			c := e.cell(tight, Anytime, i)
			pollsPerValue := c.present / int32(max(1, len(c.a))) // The cell has kept the values of only a few polls.
			return c.a, max(1, pollsPerValue)
		}, 0.5)[0]
		f.Warm = s.quantiles(func(e *episode) []float32 { return e.cell(tight, Warm, i).a }, 0.5)[0]
		f.Begun = s.quantiles(func(e *episode) []float32 { return e.cell(tight, Begun, i).a }, 0.5)[0]
	}
	return all
}

// upper returns the one-sided 95% upper confidence limit of the proportion seen/n. That is 3/n if seen is 0, and
// otherwise the limit of Wilson's score interval.
func upper(seen, n int) float64 {
	if n == 0 {
		return 1
	}
	if seen == 0 {
		return min(1, 3/float64(n))
	}
	const z = 1.645
	p, m := float64(seen)/float64(n), float64(n)
	return (p + z*z/(2*m) + z*math.Sqrt(p*(1-p)/m+z*z/(4*m*m))) / (1 + z*z/m)
}
