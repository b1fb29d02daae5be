package score

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/track"
)

// causes is the length of an array that is indexed by track.Cause.
const causes = int(track.Reset) + 1

// floorTally counts a player's floors. A floor is late if the committed offset was deleted before it.
type floorTally struct {
	due, present int64         // The polls at which a floor was expected, and how many of them had one.
	labelled     int64         // The floors whose true deletion time is known.
	late         int64         // The late floors that nothing excuses.
	excused      [causes]int64 // The late floors that an unpredictable event excuses, by its cause.
	surged       int64         // The floors that were late because traffic exceeded AssumedPeakFactor.
	worst        float64       // The largest unexcused lateness, as a fraction of the retention.
	at           model.Instant // The time of the poll with the worst floor.
}

func (f *floorTally) add(g *floorTally) {
	f.due += g.due
	f.present += g.present
	f.labelled += g.labelled
	f.late += g.late
	f.surged += g.surged
	for i := range f.excused {
		f.excused[i] += g.excused[i]
	}
	if g.worst > f.worst {
		f.worst, f.at = g.worst, g.at
	}
}

// floor scores the players' floors at poll i. A floor is expected from the second poll on, while the committed offset
// is in the log, except on a tiered topic with retention.bytes.
func (tr *trackScorer) floor(i int) {
	p := &tr.t.Polls[i]
	lost := isLost(p) || slices.Contains(p.States, forecast.Lost)
	offsetInLog := !lost && p.Seen.Committed >= 0
	expected := i > 0 && offsetInLog && !remoteBytes(tr.t)
	gone, labelled := p.Gone.Get()
	for player := range tr.players {
		if !tr.players[player].Promises {
			continue
		}
		tally := &tr.floors[player]
		floor, ok := tr.predictions[i][player].floor.Get()
		if expected {
			tally.due++
			if ok {
				tally.present++
			}
		}
		if ok && labelled && !lost {
			tr.compareFloor(tally, i, player, floor, gone)
		}
	}
}

// compareFloor scores a player's floor at poll i against gone, the true deletion time.
func (tr *trackScorer) compareFloor(tally *floorTally, i, player int, floor, gone model.Instant) {
	p := &tr.t.Polls[i]
	tally.labelled++
	if floor <= gone {
		if gone != model.Forever && !tr.t.Disturbed(p.At, gone) {
			tr.scoreTightness(i, player, floor, gone)
		}
		return
	}
	if cause, excused := tr.excuse(tr.readAt(i, player), gone); excused {
		tally.excused[cause]++
		return
	}
	if tr.surged(p) {
		tally.surged++
		return
	}
	tally.late++
	if late := tr.share(floor.Sub(gone)); late > tally.worst {
		tally.worst, tally.at = late, p.At
	}
}

// scoreTightness records how close a correct floor came to the deletion, in each bucket to which poll i belongs.
func (tr *trackScorer) scoreTightness(i, player int, floor, gone model.Instant) {
	now := tr.t.Polls[i].At
	share := float32(max(0, float64(floor.Sub(now))/float64(gone.Sub(now))))
	tr.tightness(Anytime, player, share)
	if tr.warm[i] {
		tr.tightness(Warm, player, share)
	}
	if i >= tr.begun {
		tr.tightness(Begun, player, share)
	}
}

// tightness adds one floor to a bucket. share is the time to the floor divided by the time to the deletion.
func (tr *trackScorer) tightness(bucket, player int, share float32) {
	s := &tr.scratch[tight][bucket][player]
	s.eligible++
	s.present++
	s.a = append(s.a, share)
}

// excuse returns the cause of the first event in the period that can make a correct floor late, if there is one. A
// backfill can do so only under retention.bytes.
func (tr *trackScorer) excuse(from, until model.Instant) (track.Cause, bool) {
	for _, e := range tr.t.Events {
		if !e.Between(from, until) {
			continue
		}
		switch e.Cause {
		case track.ConfigChanged, track.RecordsDeleted, track.Recreated, track.Failover:
			return e.Cause, true
		case track.Backfill:
			if tr.t.Rule != track.ByTime {
				return e.Cause, true
			}
		case track.ProducerStopped, track.FutureTimestamp, track.Reset:
			// These cannot bring a deletion forward.
		}
	}
	return 0, false
}

// AssumedPeakFactor is what the floor assumes under retention.bytes: no poll interval brings more than this multiple of the
// previous peak of traffic.
const AssumedPeakFactor = 1.5

// surged reports whether the topic has retention.bytes, and its traffic exceeded AssumedPeakFactor between the poll and the
// deletion.
func (tr *trackScorer) surged(p *track.Poll) bool {
	surge, ok := p.Surge.Get()
	return ok && surge > AssumedPeakFactor && tr.t.Rule != track.ByTime
}

// readAt returns when the oldest input of a player's floor at poll i was read. The player could not know of any event
// after that time.
func (tr *trackScorer) readAt(i, player int) model.Instant {
	p := &tr.t.Polls[i]
	f := &p.Said
	if tr.players[player].Kind == Oracle {
		f = &p.Knowing
	}
	if read, ok := f.Quality.InputsAt.Get(); ok && tr.players[player].Kind != Baseline {
		return min(read, p.At)
	}
	return p.At
}
