// Package partmap provides an ordered map keyed by topic and partition.
//
// A poll visits every partition many times. With a hash map of 100,000 partitions each visit misses
// the CPU cache; here the partitions of a topic are adjacent.
package partmap

import (
	"maps"
	"slices"

	"kafka-retention-exporter/model"
)

// Map maps partitions to values that are not nil. The zero value is empty. It is not safe for
// concurrent use, even by readers.
type Map[V any] struct {
	topics map[string]*topic[V]
	sorted []*V      // nil if outdated; never modified in place
	last   *topic[V] // of the last Get, which the next one usually repeats
}

type topic[V any] struct {
	name    string
	numbers []int32 // ascending
	values  []*V
}

func (t *topic[V]) find(number int32) (i int, found bool) {
	if i = int(number); 0 <= i && i < len(t.numbers) && t.numbers[i] == number {
		return i, true
	}
	return slices.BinarySearch(t.numbers, number)
}

// Get returns nil if the key is absent.
func (m *Map[V]) Get(key model.PartitionKey) *V {
	if m.last == nil || m.last.name != key.Topic {
		if m.last = m.topics[key.Topic]; m.last == nil {
			return nil
		}
	}
	if i, found := m.last.find(key.Partition); found {
		return m.last.values[i]
	}
	return nil
}

// Put adds or replaces a value.
func (m *Map[V]) Put(key model.PartitionKey, v *V) {
	if m.topics == nil {
		m.topics = map[string]*topic[V]{}
	}
	t := m.topics[key.Topic]
	if t == nil {
		t = &topic[V]{name: key.Topic}
		m.topics[key.Topic] = t
	}
	if i, found := t.find(key.Partition); found {
		t.values[i] = v
	} else {
		t.numbers, t.values = slices.Insert(t.numbers, i, key.Partition), slices.Insert(t.values, i, v)
	}
	m.changed()
}

func (m *Map[V]) changed() { m.sorted, m.last = nil, nil }

// Topic returns the values of a topic by partition number. The slice is valid until the next change.
func (m *Map[V]) Topic(name string) []*V {
	if t := m.topics[name]; t != nil {
		return t.values
	}
	return nil
}

// All returns the values by topic and partition. Later changes to the map do not affect the slice,
// which callers must not modify.
func (m *Map[V]) All() []*V {
	if m.sorted == nil {
		for _, name := range slices.Sorted(maps.Keys(m.topics)) {
			m.sorted = append(m.sorted, m.topics[name].values...)
		}
	}
	return m.sorted
}

// DeleteTopic removes all partitions of a topic.
func (m *Map[V]) DeleteTopic(name string) {
	delete(m.topics, name)
	m.changed()
}

// DeleteFunc removes the values for which del returns true.
func (m *Map[V]) DeleteFunc(del func(*V) bool) {
	for name, t := range m.topics {
		kept := 0
		for i, v := range t.values {
			if !del(v) {
				t.numbers[kept], t.values[kept] = t.numbers[i], v
				kept++
			}
		}
		if kept == 0 {
			m.DeleteTopic(name)
		} else if kept < len(t.values) {
			clear(t.values[kept:])
			t.numbers, t.values = t.numbers[:kept], t.values[:kept]
			m.changed()
		}
	}
}
