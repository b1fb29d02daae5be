package alertconfig

import (
	"cmp"
	"fmt"
	"text/template"

	"kafka-retention-exporter/internal/namematch"
)

// entry is an Override with its patterns and its owner template compiled.
type entry struct {
	Override
	patterns namematch.Entry
	owner    *template.Template // owner is nil if Override.Owner is plain text.
}

// entryList has the entries of a file in their order, and finds them by group and topic. The zero value is empty.
type entryList struct {
	entries []entry
	index   *namematch.Index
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
		list.entries = append(list.entries, entry{Override: v, patterns: patterns[i]})
	}
	list.index = namematch.NewIndex(patterns)
	return list, nil
}

// first returns the index of the first entry that applies to a group and a topic and that accept takes, or -1. An empty
// topic means that the group's topics are unknown, and matches only an entry without a topic pattern.
func (l entryList) first(group, topic string, accept func(*entry) bool) int {
	if len(l.entries) == 0 {
		return -1
	}
	return l.index.First(group, topic, func(i int) bool {
		e := &l.entries[i]
		return (topic != "" || e.Topic == "") && accept(e)
	})
}

// firstToApply returns the index of the first entry that matches and hides later ones, or -1.
func (l entryList) firstToApply(group, topic string) int {
	return l.first(group, topic, (*entry).HidesLaterEntries)
}
