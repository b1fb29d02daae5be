package history

import (
	"slices"

	"kafka-retention-exporter/model"
)

const (
	minute = model.Millis(60_000)

	// MaxAge is how long an entry is kept, unless its group has an open incident.
	MaxAge = 30 * 24 * 60 * minute
	// A history keeps its first firstKept entries and its latest latestKept.
	firstKept  = 10
	latestKept = 40
	// followsWithin is how soon a topic must follow the others to join their entry. A script that changes one topic after
	// another would else fill the history.
	followsWithin = 15 * minute
)

// entries are sorted by time. Published results share them, so each method returns a changed copy.
type entries []Entry

// with returns the entries with a new one in its place.
func (list entries) with(e Entry) entries {
	list = slices.Clone(list)
	if i := list.continuedBy(&e); i >= 0 {
		joined := list[i]
		joined.include(e)
		if joined.At == list[i].At {
			list[i] = joined
			return list
		}
		list, e = slices.Delete(list, i, i+1), joined
	}
	place := len(list)
	for place > 0 && list[place-1].At > e.At && list[place-1].Kind != Omitted {
		place--
	}
	return slices.Insert(list, place, e).trimmed()
}

// withoutLastLoss returns the entries without the LastLoss that follows the first loss of an incident.
func (list entries) withoutLastLoss(firstLossAt model.Instant) entries {
	return slices.DeleteFunc(slices.Clone(list), func(e Entry) bool { return e.Kind == LastLoss && e.At >= firstLossAt })
}

// continuedBy returns the index of the entry that a new one joins, or -1. A second change of a topic that the entry names gets an
// entry of its own.
func (list entries) continuedBy(e *Entry) int {
	var last int
	switch e.Kind {
	case Stopped, Stalled, ReadAgain:
		last = list.lastOf(Stopped, Stalled, ReadAgain, Omitted)
	case Raised, Restored, RaiseUndone, Lowered, LoweringUndone:
		last = list.lastOf(Raised, RaisedAgain, Restored, RaiseUndone, Lowered, LoweringUndone, Omitted)
	default:
		return -1
	}
	if last < 0 || !list[last].isLike(e) {
		return -1
	}
	isClose := e.At.Sub(list[last].end()) <= followsWithin && list[last].At.Sub(e.end()) <= followsWithin
	isSameTopic := slices.ContainsFunc(e.Topics.Names, func(name string) bool { return slices.Contains(list[last].Topics.Names, name) })
	if !isClose || isSameTopic {
		return -1
	}
	return last
}

// lastOf returns the index of the last entry of one of the kinds, or -1.
func (list entries) lastOf(kinds ...Kind) int {
	for i, e := range slices.Backward(list) {
		if slices.Contains(kinds, e.Kind) {
			return i
		}
	}
	return -1
}

// trimmed replaces the entries between the first and the latest by one that counts them. It overwrites list.
func (list entries) trimmed() entries {
	from := list.lastOf(Omitted)
	if from < 0 {
		from = firstKept
	}
	to := len(list) - latestKept
	if to <= from {
		return list
	}
	omitted := Entry{Kind: Omitted, At: list[from].At}
	for _, e := range list[from:to] {
		omitted.Until = max(omitted.Until, e.end())
		if e.Kind == Omitted {
			omitted.Count += e.Count
		} else {
			omitted.Count++
		}
	}
	return slices.Replace(list, from, to, omitted)
}

// since returns the entries without the first ones that ended before a time.
func (list entries) since(t model.Instant) entries {
	for len(list) > 0 && list[0].end() < t {
		list = list[1:]
	}
	return list
}
