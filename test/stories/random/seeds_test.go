package random

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
)

// seeds says which random stories a test plays. Each count begins at seed 1.
type seeds struct {
	quick uint64 // test/run plays this many.
	long  uint64 // test/full plays this many.
	all   uint64 // test/measure plays this many, for the published figures.
	// onceFailed are further seeds that have found a fault. test/full and test/measure play them too.
	onceFailed []uint64
}

// quarterOf returns the seeds of a test of which test/full plays a quarter.
func quarterOf(all, quick uint64, onceFailed ...uint64) seeds {
	return seeds{quick: quick, long: all / 4, all: all, onceFailed: onceFailed}
}

// playsFixedSeeds reports whether the seeds are those of a tier or of the published figures, and not the caller's choice.
func playsFixedSeeds() bool {
	count := os.Getenv("STORIES")
	return os.Getenv("SEED") == "" && (count == "" || count == "all")
}

// playsLongForm reports whether there are enough stories for a median or a published count.
func playsLongForm() bool {
	return playsFixedSeeds() && (tier.IsFull() || os.Getenv("STORIES") == "all")
}

// chosen returns the seeds that the tier asks for, or else as many as STORIES says, from SEED on.
func (s seeds) chosen(t *testing.T) []uint64 {
	switch {
	case !playsFixedSeeds():
		return seedsFrom(numberIn(t, "SEED"), numberIn(t, "STORIES"))
	case !playsLongForm():
		return seedsFrom(1, s.quick)
	}
	count := s.long
	if os.Getenv("STORIES") == "all" {
		count = s.all
	}
	return slices.Compact(slices.Sorted(slices.Values(append(seedsFrom(1, count), s.onceFailed...))))
}

func seedsFrom(first, count uint64) (list []uint64) {
	for i := range count {
		list = append(list, first+i)
	}
	return list
}

// numberIn returns the value of an environment variable, or 1 if it is not set.
func numberIn(t *testing.T, variable string) uint64 {
	text := os.Getenv(variable)
	if text == "" {
		return 1
	}
	number, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("%s must be a whole number, not %q", variable, text)
	}
	return number
}

// judgement is the outcome of one random story.
type judgement struct {
	promise string // This names the kind of story that was judged. It is empty if no promise covers the story.
	story   string
	err     error
}

// judgeSeeds judges the chosen random stories. In the long form, five in six must fall under a promise, so that exceptions
// cannot hide a fault.
func judgeSeeds(t *testing.T, s seeds, judge func(seed uint64) judgement) {
	tier.Run(t)
	chosen := s.chosen(t)
	var mu sync.Mutex
	judged := map[string]int{}
	t.Run("seed", func(t *testing.T) {
		for _, seed := range chosen {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				j := judge(seed)
				if j.err != nil {
					t.Errorf("seed %d: %v\n%s", seed, j.err, j.story)
				}
				mu.Lock()
				defer mu.Unlock()
				judged[j.promise]++
			})
		}
	})
	uncovered := judged[""]
	delete(judged, "")
	t.Logf("of %d stories, these were judged: %v", len(chosen), judged)
	judgesTooFew := playsLongForm() && 6*uncovered > len(chosen)
	if judgesNone := playsFixedSeeds() && uncovered == len(chosen); judgesNone || judgesTooFew {
		t.Errorf("%d of %d stories fall under no promise", uncovered, len(chosen))
	}
}

// TestMain prints the counts of the judge's exceptions after the tests, with -v.
func TestMain(m *testing.M) {
	m.Run()
	if testing.Verbose() {
		judges.PrintExceptions()
	}
}
