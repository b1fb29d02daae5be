package sim

import (
	"sort"

	"kafka-retention-exporter/model"
)

// batch is an appended batch. Its timestamps are spread evenly from first to newest.
type batch struct {
	base, last    model.Offset
	first, newest model.Instant
	arrived       model.Instant
	total         model.Bytes // The bytes of all batches so far, including this one.
}

// at returns the timestamp of a record.
func (b batch) at(o model.Offset) model.Instant {
	if b.last == b.base {
		return b.newest
	}
	share := float64(o-b.base) / float64(b.last-b.base)
	return b.first + model.Instant(share*float64(b.newest.Sub(b.first)))
}

// records holds a partition's timestamps and serves lookups like UnifiedLog.fetchOffsetByTimestamp.
type records struct {
	batches []batch
	running []model.Instant // For each batch, the largest timestamp from the log start up to that batch.
	from    int             // The index of the batch that holds the log start.
}

func (r *records) add(b batch, size model.Bytes) {
	b.total = r.total() + size
	most := b.newest
	if n := len(r.running); n > r.from {
		most = max(most, r.running[n-1])
	}
	r.batches = append(r.batches, b)
	r.running = append(r.running, most)
}

// total returns the bytes ever produced, including the deleted ones.
func (r *records) total() model.Bytes {
	if n := len(r.batches); n > 0 {
		return r.batches[n-1].total
	}
	return 0
}

// arrivedBy returns the bytes produced up to t.
func (r *records) arrivedBy(t model.Instant) model.Bytes {
	i := sort.Search(len(r.batches), func(i int) bool { return r.batches[i].arrived > t })
	if i == 0 {
		return 0
	}
	return r.batches[i-1].total
}

// estimateArrival returns when amount more bytes will have been produced. It assumes that they take as long as the
// last amount bytes did. If fewer bytes were ever produced, it uses the mean rate.
func (r *records) estimateArrival(now model.Instant, amount model.Bytes) model.Instant {
	total := r.total()
	switch {
	case amount <= 0:
		return now
	case total == 0:
		return model.Forever
	case amount >= total:
		span := float64(now.Sub(r.batches[0].arrived))
		return now.Add(model.Millis(span * float64(amount) / float64(total)))
	}
	i := sort.Search(len(r.batches), func(i int) bool { return r.batches[i].total > total-amount })
	return now.Add(now.Sub(r.batches[i].arrived))
}

// endBy returns the log end at t.
func (r *records) endBy(t model.Instant) model.Offset {
	i := sort.Search(len(r.batches), func(i int) bool { return r.batches[i].arrived > t })
	if i == 0 {
		return 0
	}
	return r.batches[i-1].last + 1
}

// idle returns the time since the last append.
func (r *records) idle(now model.Instant) model.Millis {
	if n := len(r.batches); n > 0 {
		return now.Sub(r.batches[n-1].arrived)
	}
	return 0
}

// batchOf returns the index of the batch that contains an offset.
func (r *records) batchOf(o model.Offset) (i int, ok bool) {
	i = sort.Search(len(r.batches), func(i int) bool { return r.batches[i].last >= o })
	return i, i < len(r.batches) && r.batches[i].base <= o
}

// trim advances the log start and removes deleted batches from the running maximum.
func (r *records) trim(start model.Offset) {
	r.from = sort.Search(len(r.batches), func(i int) bool { return r.batches[i].last >= start })
	for i := r.from; i < len(r.batches); i++ {
		most := r.batches[i].newest
		if i > r.from {
			most = max(most, r.running[i-1])
		}
		if r.running[i] == most {
			return // The maxima of all later batches are unchanged too.
		}
		r.running[i] = most
	}
}

// firstSince returns the first record at or after the offset start whose timestamp is at least t, as ListOffsets does.
func (r *records) firstSince(t model.Instant, start model.Offset) model.OffsetAndTimestamp {
	live := r.running[r.from:]
	i := r.from + sort.Search(len(live), func(i int) bool { return live[i] >= t })
	if i == len(r.batches) {
		return model.OffsetAndTimestamp{}
	}
	b := r.batches[i]
	low := max(b.base, start)
	n := sort.Search(int(b.last-low), func(k int) bool { return b.at(low+model.Offset(k)) >= t })
	o := low + model.Offset(n)
	return model.OffsetAndTimestamp{Offset: o, Timestamp: b.at(o), Found: true}
}

// timestampOf returns the timestamp of the record at an offset. It is unknown if no such record was written.
func (r *records) timestampOf(o model.Offset) model.Maybe[model.Instant] {
	i, ok := r.batchOf(o)
	if !ok {
		return model.Maybe[model.Instant]{}
	}
	return model.Known(r.batches[i].at(o))
}
