package score

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// maxError caps relative errors. It is also the error of missing a loss.
const maxError = 9.99

// hours converts hours to a fraction of one day.
func hours(h float64) float64 { return h / 24 }

// Ranges holds the lower and upper bounds of the buckets Near, Mid and Far. Each is a time left, as a fraction of the
// retention.
type Ranges [Far + 1][2]float64

// Daily returns the ranges of the simulated backtest.
func Daily() Ranges {
	return Ranges{Near: {hours(0.5), hours(2)}, Mid: {hours(4), hours(8)}, Far: {hours(16), hours(30)}}
}

// bucket returns Near, Mid or Far for a time left, as a fraction of the retention. The second result is false if the
// time is in none of their ranges.
func (ranges *Ranges) bucket(left float64) (int, bool) {
	for i, r := range ranges {
		if left >= r[0] && left <= r[1] {
			return i, true
		}
	}
	return 0, false
}

// deadlines scores the forecast deletion time of the offset committed at poll i.
func (tr *trackScorer) deadlines(i int) {
	p := &tr.t.Polls[i]
	gone, ok := p.Gone.Get()
	if !ok || gone == model.Forever || tr.t.Disturbed(p.At, gone) {
		return
	}
	left := tr.share(gone.Sub(p.At))
	in, ranged := tr.ranges.bucket(left)
	for player := range tr.players {
		if !tr.players[player].Frozen {
			continue
		}
		at := tr.predictions[i][player].stopped
		if ranged {
			tr.addError(deadline, in, player, at, gone, p.At)
		}
		if tr.warm[i] && left <= hours(8) {
			tr.addError(deadline, warmBucket(tr.t), player, at, gone, p.At)
		}
		if i >= tr.begun && left <= hours(8) {
			tr.addError(deadline, Begun, player, at, gone, p.At)
		}
		if i < 2 && ranged && in == Mid {
			tr.addError(deadline, Cold, player, at, gone, p.At)
		}
	}
}

// warmBucket returns Drawn for a topic with segment.jitter.ms whose segments roll within the retention, and otherwise
// Warm. The roll times of such a topic are random (LogConfig.randomSegmentJitter) and show only on deletion.
func warmBucket(t *track.Track) int {
	if t.Settings.SegmentJitterMs > 0 && t.Settings.SegmentMs < t.Retention {
		return Drawn
	}
	return Warm
}

// losses scores the loss time and prediction interval of poll i.
func (tr *trackScorer) losses(i int) {
	p := &tr.t.Polls[i]
	at, ok := p.Loss.Get()
	if !ok || tr.unpredictable(p.At, at) {
		return
	}
	if at == model.Forever {
		tr.neverLost(i)
		return
	}
	left := tr.share(at.Sub(p.At))
	in, ranged := tr.ranges.bucket(left)
	if !ranged {
		return
	}
	for player := range tr.players {
		s := &tr.predictions[i][player]
		if tr.players[player].Estimates {
			tr.addError(loss, in, player, s.loss, at, p.At)
		}
		if s.hasInterval {
			tr.interval(in, player, s, at, p.At)
		}
	}
}

// unpredictable reports whether an event or the onset of a fault lies between two times. It looks at most two
// retentions ahead.
func (tr *trackScorer) unpredictable(from, until model.Instant) bool {
	until = min(until, from.Add(2*tr.t.Retention))
	return tr.t.Disturbed(from, until) || tr.faulted(from, until)
}

// neverLost scores poll i of a group that loses nothing afterwards. It counts the players that forecast a loss within
// one retention.
func (tr *trackScorer) neverLost(i int) {
	p := &tr.t.Polls[i]
	for player := range tr.players {
		if !tr.players[player].Estimates {
			continue
		}
		tr.never[player].den++
		if predicted, ok := tr.predictions[i][player].loss.Get(); ok && predicted.Sub(p.At) <= tr.t.Retention {
			tr.never[player].num++
		}
	}
}

// addError adds the error of a time that was predicted at now to a player's cell. An unknown time only counts as a
// missing forecast.
func (tr *trackScorer) addError(w metric, bucket, player int, predicted instant, truth, now model.Instant) {
	s := &tr.scratch[w][bucket][player]
	s.eligible++
	at, ok := predicted.Get()
	if !ok {
		return
	}
	s.present++
	left := float64(truth.Sub(now))
	relative := float64(max(at.Sub(truth), truth.Sub(at))) / left
	if at == model.Forever || relative > maxError {
		relative = maxError
	}
	s.a = append(s.a, float32(relative))
	if w == deadline {
		s.b = append(s.b, float32(relative*left/float64(tr.t.Check)))
	}
}

// interval scores a 90% prediction interval against the true loss time. A missing lower bound counts as now, and a
// missing upper bound as never.
func (tr *trackScorer) interval(bucket, player int, predicted *prediction, truth, now model.Instant) {
	s := &tr.scratch[interval][bucket][player]
	s.eligible++
	earliest, low := predicted.earliest.Get()
	latest, high := predicted.latest.Get()
	if low && high {
		s.present++
	}
	if !low {
		earliest = now
	}
	if !high {
		latest = model.Forever
	}
	covered, width := float32(0), float32(unlimited)
	if earliest <= truth && truth <= latest {
		covered = 1
	}
	if latest != model.Forever {
		width = float32(min(unlimited, float64(latest.Sub(earliest))/float64(truth.Sub(now))))
	}
	s.a = append(s.a, covered)
	s.b = append(s.b, width)
}

// unlimited is the width of an interval without an upper bound.
const unlimited = 1e9
