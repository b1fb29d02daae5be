package judges

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/sim"
)

// This file lists what a consumer has truly missed, less the cases of exceptions_test.go.

// timeToRecord is how long the exporter may take to judge a deletion, or a jump that a commit shows.
const timeToRecord = 11 * sim.Minute

// MissedRange is a range of offsets that a consumer has not read.
type MissedRange struct {
	sim.Gap
	partition *sim.Partition
	accounts  []losses.Account // These are of all losses of the group on the partition.
}

// Missed returns the ranges that must be on the account by now.
func (p *WatchedPair) Missed(accounts []losses.Account) (ranges []MissedRange) {
	c, now := p.consumer, p.cluster.Now
	add := func(gap sim.Gap, before sight) {
		if gap = p.knowablePart(gap); gap.From < gap.To && p.mustBeListed(gap, before, accounts) {
			ranges = append(ranges, MissedRange{gap, p.partition, accounts})
		}
	}
	for _, gap := range p.gaps() {
		if _, noted := p.before[gap.At]; !noted {
			p.before[gap.At] = p.sight
		}
		if p.shownAt[gap.At] == 0 && c.HasOffset(p.number) && c.CommittedOffset(p.number) >= gap.To {
			p.shownAt[gap.At] = now
		}
		if shownAt := p.shownAt[gap.At]; shownAt != 0 && now.Sub(shownAt) >= timeToRecord {
			add(gap, p.before[gap.At])
		}
	}

	ahead := sim.Gap{From: c.CommittedOffset(p.number), To: p.partition.Log.Start()}
	switch {
	case ahead.From >= ahead.To || c.Ignored[p.number]:
		p.belowSince = 0
	case p.belowSince == 0:
		p.belowSince = now
	case now.Sub(p.belowSince) >= timeToRecord:
		add(ahead, p.sight)
	}
	return ranges
}

// knowablePart returns a gap without the offsets that no poll could know to be the consumer's.
func (p *WatchedPair) knowablePart(gap sim.Gap) sim.Gap {
	if gap.From < p.firstStart {
		p.count(deletedBeforeTheFirstPoll, gap)
		gap.From = p.firstStart
	}
	knownFrom := p.endWhenExpected
	if olderFrom, hasReadOlder := p.olderListedFrom.Get(); hasReadOlder && gap.To <= p.partition.Log.Start() {
		knownFrom = min(knownFrom, olderFrom)
	}
	if gap.From < min(gap.To, knownFrom) {
		p.count(olderThanTheFirstCommit, gap)
		gap.From = knownFrom
	}
	return gap
}

// mustBeListed reports whether no exception covers a gap. If the exporter has listed any part, it must list the whole.
func (p *WatchedPair) mustBeListed(gap sim.Gap, before sight, accounts []losses.Account) bool {
	if before.isForgotten() {
		p.count(noLongerRemembered, gap)
		return false
	}
	isAhead := gap.At == 0
	if mayStopGrowing := isAhead && !before.isNeeded; !mayStopGrowing && listsPartOf(accounts, gap.From, gap.To) {
		if !listsPartOf(accounts, gap.From, gap.From+1) || !listsPartOf(accounts, gap.To-1, gap.To) {
			p.count(endsOfAListedRange, gap)
		}
		return true
	}
	e, isExcused := unlistedGap{gap, before, p}.excuse()
	if isExcused {
		p.count(e, gap)
	}
	return !isExcused
}

// listsPartOf reports whether some of the offsets [from, to) are on an account.
func listsPartOf(accounts []losses.Account, from, to model.Offset) bool {
	return slices.ContainsFunc(accounts, func(a losses.Account) bool { return a.Gone.From < to && from < max(a.Gone.To, a.Readable.To) })
}

// missedWithin counts the offsets of a range that the consumer has not read.
func (p *WatchedPair) missedWithin(r losses.OffsetRange) (count int64) {
	ahead := sim.Gap{From: p.consumer.Offsets[p.number], To: r.To}
	for _, gap := range slices.Concat(p.missedBeforeDeletion, p.consumer.Gaps(p.number), []sim.Gap{ahead}) {
		count += losses.OffsetRange{From: max(r.From, gap.From), To: min(r.To, gap.To)}.Len()
	}
	return count
}

// mayReadUnseen returns how many offsets of a loss the consumer may have read although they are called certain. A range begins at
// the last commit that a poll saw, and may include markers.
func (p *WatchedPair) mayReadUnseen(loss *losses.Record) int64 {
	presumedRead := max(0, loss.Account().CertainRecords-loss.Lost)
	return presumedRead + int64(p.mostPerCommit) + mayBeMarkers
}
