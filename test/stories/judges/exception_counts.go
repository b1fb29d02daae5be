package judges

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// excused counts the gaps to which each exception has applied, in all stories.
var excused = struct {
	sync.Mutex
	gaps map[exception]int
}{gaps: map[exception]int{}}

// excusedGap names a gap by the time at which the consumer passed it, which is 0 while it has not.
type excusedGap struct {
	exception
	at model.Instant
}

// count notes that an exception applies to a gap. Later polls do not count it again.
func (p *WatchedPair) count(e exception, gap sim.Gap) {
	if key := (excusedGap{e, gap.At}); !p.counted[key] {
		p.counted[key] = true
		excused.Lock()
		defer excused.Unlock()
		excused.gaps[e]++
	}
}

// PrintExceptions prints to how many gaps each exception has applied in this process.
func PrintExceptions() {
	counts := map[string]int{}
	for e, gaps := range excused.gaps {
		counts[fmt.Sprintf("%s: %s", e.ground, e.name)] = gaps
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		fmt.Printf("exception for %5d gaps, %s\n", counts[name], name)
	}
}
