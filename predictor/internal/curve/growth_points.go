package curve

import (
	"math"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
)

type growthPoint struct {
	at    model.Instant
	value int64
}

func (g *Growth) len() int { return int(g.n) }

// point returns sample i. The first takes two words. Each later one takes a single word, as two 32-bit distances from
// the first, until one is too far for that. The history is then wide, and all take two words.
func (g *Growth) point(i int) growthPoint {
	w := g.words
	if g.wide || i == 0 {
		return growthPoint{model.Instant(w[2*i]), w[2*i+1]}
	}
	d := uint64(w[i+1])
	return growthPoint{model.Instant(w[0] + int64(d>>32)), w[1] + int64(uint32(d))}
}

func (g *Growth) newest() growthPoint { return g.point(g.len() - 1) }

// firstAfter returns the index of the first point later than t, or the length.
func (g *Growth) firstAfter(t model.Instant) int {
	return sort.Search(g.len(), func(i int) bool { return g.point(i).at > t })
}

// firstAbove returns the index of the first point greater than value, or the length.
func (g *Growth) firstAbove(value int64) int {
	return sort.Search(g.len(), func(i int) bool { return g.point(i).value > value })
}

// firstAtLeast returns the index of the first point that is not less than value, or the length.
func (g *Growth) firstAtLeast(value int64) int {
	// The offset of a group that keeps up has arrived since the previous sample.
	if last := g.len() - 1; last > 0 && g.point(last-1).value < value && value <= g.point(last).value {
		return last
	}
	return sort.Search(g.len(), func(i int) bool { return g.point(i).value >= value })
}

func (g *Growth) appendPoint(p growthPoint) {
	if g.n > 0 && !g.wide {
		first := g.point(0)
		ms, amount := uint64(p.at-first.at), uint64(p.value-first.value)
		if max(ms, amount) <= math.MaxUint32 {
			g.words = append(growCapped(g.words, maxGrowthPoints), int64(ms<<32|amount))
			g.n++
			return
		}
		g.widen()
	}
	for _, word := range [...]int64{int64(p.at), p.value} {
		g.words = append(growCapped(g.words, 2*maxGrowthPoints-1), word)
	}
	g.n++
}

func (g *Growth) widen() {
	words := make([]int64, 0, 2*g.len()+2)
	for i := range g.len() {
		p := g.point(i)
		words = append(words, int64(p.at), p.value)
	}
	g.words, g.wide = words, true
}

// deletePoint removes a point other than the first.
func (g *Growth) deletePoint(i int) {
	if g.wide {
		g.words = slices.Delete(g.words, 2*i, 2*i+2)
	} else {
		g.words = slices.Delete(g.words, i+1, i+2)
	}
	g.n--
}
