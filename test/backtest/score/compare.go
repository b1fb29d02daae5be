package score

// Of selects one figure of a player from a sheet.
type Of func(s *Sheet, player int) Figure

// Best returns the index of the baseline with the smallest figure, or with the largest if largest is set. ok is false
// if no baseline has the figure.
func (sheet *Sheet) Best(players []Player, of Of, largest bool) (best int, ok bool) {
	var bestValue float64
	for i, p := range players {
		if p.Kind != Baseline {
			continue
		}
		f := of(sheet, i)
		if !f.Known() {
			continue
		}
		better := f.Value < bestValue
		if largest {
			better = f.Value > bestValue
		}
		if !ok || better {
			best, ok = i, true
			bestValue = f.Value
		}
	}
	return best, ok
}

// LossError selects the median error of the loss time in a bucket. The figure is unknown for a player that has a
// forecast less than half of the time.
func LossError(bucket int) Of {
	return func(s *Sheet, player int) Figure { return s.Loss[bucket][player].medianIfAvailable() }
}

// DeadlineError is like LossError for the deletion time of the committed offset.
func DeadlineError(bucket int) Of {
	return func(s *Sheet, player int) Figure { return s.Deadline[bucket][player].medianIfAvailable() }
}

func (e Errors) medianIfAvailable() Figure {
	if e.Present.Value < 0.5 {
		return Figure{}
	}
	return e.Median
}

// MeanBrier returns the mean Brier score of all horizons, without confidence limits.
func MeanBrier(s *Sheet, player int) Figure {
	var mean Figure
	for h := range s.Brier {
		f := s.Brier[h][player]
		if !f.Known() {
			return Figure{}
		}
		mean.Value += f.Value / horizons
		mean.N = max(mean.N, f.N)
	}
	mean.Low, mean.High = mean.Value, mean.Value
	return mean
}

// Paging returns the F1 score of the pages, without confidence limits.
func Paging(s *Sheet, player int) Figure {
	p := s.Pages[player]
	if !p.Recall.Known() || !p.Precision.Known() {
		return Figure{}
	}
	f := Figure{N: p.Recall.N}
	if sum := p.Recall.Value + p.Precision.Value; sum > 0 {
		f.Value = 2 * p.Recall.Value * p.Precision.Value / sum
	}
	f.Low, f.High = f.Value, f.Value
	return f
}

// Measure is a figure on which the exporter is compared with the best baseline.
type Measure struct {
	Name      string
	of        Of
	largest   bool                               // A larger figure is better.
	best      func(*Sheet, []Player) (int, bool) // This chooses the baseline to compare with.
	tolerance float64                            // Where smaller is better, an excess up to this is a tie.
}

// isWorse reports whether the exporter's figure is worse than a baseline's. An unknown figure is always worse.
func (m Measure) isWorse(own, baseline Figure) bool {
	if !own.Known() {
		return true
	}
	if m.largest {
		return own.Value < baseline.Value
	}
	return own.Value > baseline.Value+m.tolerance
}

// Honest is the tolerance in comparisons of Brier scores. It is the score for giving 5% to a loss that does not come.
// A correct 90% prediction interval incurs that score, whereas a point estimate does not.
const Honest = 0.05 * 0.05

// Even reports whether the exporter's Brier score is at most Honest above another player's.
func (sheet *Sheet) Even(horizon, player int) bool {
	return sheet.Brier[horizon][exporterIndex].Value <= sheet.Brier[horizon][player].Value+Honest
}

// Measures returns the measures that [Sheet.Behind] compares.
func Measures() []Measure {
	measure := func(name string, of Of) Measure {
		return Measure{Name: name, of: of, best: func(s *Sheet, p []Player) (int, bool) { return s.Best(p, of, false) }}
	}
	brier := measure("Brier score", MeanBrier)
	brier.tolerance = Honest
	return []Measure{
		brier,
		measure("loss, near", LossError(Near)),
		measure("loss, mid", LossError(Mid)),
		measure("loss, far", LossError(Far)),
		{
			Name: "recall", largest: true, of: func(s *Sheet, player int) Figure { return s.Pages[player].Recall },
			best: func(s *Sheet, p []Player) (int, bool) { return s.Best(p, Paging, true) },
		},
		measure("floor", BrokenShare),
	}
}

// BrokenShare returns the fraction of floors that were late without an excused cause.
func BrokenShare(s *Sheet, player int) Figure {
	f := s.Floors[player]
	if f.Labelled == 0 {
		return Figure{}
	}
	v := float64(f.Late) / float64(f.Labelled)
	return Figure{Value: v, Low: v, High: v, N: s.Episodes}
}

// Behind is a measure on which a baseline beats the exporter.
type Behind struct {
	Measure    string
	Rival      int // The index of the baseline among the players.
	Ours, Best Figure
}

// Behind returns the measures on which the best baseline beats the exporter.
func (sheet *Sheet) Behind(players []Player) []Behind {
	var all []Behind
	for _, m := range Measures() {
		rival, ok := m.best(sheet, players)
		if !ok {
			continue
		}
		own, best := m.of(sheet, exporterIndex), m.of(sheet, rival)
		if !best.Known() {
			continue
		}
		if m.isWorse(own, best) {
			all = append(all, Behind{m.Name, rival, own, best})
		}
	}
	return all
}
