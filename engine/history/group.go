package history

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// group is the history of one group, with what is needed to find its next entries.
type group struct {
	History
	// hasAlerts is set while the group has an open incident.
	hasAlerts bool
	// pagedAt is when the group last had an open page, or 0 if that is not within MaxAge.
	pagedAt model.Instant
	// positions is nil unless the group is followed. That lasts from its first alert until it has no alert and reads, so that
	// the stops and starts of a healthy group make no entries.
	positions positions
	// missed has the sums of the last poll by topic.
	missed map[string]missed
	// lost counts the offsets that were deleted since the group was last not followed, which is from firstLossAt on.
	lost        int64
	firstLossAt model.Instant
	// raises has the raises with an entry that were not lowered since, and undoneAt the time of the last entry RaiseUndone. Both are by topic.
	raises   map[string]Raise
	undoneAt map[string]model.Instant
	// lowered has, by topic, the lowered limits with an entry that were not undone since.
	lowered map[string][]LimitChange
	// gapsUntil is the end of the last gap that has an entry.
	gapsUntil model.Instant
}

func newGroup(name string) *group {
	return &group{Group: name, raises: map[string]Raise{}, undoneAt: map[string]model.Instant{}, lowered: map[string][]LimitChange{}}
}

// followPairs adds the entries about the group's offsets. buffer is reused for the forecasts.
func (g *group) followPairs(p *Poll, verdicts []verdict.Verdict, buffer *[]forecast.Pair, b *batch) {
	hasMembers := p.Snapshot.Groups[g.Group].HasMembers()
	followed := 0
	for i := range verdicts {
		if v := &verdicts[i]; v.From < v.To && !v.Requirement.Exempt() {
			*buffer = p.Report.AppendPairs((*buffer)[:0], v.From, v.To)
			followed += g.positions.follow(*buffer, standing{p.Now, hasMembers, len(v.Alerts) > 0}, b)
		}
	}
	// A group without any verdict may be unreadable, or return after its offsets have gone.
	if followed == len(g.positions) || len(verdicts) == 0 {
		return
	}
	maps.DeleteFunc(g.positions, func(key model.PartitionKey, _ position) bool { return !mustRead(verdicts, key.Topic) })
}

// mustRead reports whether a group may still have to read a topic, given its verdicts.
func mustRead(verdicts []verdict.Verdict, topic string) bool {
	if offsetsAreUnreadable := verdicts[0].Topic == ""; offsetsAreUnreadable {
		return true
	}
	i, found := sort.Find(len(verdicts), func(i int) int { return cmp.Compare(topic, verdicts[i].Topic) })
	return found && !verdicts[i].Requirement.Exempt()
}

// noteGaps adds the gaps that may hide something of the incident, which is those from shortly before its first entry on.
func (g *group) noteGaps(gaps []Entry, now model.Instant, b *batch) {
	from := now
	for _, e := range *b {
		from = min(from, e.At)
	}
	for _, gap := range gaps {
		if gap.end() > g.gapsUntil && from.Sub(gap.end()) <= followsWithin {
			g.gapsUntil = gap.end()
			*b = append(*b, gap)
		}
	}
}

// record adds a poll's entries to the history, and sorts them in b.
func (g *group) record(b batch) {
	slices.SortStableFunc(b, func(x, y Entry) int {
		return cmp.Or(cmp.Compare(x.At, y.At), cmp.Compare(placeOf(x.Kind), placeOf(y.Kind)))
	})
	for _, e := range b {
		if e.Kind == LastLoss {
			g.Entries = entries(g.Entries).withoutLastLoss(g.firstLossAt)
		}
		g.Entries = entries(g.Entries).with(e)
	}
}

// placeOf orders the entries of the same time, so that a cause comes before what follows from it.
func placeOf(kind Kind) int {
	switch kind {
	case Began, Gap:
		return 0
	case Stopped, Stalled, Lowered, LoweringUndone:
		return 1
	case ReadAgain:
		return 3
	case Warned, Paged, PageEnded, AlertsEnded:
		return 4
	}
	return 2
}
