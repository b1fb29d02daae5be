// Package search matches the parameter q against groups and topics, alike on the status page and in the API.
package search

import (
	"slices"
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
)

// Search has the words of each value of q, in lower case. Without values, it finds everything.
type Search [][]string

// Parse ignores the values that have no word.
func Parse(values []string) (s Search) {
	for _, value := range values {
		if words := strings.Fields(strings.ToLower(value)); len(words) > 0 {
			s = append(s, words)
		}
	}
	return s
}

// Text returns what is searched: both names as they are displayed, in lower case.
func Text(group, topic string) string {
	return strings.ToLower(human.Escape(view.LabelValue(group)) + " " + human.Escape(view.LabelValue(topic)))
}

// Finds reports whether every word of some value occurs in the group or the topic.
func (s Search) Finds(group, topic string) bool {
	return len(s) == 0 || s.FindsText(Text(group, topic))
}

// FindsText is Finds for a result of Text.
func (s Search) FindsText(text string) bool {
	isMissing := func(word string) bool { return !strings.Contains(text, word) }
	isFound := func(words []string) bool { return !slices.ContainsFunc(words, isMissing) }
	return len(s) == 0 || slices.ContainsFunc(s, isFound)
}
