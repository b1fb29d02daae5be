package exporter

import (
	"regexp"
	"testing"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/positions"
)

func TestEachFilterChangesTheHash(t *testing.T) {
	pattern := regexp.MustCompile("a")
	names := map[string]string{}
	for name, c := range map[string]collector.Config{
		"none":          {},
		"topic.include": {TopicInclude: pattern}, "topic.exclude": {TopicExclude: pattern},
		"group.include": {GroupInclude: pattern}, "group.exclude": {GroupExclude: pattern},
		"another pattern": {GroupInclude: regexp.MustCompile("b")},
		"group.name":      {Groups: []string{"a"}},
		"topic.internal":  {InternalTopics: true},
		"positions":       {Positions: []positions.Source{{Name: "a"}}},
	} {
		hash := filterHash(c)
		if other, isTaken := names[hash]; isTaken {
			t.Errorf("%s and %s have the same hash", name, other)
		}
		names[hash] = name
	}
}

func TestReplicasShardsAndSidecarsHaveTheSameHash(t *testing.T) {
	one := collector.Config{Brokers: []string{"a:1"}, Groups: []string{"a", "b"}, Positions: []positions.Source{{Name: "job", File: "/a"}}}
	other := collector.Config{
		Brokers: []string{"b:1"}, Groups: []string{"b", "a", "b"}, Positions: []positions.Source{{Name: "job", URL: "http://b"}},
		DivisionGroup: "shards", LogDirs: []string{"/data"},
	}
	if filterHash(one) != filterHash(other) {
		t.Error("a setting that is no filter changes the hash")
	}
}
