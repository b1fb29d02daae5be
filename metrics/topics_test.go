package metrics

import (
	"strconv"
	"testing"

	"kafka-retention-exporter/advice/findings"
)

func TestSeriesOfTopicsWithEveryFinding(t *testing.T) {
	for _, c := range []struct {
		detail       Detail
		topics, want int
	}{
		{Full, 1000, 14 * 1000},
		{Summary, 100, 12 * 100},
		{Summary, 101, 11 + 101}, // brokers_disagree stays per topic
		{Summary, 1000, 11 + 1000},
	} {
		var found []findings.Finding
		for i := range c.topics {
			for _, kind := range findings.Kinds() {
				found = append(found, findings.Finding{Topic: strconv.Itoa(i), Kind: kind})
			}
		}
		out := newSampleSet(Options{Detail: c.detail}, appendPlainLabel)
		addFindings(out, found)
		got := 0
		for range out.families[topicFinding].all {
			got++
		}
		if got != c.want {
			t.Errorf("%+v: %d series", c, got)
		}
	}
}
