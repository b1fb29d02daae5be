package alertconfig

import (
	"cmp"
	"fmt"
	"slices"
	"text/template"

	"kafka-retention-exporter/internal/namematch"
)

// entry is an Override with its patterns and its owner template compiled.
type entry struct {
	Override
	number   int // number is its place in the file, from 1.
	patterns namematch.Entry
	owner    *template.Template // owner is nil if Override.Owner is plain text.
}

// entryList has the entries of a file in their order, and finds them by group and topic. The zero value is empty.
type entryList struct {
	entries []entry
	index   *namematch.Index
	keys    []Key // keys are those that some entry sets. The others need no lookup.
}

// newEntryList compiles the patterns of the overrides, but not their owners.
func newEntryList(overrides []Override) (list entryList, err error) {
	var compiler namematch.Compiler
	patterns := make([]namematch.Entry, len(overrides))
	for i, v := range overrides {
		patterns[i].Group, err = compiler.Compile(cmp.Or(v.Group, ".*"))
		if err != nil {
			return entryList{}, fmt.Errorf("overrides: entry %d: group: %w", i+1, err)
		}
		patterns[i].Topic, err = compiler.Compile(cmp.Or(v.Topic, ".*"))
		if err != nil {
			return entryList{}, fmt.Errorf("overrides: entry %d: topic: %w", i+1, err)
		}
		list.entries = append(list.entries, entry{Override: v, number: i + 1, patterns: patterns[i]})
	}
	for _, key := range allKeys {
		if slices.ContainsFunc(overrides, func(v Override) bool { return v.sets(key) }) {
			list.keys = append(list.keys, key)
		}
	}
	list.index = namematch.NewIndex(patterns)
	return list, nil
}

// noEntry stands for an entry that was not found. It sets nothing, and has the number 0.
var noEntry = &entry{}

// first returns the first entry that applies to a group and a topic and that accept takes, or noEntry. An empty topic
// means that the group's topics are unknown, and matches only an entry without a topic pattern.
func (l entryList) first(group, topic string, accept func(*entry) bool) *entry {
	if len(l.entries) == 0 {
		return noEntry
	}
	i := l.index.First(group, topic, func(i int) bool {
		e := &l.entries[i]
		return (topic != "" || e.Topic == "") && accept(e)
	})
	if i < 0 {
		return noEntry
	}
	return &l.entries[i]
}

// deciding returns the entry that decides a key for a group on a topic, or noEntry.
func (l entryList) deciding(key Key, group, topic string) *entry {
	if !slices.Contains(l.keys, key) {
		return noEntry
	}
	return l.first(group, topic, func(e *entry) bool { return e.decides(key) })
}
