package history

import "kafka-retention-exporter/model"

// Arrival estimates when a record was appended. The true time is at most Margin earlier or later.
type Arrival struct {
	At     model.Instant
	Margin model.Millis
}

func arrivalBetween(earliest, estimate, latest model.Instant) Arrival {
	at := min(max(estimate, earliest), latest)
	return Arrival{at, max(at.Sub(earliest), latest.Sub(at))}
}

// ArrivalOf estimates when an offset below the high watermark was appended. It goes by the polls, so that a producer's
// clock does not matter, and by timestamps for a time without polls. The margin is 0 if the estimate is within two poll
// intervals, or if polls date the record to within that and a twentieth of its age.
func (l *Log) ArrivalOf(o model.Offset) (_ Arrival, ok bool) {
	negligible := 2 * l.Poll()
	polled, watched := l.ArrivalByPolls(o)
	if watched && polled.Margin <= negligible+l.endAt.Sub(polled.At)/backlogAgeDivisor {
		return Arrival{At: polled.At}, true
	}
	byTimestamp, dated := l.arrivalByTimestamps(o)
	refinesPolls := dated && byTimestamp.Margin < polled.Margin && distance(byTimestamp.At, polled.At) <= polled.Margin
	if watched && !refinesPolls {
		return polled, true
	}
	if byTimestamp.Margin <= negligible {
		byTimestamp.Margin = 0
	}
	return byTimestamp, dated
}

// ArrivalByPolls estimates when an offset was appended, if that was between the first poll and the last.
func (l *Log) ArrivalByPolls(o model.Offset) (_ Arrival, ok bool) {
	if arrival, ok := l.backlog.arrivalOf(o); ok || !l.SawArrive(o) {
		return arrival, ok
	}
	end := int64(o) + 1
	earliest, _ := l.ends.Before(end)
	estimate, _ := l.ends.Reached(end)
	latest, ok := l.ends.Passed(end)
	return arrivalBetween(earliest, estimate, latest), ok
}

// ArrivedAfter returns a time at most precision before an offset was appended, if the polls show one.
func (l *Log) ArrivedAfter(o model.Offset, precision model.Millis) (_ model.Instant, ok bool) {
	before, watched := l.ends.Before(int64(o) + 1)
	if after, _ := l.ends.Passed(int64(o) + 1); watched && after.Sub(before) <= precision {
		return before, true
	}
	arrival, ok := l.backlog.arrivalOf(o)
	return arrival.At.Add(-arrival.Margin), ok && 2*arrival.Margin <= precision
}

// arrivalByTimestamps fails if no timestamp up to the offset is known, or if that is later than the record's arrival.
func (l *Log) arrivalByTimestamps(o model.Offset) (_ Arrival, ok bool) {
	if first, known := l.times.FirstPoint(); known && l.Settings().Policy.Compacts() {
		o = max(o, first.Offset) // Compaction may have removed the records before it.
	}
	atLeast, below := l.times.Newest(o)
	earliest, known := atLeast.Get()
	seenAt, seen := l.SeenAt(o)
	_, plausible := model.RecordAge(earliest, seenAt)
	if !known || !seen || !plausible || earliest > seenAt.Add(l.Poll()) {
		return Arrival{}, false
	}
	estimate, _ := l.times.Estimate(o, l.end, l.endAt)
	return arrivalBetween(earliest, estimate, min(below.Or(seenAt), seenAt)), true
}
