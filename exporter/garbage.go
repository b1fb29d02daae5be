package exporter

import (
	"runtime"
	"runtime/debug"
)

const (
	// leastGCPercent applies to a large heap. Most of it is long-lived, so Go's 100 would waste memory.
	leastGCPercent = 40
	// gcHeadroom is the number of bytes by which a small heap may grow. A calm poll of 10,000 pairs allocates less, and so
	// needs no collection but the one that follows it.
	gcHeadroom = 28 << 20
)

// collectGarbage runs between polls. During a poll two snapshots are alive, which would raise the heap goal.
func (r *Runtime) collectGarbage() {
	if !r.cfg.TuneGC {
		return
	}
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	r.tuneGC(int(100 * min(gcHeadroom, stats.HeapAlloc) / stats.HeapAlloc))
}

// collectGarbageOfWrite frees the copy of the state that was written since the last poll. It is as large as what a poll
// allocates, and the two together would raise the peak memory by up to a tenth.
func (r *Runtime) collectGarbageOfWrite() {
	if r.hasGarbageOfWrite {
		r.hasGarbageOfWrite = false
		r.collectGarbage()
	}
}

func (r *Runtime) tuneGC(percent int) {
	if r.cfg.TuneGC {
		debug.SetGCPercent(max(leastGCPercent, percent))
	}
}
