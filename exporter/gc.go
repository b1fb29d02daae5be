package exporter

import (
	"context"
	"runtime"
	"runtime/metrics"

	"kafka-retention-exporter/model"
)

// garbageDivisor: a collection is worth its cost once the heap has grown by its live size over this.
const garbageDivisor = 8

// collectGarbage is called between the steps of a poll; see Config.CollectGarbage. A collection during
// a step would find two snapshots or reports alive, free little, and raise the heap goal.
func (r *Runtime) collectGarbage() {
	if !r.cfg.CollectGarbage {
		return
	}
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(heap)
	if live, now := heap[0].Value.Uint64(), heap[1].Value.Uint64(); now > live+live/garbageDivisor {
		runtime.GC()
	}
}

// lookUp sends one batch of timestamp lookups, which counts as a step.
func (r *Runtime) lookUp(ctx context.Context, now func() model.Instant, batch []model.TimeQuestion) ([]model.TimeAnswer, []model.Problem) {
	defer r.collectGarbage()
	return r.source.RecordTimes(ctx, now, batch)
}
