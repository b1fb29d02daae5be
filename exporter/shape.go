package exporter

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/metrics"
)

// Shape limits the cardinality of /metrics. It does not affect the JSON API or the status page.
type Shape struct {
	Granularity Granularity // the zero value means ByPartition
	Detail      Detail      // the zero value means Full
	// MaxPairs limits the number of pairs that have series, keeping those most at risk; 0 means no
	// limit. The rest are counted in kafka_retention_forecasts_unknown{reason="limit"}.
	MaxPairs int
}

// Granularity selects series per partition or per topic.
type Granularity uint8

// Granularities. ByTopic drops the partition label and the offset metrics. It reports the earliest
// time, the largest ratio, the sum of counts and sizes, and the state of the pair that loses
// records first.
const (
	ByPartition Granularity = iota + 1
	ByTopic
)

// Detail selects which metric families are served.
type Detail = metrics.Detail

// The values of a Detail. Summary implies ByTopic.
const (
	Full     = metrics.Full
	Standard = metrics.Standard
	Summary  = metrics.Summary
)

// ParseGranularity parses "partition" or "topic".
func ParseGranularity(word string) (Granularity, error) {
	return parseEnum[Granularity](word, "partition", "topic")
}

// ParseDetail parses "full", "standard" or "summary".
func ParseDetail(word string) (Detail, error) {
	return parseEnum[Detail](word, "full", "standard", "summary")
}

// parseEnum returns the index of word in choices, counting from 1.
func parseEnum[T ~uint8](word string, choices ...string) (T, error) {
	i, last := slices.Index(choices, word), len(choices)-1
	if i < 0 {
		return 0, fmt.Errorf("must be %s or %s (got %q)", strings.Join(choices[:last], ", "), choices[last], word)
	}
	return T(i + 1), nil
}

func (s Shape) options() metrics.Options {
	return metrics.Options{ByTopic: s.Granularity == ByTopic || s.Detail == Summary, Detail: s.Detail}
}
