package history

import (
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Arrivals dates the records of a log without timestamps by the polls between which they arrived. Kafka expires their
// segments by file modification time (LogSegment.largestTimestamp), which is no earlier than the arrival of any record
// in the segment.
//
// A nil *Arrivals stands for a log that needs no such dates. Update creates the value for a log that has records but
// no known timestamp, and drops it once the oldest record has a timestamp. The time of a range is never later than
// the arrival of its offsets.
type Arrivals struct {
	ranges []arrivalRange // The ranges ascend in both offset and time.
	end    model.Offset   // Arrival times have been recorded up to this offset, exclusive.
}

// arrivalRange is a run of offsets from the offset in its field from up to the start of the next range. Its field after
// is a lower bound on when those offsets were appended.
type arrivalRange struct {
	from  model.Offset
	after model.Instant
}

// ArrivalResolution returns the precision with which the arrival times of records without timestamps are kept.
func ArrivalResolution(l *Log) model.Millis { return l.Settings().RetentionMs / arrivalsPerRetention }

// Update records when the offsets that the latest poll of l has shown arrived. The caller must replace the receiver,
// which may be nil, with the result. The result is nil unless retention can delete from the log and its records seem to
// have no timestamps. oldest is the result of the lookup of the oldest record's timestamp.
func (a *Arrivals) Update(l *Log, oldest model.Read[model.OffsetAndTimestamp]) *Arrivals {
	record, lookedUp := oldest.Get()
	if record.Found {
		return nil
	}
	if a == nil {
		_, hasTimestamps := l.times.FirstPoint()
		// On a tiered log the oldest record is looked up only when a group lags. Until then, having no known timestamp
		// does not show that the records lack them.
		awaitsLookup := l.Settings().Tiered && !lookedUp
		if hasTimestamps || awaitsLookup || !l.Deletable() {
			return nil
		}
		a = &Arrivals{}
		if !lookedUp {
			// The lookup has failed, so the records may have timestamps. The few high watermarks of a state file would
			// make them seem much older than they are.
			a.end = l.End()
		}
	}
	a.extend(l)
	a.ranges = slices.Delete(a.ranges, 0, max(0, a.index(l.Start())))
	// If there are too many ranges, those after the oldest are dropped, so their offsets get the oldest range's time.
	if extra := len(a.ranges) - maxArrivals; extra > 0 {
		a.ranges = slices.Delete(a.ranges, 1, 1+extra)
	}
	return a
}

// extend records arrival times for the offsets from a.end up to the high watermark. Each rise of the high watermark
// gets the time of the last poll before it, or joins the previous range if that is less than ArrivalResolution older.
func (a *Arrivals) extend(l *Log) {
	_, firstEnd, _ := l.ends.First()
	a.end = max(a.end, model.Offset(firstEnd))
	for {
		// nextEnd is the first polled high watermark above a.end.
		_, nextEnd, rose := l.ends.Around(int64(a.end))
		if !rose {
			return
		}
		after, _ := l.ends.Before(nextEnd)
		if n := len(a.ranges); n == 0 || after.Sub(a.ranges[n-1].after) >= ArrivalResolution(l) {
			a.ranges = append(a.ranges, arrivalRange{a.end, after})
		}
		a.end = model.Offset(nextEnd)
	}
}

// index returns the index of the range that holds offset o, or -1 if o is below all ranges.
func (a *Arrivals) index(o model.Offset) int {
	return sort.Search(len(a.ranges), func(i int) bool { return a.ranges[i].from > o }) - 1
}

// ArrivedAfter returns an instant shortly before offset o was appended. ok is false if o is below the offsets whose
// arrival is recorded, as when it was already in the log at the first poll.
func (a *Arrivals) ArrivedAfter(o model.Offset) (at model.Instant, ok bool) {
	if i := a.index(o); i >= 0 {
		return a.ranges[i].after, true
	}
	return 0, false
}

// Save writes the arrival times to a checkpoint.
func (a *Arrivals) Save(c *checkpoint.Partition) {
	for _, r := range a.ranges {
		c.Arrivals = append(c.Arrivals, [2]int64{int64(r.from), int64(r.after)})
	}
}

// RestoreArrivals reads what Arrivals.Save wrote to a checkpoint.
func RestoreArrivals(c *checkpoint.Partition) *Arrivals {
	a := &Arrivals{end: c.End}
	for _, r := range c.Arrivals {
		a.ranges = append(a.ranges, arrivalRange{model.Offset(r[0]), model.Instant(r[1])})
	}
	return a
}
