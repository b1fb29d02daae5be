package random

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"sync"
	"testing"
)

// TestRandomPromises reads the figures of report, plan, plan --outage and whatif after an awkward past, and acts on them.
//
//   - A group that stops for nine tenths of its promised outage loses no record and no offset.
//   - One that keeps up on steady traffic is promised four fifths of its true time.
//   - The disk space for a new retention is within a factor of 1.25 of what is reached. After a step in the traffic, it may be higher.
//   - After a day of polls, at most one answer in twenty is unknown.
func TestRandomPromises(t *testing.T) {
	var mu sync.Mutex
	counts := map[string]int{}
	judgeSeeds(t, quarterOf(200, 3, 53, 64, 67, 113, 3205, 3281), func(seed uint64) judgement {
		j := newPromiseJudge(seed)
		err := j.play()
		mu.Lock()
		defer mu.Unlock()
		for name, n := range j.counts {
			counts[name] += n
		}
		for _, kind := range []error{errOutageLoses, errOutageShort, errGroupMissing, errDiskTooLow, errDiskTooHigh} {
			if errors.Is(err, kind) {
				counts["stories in which "+kind.Error()]++
			}
		}
		return judgement{cmp.Or(j.past, "controls"), j.withQuestions(), err}
	})
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%s: %d", name, counts[name])
	}
	// With fewer answers, a single one would be too many.
	const perUnknown = 20
	for all, unknown := range map[string]string{outageAnswers: unknownOutages, diskAnswers: unknownDisks} {
		if counts[all] >= perUnknown && perUnknown*counts[unknown] > counts[all] {
			t.Errorf("%d of %d %s are unknown", counts[unknown], counts[all], all)
		}
	}
}
