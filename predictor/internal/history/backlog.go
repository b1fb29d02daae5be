package history

import (
	"slices"
	"sort"

	"kafka-retention-exporter/model"
)

// backlog is the high watermark over time, from the oldest record that arrived after the first poll and is still unread. A
// log has one only while a group lags, because Log.ends soon becomes too coarse to date such records. No forecast reads it.
type backlog struct {
	polls []polledEnd // The oldest comes first.
}

// polledEnd is a high watermark that a poll has read.
type polledEnd struct {
	end model.Offset
	at  model.Instant
	// margin bounds the error of an arrival time that is interpolated between the previous element and this one.
	margin model.Millis
}

// KeepArrivals keeps what [Log.ArrivalOf] needs for the given offsets and all later ones. The offsets must be below the high
// watermark, and may be reordered. Call it after each poll.
func (l *Log) KeepArrivals(offsets []model.Offset) {
	oldest := l.end
	for _, o := range offsets {
		if o < oldest && l.SawArrive(o) {
			oldest = o
		}
	}
	if oldest == l.end {
		l.backlog = nil
		return
	}
	if arrival, _ := l.ArrivalByPolls(oldest); l.endAt.Sub(arrival.At) < backlogPolls*l.Poll() {
		l.backlog = nil
		return
	}
	if l.backlog == nil {
		l.backlog = &backlog{}
		for at, end := range l.ends.Samples() {
			l.backlog.add(model.Offset(end), at, oldest)
		}
	}
	l.backlog.add(l.end, l.endAt, oldest)
	slices.Sort(offsets)
	l.backlog.thin(offsets, l.Poll())
}

// add appends a poll, and drops those that date only offsets below oldest.
func (b *backlog) add(end model.Offset, at model.Instant, oldest model.Offset) {
	if len(b.polls) == 0 {
		b.polls = append(b.polls, polledEnd{end: end, at: at})
	}
	if last := b.polls[len(b.polls)-1]; at > last.at {
		b.polls = append(b.polls, polledEnd{end, at, at.Sub(last.at)})
	}
	b.polls = slices.Delete(b.polls, 0, max(0, b.firstAbove(oldest)-1))
}

func (b *backlog) firstAbove(o model.Offset) int {
	return sort.Search(len(b.polls), func(i int) bool { return b.polls[i].end > o })
}

// thin drops each poll that interpolation can replace, so that steady traffic needs only a few. The polls around the
// given offsets stay, so that the arrival time of a stopped group's next record never changes.
func (b *backlog) thin(offsets []model.Offset, poll model.Millis) {
	now := b.polls[len(b.polls)-1].at
	for i := len(b.polls) - 2; i > 0; i-- {
		before, middle, after := b.polls[i-1], b.polls[i], &b.polls[i+1]
		next, _ := slices.BinarySearch(offsets, before.end)
		datesAnOffset := next < len(offsets) && offsets[next] < after.end
		margin := marginWithout(before, middle, *after)
		if !datesAnOffset && margin <= poll+now.Sub(after.at)/backlogAgeDivisor {
			after.margin = margin
			b.polls = slices.Delete(b.polls, i, i+1)
		}
	}
}

// marginWithout returns the margin of the last of three polls, once the middle one is dropped.
func marginWithout(before, middle, after polledEnd) model.Millis {
	if before.end == after.end {
		return 0 // No record arrived.
	}
	deviation := distance(middle.at, interpolate(before, after, middle.end))
	return min(max(middle.margin, after.margin)+deviation, after.at.Sub(before.at))
}

// interpolate returns when the high watermark reached end, if it rose evenly between two polls.
func interpolate(before, after polledEnd, end model.Offset) model.Instant {
	share := float64(end-before.end) / float64(after.end-before.end)
	return before.at.Add(model.Millis(share * float64(after.at.Sub(before.at))))
}

func distance(a, b model.Instant) model.Millis { return max(a, b).Sub(min(a, b)) }

// arrivalOf dates an offset, if the backlog covers it. b may be nil.
func (b *backlog) arrivalOf(o model.Offset) (_ Arrival, ok bool) {
	if b == nil {
		return Arrival{}, false
	}
	i := b.firstAbove(o)
	if i == 0 || i == len(b.polls) {
		return Arrival{}, false
	}
	return Arrival{interpolate(b.polls[i-1], b.polls[i], o+1), b.polls[i].margin}, true
}
