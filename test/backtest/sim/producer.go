package sim

import (
	"math/rand"

	"kafka-retention-exporter/model"
)

// Producer writes to one partition at nearly even intervals, at a rate that follows Shape.
type Producer struct {
	Shape   Shape
	PerMs   float64      // The records per millisecond while Shape is 1.
	Every   model.Millis // The mean interval between writes.
	Record  model.Bytes  // The mean size of a record.
	Noise   float64      // The relative standard deviation of the number of records in a write.
	Drift   float64      // The record size wanders slowly, by at most this fraction up or down.
	Markers bool         // A transaction marker follows each write.
	// Late is the fraction of writes that are backdated by up to LateBy.
	Late   float64
	LateBy model.Millis
	// Stop is when the producer stops for good, or Forever.
	Stop model.Instant
	// Steps change the record size.
	Steps []SizeStep
	// Extras are additional writes, in time order.
	Extras []Extra
}

// SizeStep multiplies the size of all records from the time At on by Times.
type SizeStep struct {
	At    model.Instant
	Times float64
}

// Extra is a single write with explicit timestamps.
type Extra struct {
	At            model.Instant
	Records       int
	First, Newest model.Instant
}

// producerState is the simulated producer while an episode runs. It makes regular writes until Stop, and each of the
// Extras at its own time.
type producerState struct {
	Producer
	random *rand.Rand
	due    model.Instant // The time of the next regular write.
	last   model.Instant // The time of the previous regular write.
	owed   float64       // The fraction of a record that is carried over to the next write.
	drift  float64       // The present factor on the record size, within Drift of 1.
	extras []Extra       // The extra writes that are still to come.
}

func (p Producer) begin(at model.Instant, seed int64) *producerState {
	return &producerState{Producer: p, random: rand.New(rand.NewSource(seed)), due: at, last: at, drift: 1, extras: p.Extras}
}

// next returns the time of the next write.
func (p *producerState) next() model.Instant {
	due := p.due
	if p.due >= p.Stop {
		due = model.Forever
	}
	if len(p.extras) > 0 {
		return min(due, p.extras[0].At)
	}
	return due
}

// load describes the records of one write or one batch: their number, their size and the range of their timestamps.
type load struct {
	records       int
	bytes         model.Bytes
	first, newest model.Instant
}

// overhead is the size of a batch header (DefaultRecordBatch.RECORD_BATCH_OVERHEAD). markerBytes is the size of a
// batch with one end-of-transaction marker.
const (
	overhead    = 61
	markerBytes = 78
)

// write returns the records that are due now, possibly none. After a regular write it schedules the next.
func (p *producerState) write(now model.Instant) load {
	if len(p.extras) > 0 && p.extras[0].At <= now {
		e := p.extras[0]
		p.extras = p.extras[1:]
		return load{e.Records, p.sizeOf(e.Records, now), e.First, e.Newest}
	}
	p.due = now.Add(model.Millis(float64(p.Every) * (0.75 + 0.5*p.random.Float64())))
	noise := max(0, 1+p.Noise*p.random.NormFloat64())
	p.drift = min(1+p.Drift, max(1-p.Drift, p.drift+p.Drift*0.02*p.random.NormFloat64()))
	isLate := p.random.Float64() < p.Late
	lateBy := model.Millis(p.random.Float64() * float64(p.LateBy))
	p.owed += p.PerMs * p.Shape(now) * noise * float64(now.Sub(p.last))
	l := load{records: int(p.owed), first: p.last + 1, newest: now}
	p.last = now
	if l.records == 0 {
		return l
	}
	p.owed -= float64(l.records)
	if isLate {
		l.first, l.newest = l.first.Add(-lateBy), l.newest.Add(-lateBy)
	}
	l.bytes = p.sizeOf(l.records, now)
	return l
}

// maxBatchFactor caps the records of a batch at this multiple of the mean write. Real batches are bounded by
// batch.size and max.message.bytes, so a burst has more batches, not larger ones.
const maxBatchFactor = 2

// batches splits a write into batches.
func (p *producerState) batches(l load) []load {
	most := max(1, int(maxBatchFactor*p.PerMs*float64(p.Every)))
	all := make([]load, 0, 1+l.records/most)
	perRecord := float64(l.bytes-overhead) / float64(l.records)
	span := l.newest.Sub(l.first)
	for from := 0; from < l.records; from += most {
		upTo := min(from+most, l.records)
		all = append(all, load{
			records: upTo - from, bytes: overhead + model.Bytes(perRecord*float64(upTo-from)),
			first:  l.first.Add(span * model.Millis(from) / model.Millis(l.records)),
			newest: l.newest.Add(-span * model.Millis(l.records-upTo) / model.Millis(l.records)),
		})
	}
	return all
}

// sizeOf returns the size of a batch with that many records, at the present record size.
func (p *producerState) sizeOf(records int, now model.Instant) model.Bytes {
	size := float64(p.Record) * p.drift
	for _, s := range p.Steps {
		if now >= s.At {
			size *= s.Times
		}
	}
	return overhead + model.Bytes(size*float64(records))
}
