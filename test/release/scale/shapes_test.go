package scale

import (
	"path/filepath"
	"testing"

	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/test/helpers/tier"
)

// shape is an ordinary way in which groups are spread over topics.
type shape struct {
	name string
	size cluster // Its workload and times are not set.
}

var shapes = []shape{
	{"tuned", cluster{topics: 1000, readers: 1}},
	{"fan-out", cluster{topics: 20, readers: 100, topicsOfGroup: 4, withMembers: true}},
	{"narrow", cluster{topics: 3000, readers: 1, partitionsOfTopic: 1, topicsOfGroup: 10, withMembers: true}},
	{"idle", cluster{topics: 20, readers: 250, idleReaders: 245, topicsOfGroup: 1, withMembers: true}},
	{"small", cluster{topics: 10, readers: 1, withMembers: true}},
}

// under returns the shape's cluster with a workload that begins after five calm minutes.
func (s shape) under(w workload) cluster {
	c := s.size
	c.layout, c.workload, c.onset = defaultConfigs, w, 300
	return c
}

// defaultJob has the settings of the default flags, which include a state file.
func defaultJob(tb testing.TB, polls int) job {
	return job{Polls: polls, Detail: metrics.Summary, StateFile: filepath.Join(tb.TempDir(), "state")}
}

func TestEachShapeHasItsWorkload(t *testing.T) {
	tier.Run(t)
	for _, s := range shapes {
		s.size.topics = min(s.size.topics, 20)
		s.size.readers, s.size.idleReaders = min(s.size.readers, 3), min(s.size.idleReaders, 2)
		for _, w := range []workload{calm, incident} {
			measureJob(t, s.under(w), defaultJob(t, 10)) // It counts the groups in the intended state.
		}
	}
}
