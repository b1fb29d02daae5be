package history

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// markEvery is the time between two marks. The last day's rate covers up to that much more than a day.
const markEvery = retention.Day / 8

// mark is the total of appended bytes at some time. Log.volume has such totals too, but they are days apart after some weeks.
type mark struct {
	at    model.Instant
	total int64
}

// marks are sorted by time. Only the first is over a day old.
type marks []mark

// ObserveVolume records the total of appended bytes, and adds a mark if one is due.
func (l *Log) ObserveVolume(at model.Instant, total int64) {
	l.volume.Add(at, total)
	if l.marks == nil || total < (*l.marks)[len(*l.marks)-1].total {
		l.marks = &marks{{at, total}}
	}
	kept := *l.marks
	if at.Sub(kept[len(kept)-1].at) >= markEvery {
		kept = append(kept, mark{at, total})
	}
	for len(kept) > 1 && at.Sub(kept[1].at) >= retention.Day {
		kept = slices.Delete(kept, 0, 1)
	}
	*l.marks = kept
}

// LastDayByteRate returns the mean bytes per millisecond of the last day, or of as much of it as polls have seen. Until the size
// has been read twice, it goes by the new offsets and the mean size of those in the log.
func LastDayByteRate(l *Log) (perMs float64, ok bool) {
	total, at, _ := l.volume.Last()
	if l.marks != nil && at > (*l.marks)[0].at {
		first := (*l.marks)[0]
		return float64(total-first.total) / float64(at.Sub(first.at)), true
	}
	size, sized := l.bytes.Size()
	offsetRate, period := l.ends.RateWithin(retention.Day)
	if inLog := size.EndAfter - size.LogStart; sized && inLog > 0 && period > 0 {
		return offsetRate * float64(size.Bytes) / float64(inLog), true
	}
	return 0, false
}
