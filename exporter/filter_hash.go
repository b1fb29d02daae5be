package exporter

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"

	"kafka-retention-exporter/collector"
)

// filterHash identifies the settings that choose which groups and topics an exporter watches. The rules take only exporters
// with the same hash for replicas, so it must be the same in every release. It has no location of external offsets, because
// that may differ between replicas, or hold a password.
func filterHash(c collector.Config) string {
	var patterns, sources []string
	for _, pattern := range []*regexp.Regexp{c.TopicInclude, c.TopicExclude, c.GroupInclude, c.GroupExclude} {
		if pattern == nil {
			patterns = append(patterns, "")
		} else {
			patterns = append(patterns, pattern.String())
		}
	}
	for _, source := range c.Positions {
		sources = append(sources, source.Name)
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %t", patterns, sortedSet(c.Groups), sortedSet(sources), c.InternalTopics))
	return fmt.Sprintf("%x", sum[:6])
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
