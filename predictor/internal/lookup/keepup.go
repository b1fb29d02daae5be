package lookup

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// On a busy log, the newest known timestamp is too old again after each FineTolerance, which is every second poll with a day's
// retention. While all groups keep up, the polls date their records as precisely as a lookup would.

// DateByPolls lets this poll do without the lookups of the newest timestamps, if all groups keep up and a recent lookup
// has shown that records arrive with the current time. The floor still rests on that lookup. Call it after AddCommitted.
func (p *Planner) DateByPolls(l *history.Log, now model.Instant) {
	set := l.Settings()
	onlyByTime := retention.Timed(set) && !retention.Sized(set) && !set.Tiered
	trusted := trustedPolls * l.Poll()
	if fine := FineTolerance(set); !onlyByTime || fine < l.Poll() || fine >= trusted {
		return
	}
	lowest := p.lowestToDate(l)
	recent := keepUpPolls*l.Poll() + l.Poll()/2
	arrivedAfter, watched := l.HighWatermarks().Before(int64(lowest) + 1)
	keepsUp := watched && now.Sub(arrivedAfter) <= recent
	known, dated := l.Times().Protector(lowest)
	seenAt, sawArrive := l.HighWatermarks().Passed(int64(known.Offset) + 1)
	hadCurrentTime := sawArrive && seenAt.Add(-recent) <= known.Stamp && known.Stamp <= seenAt.Add(l.Poll()/2)
	p.byPolls = keepsUp && dated && hadCurrentTime && now.Sub(known.Stamp) <= trusted
}

// TimestampByPolls returns the time of the last poll before a recent offset arrived, or a later known timestamp. It fails
// unless DateByPolls has allowed that, and if a lookup contradicts it.
func (p *Planner) TimestampByPolls(l *history.Log, o model.Offset) (_ model.Instant, ok bool) {
	if !p.byPolls || o < p.lowestToDate(l) {
		return 0, false
	}
	polled, ok := l.HighWatermarks().Before(int64(o) + 1)
	atLeast, below := l.Times().Newest(o)
	return max(polled, atLeast.Or(0)), ok && polled < below.Or(model.Forever)
}

// lookupTolerance returns the precision to which this poll looks up timestamps.
func (p *Planner) lookupTolerance(l *history.Log) model.Millis {
	if p.byPolls {
		return trustedPolls * l.Poll()
	}
	return FineTolerance(l.Settings())
}

// lowestToDate returns the lowest committed offset, or the last offset of the log if nothing is unread.
func (p *Planner) lowestToDate(l *history.Log) model.Offset {
	if slowest, hasUnread := p.slowest(l); hasUnread {
		return slowest
	}
	return l.End() - 1
}
