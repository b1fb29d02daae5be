package metrics

import (
	"cmp"
	"slices"
)

// labelID is an index into labelTable.all.
type labelID uint32

// labelSet holds the labels of a series, sorted by name.
type labelSet []labelID

// label is a name with a value, as the response has them.
type label struct{ name, encoded string }

// labelTable encodes and stores each distinct label once, however many series have it.
type labelTable struct {
	encode  func(b []byte, name, value string) []byte
	all     []label
	ids     map[string]labelID // by encoding
	scratch []byte
}

// labels builds a set from alternating names and values.
func (t *labelTable) labels(namesAndValues ...string) labelSet {
	return t.with(nil, namesAndValues...)
}

// with returns a copy of a set with more labels.
func (t *labelTable) with(set labelSet, namesAndValues ...string) labelSet {
	set = append(make(labelSet, 0, len(set)+len(namesAndValues)/2), set...)
	for i := 0; i+1 < len(namesAndValues); i += 2 {
		set = append(set, t.id(namesAndValues[i], namesAndValues[i+1]))
	}
	slices.SortFunc(set, func(a, b labelID) int { return cmp.Compare(t.all[a].name, t.all[b].name) })
	return set
}

func (t *labelTable) id(name, value string) labelID {
	t.scratch = t.encode(t.scratch[:0], name, value)
	id, known := t.ids[string(t.scratch)]
	if !known {
		id = labelID(len(t.all))
		t.all = appendDoubling(t.all, label{name, string(t.scratch)})
		t.ids[t.all[id].encoded] = id
	}
	return id
}

// appendLabels appends the encoding of a set.
func (t *labelTable) appendLabels(b []byte, set labelSet) []byte {
	for _, id := range set {
		b = append(b, t.all[id].encoded...)
	}
	return b
}

// appendDoubling allocates about twice a slice's final size in all, where append allocates five times.
func appendDoubling[S ~[]T, T any](s S, more ...T) S {
	if len(s)+len(more) > cap(s) {
		s = append(make(S, 0, 2*len(s)+len(more)), s...)
	}
	return append(s, more...)
}
