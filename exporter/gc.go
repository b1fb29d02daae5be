package exporter

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"kafka-retention-exporter/internal/poll"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// This file implements Config.CollectGarbage. Left alone, Go collects in the middle of a poll, when two
// snapshots and reports are alive. That frees little and raises the heap goal. One collection after the
// poll is enough, unless there are many timestamp lookups.
const (
	pollGCPercent = 100 // GOGC during a poll: above what a usual one allocates

	// Growth of the heap since the poll began, in percent, from which it is collected.
	growthAfterLookups = 55
	growthBeforeReport = 45 // the report and the metrics add about 30
	// minGarbage is the growth since the last collection, in percent, that makes another worthwhile.
	minGarbage = 12
)

// pacedPredictor collects garbage between the steps of one poll.
type pacedPredictor struct {
	poll.Predictor
	liveBefore uint64
}

// paceGC returns the predictor for one poll, and the function to call after that poll.
func (r *Runtime) paceGC() (p poll.Predictor, done func()) {
	if !r.cfg.CollectGarbage {
		return r.predictor, func() {}
	}
	usual := debug.SetGCPercent(pollGCPercent)
	live, _ := heapBytes()
	paced := pacedPredictor{r.predictor, live}
	return paced, func() {
		runtime.GC()
		debug.SetGCPercent(usual)
	}
}

func (p pacedPredictor) Learn(results []model.TimeAnswer) {
	p.Predictor.Learn(results)
	p.collectAt(growthAfterLookups)
}

func (p pacedPredictor) Report(now model.Instant) *predictor.Report {
	p.collectAt(growthBeforeReport)
	return p.Predictor.Report(now)
}

func (p pacedPredictor) collectAt(growth uint64) {
	if live, used := heapBytes(); 100*used > max((100+growth)*p.liveBefore, (100+minGarbage)*live) {
		runtime.GC()
	}
}

// heapBytes returns what the last collection found alive, and that plus all allocations since.
func heapBytes() (live, used uint64) {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(heap)
	return heap[0].Value.Uint64(), heap[1].Value.Uint64()
}
