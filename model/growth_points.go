package model

import (
	"math"
	"slices"
	"sort"
)

type growthPoint struct {
	at    Instant
	value int64
}

// growthPoints lists points that ascend in time and value. The first takes two words. Each later one takes a single
// word, as two 32-bit distances from the first, until one is too far for that. From then on all take two words.
type growthPoints struct {
	words []int64
	n     uint8
	wide  bool
}

func (s *growthPoints) len() int { return int(s.n) }

func (s *growthPoints) get(i int) growthPoint {
	w := s.words
	if s.wide || i == 0 {
		return growthPoint{Instant(w[2*i]), w[2*i+1]}
	}
	d := uint64(w[i+1])
	return growthPoint{Instant(w[0] + int64(d>>32)), w[1] + int64(uint32(d))}
}

func (s *growthPoints) last() growthPoint { return s.get(s.len() - 1) }

// firstAfter returns the index of the first point later than t, or the length.
func (s *growthPoints) firstAfter(t Instant) int {
	return sort.Search(s.len(), func(i int) bool { return s.get(i).at > t })
}

// firstAbove returns the index of the first point greater than value, or the length.
func (s *growthPoints) firstAbove(value int64) int {
	return sort.Search(s.len(), func(i int) bool { return s.get(i).value > value })
}

// firstAtLeast returns the index of the first point that is not less than value, or the length.
func (s *growthPoints) firstAtLeast(value int64) int {
	return sort.Search(s.len(), func(i int) bool { return s.get(i).value >= value })
}

func (s *growthPoints) add(p growthPoint) {
	if s.n > 0 && !s.wide {
		first := s.get(0)
		ms, amount := uint64(p.at-first.at), uint64(p.value-first.value)
		if max(ms, amount) <= math.MaxUint32 {
			s.words = append(growCapped(s.words, maxGrowthPoints), int64(ms<<32|amount))
			s.n++
			return
		}
		s.widen()
	}
	for _, word := range [...]int64{int64(p.at), p.value} {
		s.words = append(growCapped(s.words, 2*maxGrowthPoints-1), word)
	}
	s.n++
}

func (s *growthPoints) widen() {
	words := make([]int64, 0, 2*s.len()+2)
	for i := range s.len() {
		p := s.get(i)
		words = append(words, int64(p.at), p.value)
	}
	s.words, s.wide = words, true
}

// delete removes a point other than the first.
func (s *growthPoints) delete(i int) {
	if s.wide {
		s.words = slices.Delete(s.words, 2*i, 2*i+2)
	} else {
		s.words = slices.Delete(s.words, i+1, i+2)
	}
	s.n--
}
