package score

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// resamples is the number of bootstrap resamples behind each confidence limit.
const resamples = 200

// sample is a set of episodes with its bootstrap resamples.
type sample struct {
	episodes []*episode
	weights  [][]uint16 // weights[r][e] is how often resample r has drawn episode e.
}

// newSample draws the bootstrap resamples of a set of episodes. The same seed gives the same resamples.
func newSample(episodes []*episode, seed int64) *sample {
	rng := rand.New(rand.NewPCG(uint64(seed), uint64(len(episodes))))
	s := &sample{episodes: episodes}
	for range resamples {
		weights := make([]uint16, len(episodes))
		for range episodes {
			weights[rng.IntN(len(episodes))]++
		}
		s.weights = append(s.weights, weights)
	}
	return s
}

// fraction is an episode's contribution to a ratio.
type fraction struct{ num, den float64 }

// ratio returns the sum of the episodes' numerators divided by the sum of their denominators, with confidence limits.
func (s *sample) ratio(of func(*episode) fraction) Figure {
	var f Figure
	parts := make([]fraction, len(s.episodes))
	var sum fraction
	for i, e := range s.episodes {
		parts[i] = of(e)
		sum.num += parts[i].num
		sum.den += parts[i].den
		if parts[i].den > 0 {
			f.N++
		}
	}
	if f.N == 0 || sum.den == 0 {
		return Figure{}
	}
	f.Value = sum.num / sum.den
	var values []float64
	for _, weights := range s.weights {
		var sum fraction
		for i, w := range weights {
			sum.num += float64(w) * parts[i].num
			sum.den += float64(w) * parts[i].den
		}
		if sum.den > 0 {
			values = append(values, sum.num/sum.den)
		}
	}
	f.Low, f.High = limits(values)
	return f
}

// share returns the ratio of a proportion. At 0 and 1 the bootstrap has no variance, so the confidence limit is then
// 3/N away from the value, by the statistical rule of three.
func (s *sample) share(of func(*episode) fraction) Figure {
	f := s.ratio(of)
	if !f.Known() {
		return f
	}
	bound := min(1, 3/float64(f.N))
	switch f.Value {
	case 0:
		f.High = bound
	case 1:
		f.Low = 1 - bound
	}
	return f
}

// weightedValue is a value with its weight and the index of its episode.
type weightedValue struct {
	value   float32
	episode int32
	weight  int32
}

// quantiles returns quantiles of the pooled values of all episodes.
func (s *sample) quantiles(of func(*episode) []float32, at ...float64) []Figure {
	return s.weightedQuantiles(func(e *episode) ([]float32, int32) { return of(e), 1 }, at...)
}

// weightedQuantiles returns quantiles of the pooled values of all episodes. The function of returns an episode's
// values, and how many times each of them counts. The quantiles in at must be in ascending order.
func (s *sample) weightedQuantiles(of func(*episode) (values []float32, times int32), at ...float64) []Figure {
	figures := make([]Figure, len(at))
	var all []weightedValue
	episodes := 0
	for i, e := range s.episodes {
		values, times := of(e)
		for _, v := range values {
			all = append(all, weightedValue{v, int32(i), times})
		}
		if len(values) > 0 {
			episodes++
		}
	}
	if len(all) == 0 {
		return figures
	}
	slices.SortFunc(all, func(a, b weightedValue) int {
		return cmp.Or(cmp.Compare(a.value, b.value), cmp.Compare(a.episode, b.episode))
	})
	once := make([]uint16, len(s.episodes))
	for i := range once {
		once[i] = 1
	}
	values := make([][]float64, len(at))
	for _, weights := range s.weights {
		for i, v := range weighted(all, weights, at) {
			values[i] = append(values[i], v)
		}
	}
	for i, v := range weighted(all, once, at) {
		figures[i] = Figure{Value: v, N: episodes}
		figures[i].Low, figures[i].High = limits(values[i])
	}
	return figures
}

// weighted returns the quantiles at, which must ascend, of the sorted values in all. A value counts by its own weight
// times its episode's entry in weights. The result is nil if the total weight is 0.
func weighted(all []weightedValue, weights []uint16, at []float64) []float64 {
	total := 0
	for _, d := range all {
		total += int(weights[d.episode]) * int(d.weight)
	}
	if total == 0 {
		return nil
	}
	var out []float64
	sum := 0
	for _, d := range all {
		sum += int(weights[d.episode]) * int(d.weight)
		for len(out) < len(at) && float64(sum) >= at[len(out)]*float64(total) && sum > 0 {
			out = append(out, float64(d.value))
		}
		if len(out) == len(at) {
			break
		}
	}
	return out
}

// limits returns the 2.5% and 97.5% quantiles.
func limits(values []float64) (low, high float64) {
	if len(values) == 0 {
		return 0, 0
	}
	slices.Sort(values)
	n := len(values)
	return values[n/40], values[n-1-n/40]
}
