package score

// Sheet holds the scores of a set of episodes. Slices are indexed by player.
type Sheet struct {
	Episodes int
	Losses   int // The number of episodes with a loss for which a page was due.

	Deadline [buckets][]Errors // The errors of the committed offset's deletion time, by bucket.
	Loss     [Far + 1][]Errors // The errors of the loss time at the group's consumption rate, by bucket.
	// Never is the fraction of forecasts that predict a loss within one retention, for groups that lose nothing.
	Never []Figure
	Brier [horizons][]Figure
	// Skill is 1 minus the ratio of the exporter's Brier score to the player's.
	Skill     [horizons][]Figure
	Intervals [Far + 1][]Interval
	Floors    []Floor
	Pages     []Pages
	States    Figure // The fraction of polls at which the exporter's state was correct.
	Lost      LostCount
	Cold      ColdStart
	// Cost is the time per forecast in milliseconds.
	Cost Figure
}

// Errors summarizes forecast errors. Median and P90 are relative to the true time left.
type Errors struct {
	Present     Figure // The fraction of polls with a forecast.
	Median, P90 Figure
	Mean, P99   Figure // These are in intervals of the retention check, and are known only in Sheet.Deadline.
}

// Interval scores the 90% prediction interval.
type Interval struct {
	Coverage  Figure // The fraction of intervals that contain the true loss time.
	Unlimited Figure // The fraction of intervals without an upper bound.
	Width     Figure // The median width of the intervals, relative to the true time left.
}

// LostCount scores the counter of lost offsets.
type LostCount struct {
	Off   Figure // The sum of the counter's absolute errors, divided by the number of lost offsets.
	Exact Figure // The fraction of episodes in which the counter was exact.
}

// ColdStart measures how many polls the exporter needs after a start.
type ColdStart struct {
	// Sound is the 90th percentile of the number of polls up to the first correct floor.
	Sound Figure
	// Estimate is the median number of polls until the error of the deletion time is at most twice the mean error in
	// the Warm bucket.
	Estimate Figure
	// WithoutTiming is the median number of polls until that error is at most half an interval of the retention check.
	// That is twice the mean error that remains until a deletion reveals the timing of the checks.
	WithoutTiming Figure
	// Failed is the fraction of starts whose first 40 polls have no correct floor, or no deletion time that is good
	// enough for Estimate.
	Failed Figure
}

// fill computes the Sheet of a job.
func fill(j job, players []Player, seed int64) Sheet {
	var kept []*episode
	for _, b := range j.strata {
		kept = append(kept, b.kept...)
	}
	s := newSample(kept, seed)
	sheet := Sheet{Floors: floors(j.strata, s, players)}
	for _, b := range j.strata {
		sheet.Episodes += b.seen
	}
	for w := range sheet.Deadline {
		sheet.Deadline[w] = make([]Errors, len(players))
	}
	for i := range sheet.Brier {
		sheet.Brier[i], sheet.Skill[i] = make([]Figure, len(players)), make([]Figure, len(players))
	}
	for w := range sheet.Loss {
		sheet.Loss[w], sheet.Intervals[w] = make([]Errors, len(players)), make([]Interval, len(players))
	}
	sheet.Never, sheet.Pages = make([]Figure, len(players)), make([]Pages, len(players))
	for i := range players {
		sheet.player(s, i, &players[i])
	}
	sheet.Losses = sheet.Pages[exporterIndex].Losses
	sheet.exporterOnly(s)
	sheet.Cold = s.cold(j.settled)
	return sheet
}

// player fills in the figures of the player p, whose index is i.
func (sheet *Sheet) player(s *sample, i int, p *Player) {
	if p.Frozen {
		for w := range sheet.Deadline {
			sheet.Deadline[w][i] = s.errors(deadline, w, i)
		}
	}
	if p.Estimates {
		for w := range sheet.Loss {
			sheet.Loss[w][i] = s.errors(loss, w, i)
			sheet.Intervals[w][i] = s.interval(w, i)
		}
		sheet.Never[i] = s.share(func(e *episode) fraction { return e.never[i] })
		for h := range sheet.Brier {
			sheet.Brier[h][i] = s.ratio(func(e *episode) fraction { return mean(e.brier[h][i]) })
			sheet.Skill[h][i] = s.skill(h, i)
		}
	}
	sheet.Pages[i] = s.pages(i)
}

// exporterOnly fills in the figures that other players do not have.
func (sheet *Sheet) exporterOnly(s *sample) {
	sheet.States = s.share(func(e *episode) fraction { return e.states })
	sheet.Lost.Off = s.ratio(func(e *episode) fraction { return fraction{e.lost.off, e.lost.truth} })
	sheet.Lost.Exact = s.share(func(e *episode) fraction { return fraction{count(e.lost.off == 0), 1} })
	sheet.Cost = s.ratio(func(e *episode) fraction { return e.spent })
}

// mean divides an episode's sum by its number of forecasts, so that each episode has the same weight in a ratio.
func mean(p fraction) fraction {
	if p.den == 0 {
		return fraction{}
	}
	return fraction{p.num / p.den, 1}
}

// count returns 1 for true and 0 for false.
func count(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}

// skill returns 1 minus the ratio of the exporter's Brier score to a player's, at the horizon with the index h.
func (s *sample) skill(h, player int) Figure {
	return s.ratio(func(e *episode) fraction {
		return fraction{mean(e.brier[h][exporterIndex]).num, mean(e.brier[h][player]).num}
	}).complement()
}

func (s *sample) errors(w metric, bucket, player int) Errors {
	of := func(e *episode) *cell { return e.cell(w, bucket, player) }
	relative := s.quantiles(func(e *episode) []float32 { return of(e).a }, 0.5, 0.9)
	checks := s.quantiles(func(e *episode) []float32 { return of(e).b }, 0.99)
	return Errors{
		Present: s.share(func(e *episode) fraction { c := of(e); return fraction{float64(c.present), float64(c.eligible)} }),
		Median:  relative[0], P90: relative[1], P99: checks[0],
		Mean: s.ratio(func(e *episode) fraction { return total(of(e).b) }),
	}
}

// total returns the sum of the values over their number.
func total(values []float32) fraction {
	var p fraction
	for _, v := range values {
		p.num += float64(v)
		p.den++
	}
	return p
}

func (s *sample) interval(bucket, player int) Interval {
	of := func(e *episode) *cell { return e.cell(interval, bucket, player) }
	return Interval{
		Coverage: s.share(func(e *episode) fraction { return total(of(e).a) }),
		Unlimited: s.share(func(e *episode) fraction {
			p := fraction{}
			for _, width := range of(e).b {
				p.den++
				p.num += count(width == unlimited)
			}
			return p
		}),
		Width: s.quantiles(func(e *episode) []float32 { return of(e).b }, 0.5)[0],
	}
}

// cold computes the figures of the cold start. good is the largest error of the deletion time that ends a cold start,
// in check intervals. If it is 0, that error is not scored.
func (s *sample) cold(good float64) ColdStart {
	var c ColdStart
	c.Sound = s.quantiles(func(e *episode) []float32 { return polls(e.cold.scored, e.cold.firstFloor) }, 0.9)[0]
	within := func(off float64) Figure {
		return s.quantiles(func(e *episode) []float32 { return polls(e.cold.scored, e.cold.within(off)) }, 0.5)[0]
	}
	if good > 0 {
		c.Estimate = within(good)
	}
	c.WithoutTiming = within(0.5)
	c.Failed = s.share(func(e *episode) fraction {
		if !e.cold.scored {
			return fraction{}
		}
		noFloor := e.cold.firstFloor == 0
		noEstimate := good > 0 && e.cold.within(good) == 0
		return fraction{count(noFloor || noEstimate), 1}
	})
	return c
}

// polls returns an episode's value for a quantile of the cold start: n polls, or coldPolls if n is 0 for "never". An
// episode that was not scored has no value.
func polls(scored bool, n int) []float32 {
	switch {
	case !scored:
		return nil
	case n == 0:
		return []float32{coldPolls}
	}
	return []float32{float32(n)}
}
