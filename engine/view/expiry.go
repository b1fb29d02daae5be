package view

import "kafka-retention-exporter/model"

// expiryScan finds the earliest expiry among the readings that are still fresh.
type expiryScan struct {
	fresh Freshness
	until model.Instant
}

func (h *expiryScan) add(at model.Instant) {
	if h.fresh.isFresh(at) {
		h.until = min(h.until, h.fresh.expiry(at))
	}
}

func (h *expiryScan) addMaybe(m model.Maybe[model.Instant]) {
	if at, ok := m.Get(); ok {
		h.add(at)
	}
}

func addRead[T any](h *expiryScan, r model.Read[T]) {
	if at, ok := r.At(); ok {
		h.add(at)
	}
}

func (h *expiryScan) addOffsets(p *model.Partition) {
	if at, ok := p.LogStartAsOf(); ok {
		h.add(at)
	}
	addRead(h, p.End)
}

// addSize adds both times at which a size can expire: by age and, while its broker responds, when the
// next read is overdue.
func (h *expiryScan) addSize(r model.Read[model.SizeRead], lastResponse model.Read[struct{}]) {
	at, ok := r.At()
	if !ok {
		return
	}
	h.add(at)
	if responded, ok := lastResponse.At(); ok && h.fresh.isFresh(responded) {
		h.add(at.Add(h.fresh.SizesEvery))
	}
}

// unchangedUntil returns the last time at which no further reading in s has gone stale. With
// countDropped, it must cover every reading whose freshness a view checks.
func (s *State) unchangedUntil(fresh Freshness) model.Instant {
	h := expiryScan{fresh: fresh, until: model.Forever}
	addRead(&h, s.LastSuccess)
	h.add(s.OldestInput)
	if s.Snapshot != nil {
		h.addSnapshot(s.Snapshot)
	}
	return h.until
}

func (h *expiryScan) addSnapshot(s *model.Snapshot) {
	h.add(s.At)
	h.addMaybe(s.MetadataAsOf)
	addRead(h, s.Local)
	for _, partitions := range s.Partitions.Topics {
		for i := range partitions {
			p := &partitions[i]
			h.addOffsets(p)
			h.addSize(p.Size, s.Brokers[p.Leader].LastAnswer)
		}
	}
	for _, p := range s.Internal.Partitions.All {
		h.addOffsets(&p)
	}
	for _, b := range s.Brokers {
		addRead(h, b.LastAnswer)
		for _, v := range b.Dirs {
			if at, ok := v.Usable.At(); ok {
				h.add(at)
				h.add(at.Add(h.fresh.SizesEvery))
			}
		}
	}
	for _, g := range s.Groups {
		addRead(h, g.OffsetsRead)
	}
	for _, t := range s.Topics {
		for _, r := range t.Settings {
			addRead(h, r)
		}
	}
}
