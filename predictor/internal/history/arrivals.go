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
	end    model.Offset   // The last range ends before this offset.
}

// arrivalRange is a run of offsets that begins at from, ends where the next range begins, and arrived after a time.
type arrivalRange struct {
	from  model.Offset
	after model.Instant
}

// ArrivalResolution returns how precisely arrival times are kept.
func ArrivalResolution(l *Log) model.Millis { return l.Settings().RetentionMs / arrivalsPerRetention }

// Update adds the latest poll of l and returns the Arrivals to keep, which is nil if the log does not need any.
// oldest is the result of the lookup of the oldest record's timestamp. The receiver may be nil.
func (a *Arrivals) Update(l *Log, oldest model.Read[model.Stamped]) *Arrivals {
	record, lookedUp := oldest.Get()
	if record.Found {
		return nil
	}
	if a == nil {
		_, hasTimestamps := l.times.FirstPoint()
		awaitsLookup := l.Settings().Tiered && !lookedUp // A tiered log gets this lookup only when a group lags.
		if hasTimestamps || awaitsLookup || !l.Deletable() {
			return nil
		}
		a = &Arrivals{}
	}
	a.extend(l)
	a.ranges = slices.Delete(a.ranges, 0, max(0, a.index(l.Start())))
	if extra := len(a.ranges) - maxArrivals; extra > 0 { // The oldest range absorbs the ranges that follow it.
		a.ranges = slices.Delete(a.ranges, 1, 1+extra)
	}
	return a
}

// extend dates the offsets by which the high watermark has risen beyond the last range.
func (a *Arrivals) extend(l *Log) {
	_, firstEnd, _ := l.ends.First()
	a.end = max(a.end, model.Offset(firstEnd))
	for {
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

// ArrivedAfter returns an instant shortly before offset o arrived. ok is false if o arrived before the first poll.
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
