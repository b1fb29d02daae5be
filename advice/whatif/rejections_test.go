package whatif

import (
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
)

func TestRejectionsDependOnTheRelease(t *testing.T) {
	for _, c := range []struct {
		change   string
		release  model.Release
		rejected bool
	}{
		{"segment.bytes=1048575", model.Release{Major: 4, Minor: 1}, true},
		{"segment.bytes=1048576", model.Release{Major: 4, Minor: 1}, false},
		{"segment.bytes=1000", model.Release{Major: 3, Minor: 9}, false},
		{"segment.bytes=1000", model.Release{}, false},
		{"retention.ms=1", model.Release{Major: 4, Minor: 1}, false},
	} {
		change, err := advice.ParseChange(c.change)
		if err != nil {
			t.Fatal(err)
		}
		q := Question{Changes: []advice.Change{change}, Release: map[model.BrokerID]model.Release{1: c.release, 2: c.release}}
		if got := q.rejections(); (len(got) == 1) != c.rejected {
			t.Errorf("%s on %v: %q", c.change, c.release, got)
		}
	}
}
