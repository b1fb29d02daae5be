package metrics

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
)

// samples are the series of one family. All have the same number of labels. They are stored in blocks, because one
// growing slice would leave garbage of several times its size, just when a poll needs the most memory.
type samples struct{ blocks []block }

type block struct {
	labels []labelID
	values []float64
}

// maxBlockSeries bounds the room that a family leaves unused.
const maxBlockSeries = 1024

func (s *samples) add(l labelSet, value float64) {
	b := s.blockWithRoom(len(l))
	b.labels = append(b.labels, l...)
	b.values = append(b.values, value)
}

// blockWithRoom returns the last block or, if that is full, a new one of up to twice its size.
func (s *samples) blockWithRoom(labelsPerSeries int) *block {
	series := 1
	if len(s.blocks) > 0 {
		last := &s.blocks[len(s.blocks)-1]
		if len(last.values) < cap(last.values) {
			return last
		}
		series = min(2*len(last.values), maxBlockSeries)
	}
	s.blocks = append(s.blocks, block{make([]labelID, 0, series*labelsPerSeries), make([]float64, 0, series)})
	return &s.blocks[len(s.blocks)-1]
}

// all yields each series' labels and value, in the order in which they were added.
func (s *samples) all(yield func(labelSet, float64) bool) {
	for _, b := range s.blocks {
		n := len(b.labels) / len(b.values)
		for i, value := range b.values {
			if !yield(b.labels[i*n:(i+1)*n], value) {
				return
			}
		}
	}
}

// sampleSet collects the series of one view by family.
type sampleSet struct {
	*labelTable
	opts     Options
	families map[*family]*samples
}

func newSampleSet(opts Options, encodeLabel func(b []byte, name, value string) []byte) sampleSet {
	return sampleSet{&labelTable{encode: encodeLabel, ids: map[string]labelID{}}, opts, map[*family]*samples{}}
}

func (s sampleSet) serves(f *family) bool { return !f.omitted[cmp.Or(s.opts.Detail, Full)] }

func (s sampleSet) add(f *family, v float64, l labelSet) {
	if !s.serves(f) {
		return
	}
	to := s.families[f]
	if to == nil {
		to = &samples{}
		s.families[f] = to
	}
	to.add(l, v)
}

// sorted returns the families that have samples, sorted by name.
func (s sampleSet) sorted() []*family {
	return slices.SortedFunc(maps.Keys(s.families), func(a, b *family) int { return cmp.Compare(a.name, b.name) })
}

// addInt adds a sample unless the value is unknown.
func addInt[T ~int64](s sampleSet, f *family, m model.Maybe[T], l labelSet) {
	if n, ok := m.Get(); ok {
		s.add(f, float64(n), l)
	}
}

// addTime adds a sample in Unix seconds unless the time is unknown.
func (s sampleSet) addTime(f *family, m model.Maybe[model.Instant], l labelSet) {
	if t, ok := m.Get(); ok {
		s.add(f, view.UnixSeconds(t), l)
	}
}

// sortedByKey iterates over a map in key order, which keeps the output deterministic.
func sortedByKey[K cmp.Ordered, V any](m map[K]V) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		keys := slices.AppendSeq(make([]K, 0, len(m)), maps.Keys(m))
		slices.Sort(keys)
		for _, key := range keys {
			if !yield(key, m[key]) {
				return
			}
		}
	}
}

func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
