package traffic

import (
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// series is the history of the total bytes appended to a log. It stores the total at evenly spaced instants, called
// edges, and at the latest size read. Between those instants the total is interpolated linearly.
//
// Each size read adds the edges that it has passed. A full series drops its oldest edge or doubles its step, so it never
// has more than maxSteps edges. No edge is later than until.
type series struct {
	step   model.Millis  // step is the time between two stored totals.
	first  model.Instant // first is the time of the oldest stored total.
	totals []float32     // totals has the appended bytes at each step, minus origin to keep float32 precise.
	origin float64       // origin is the total of appended bytes at the beginning of the series.
	latest float64       // latest is the total of appended bytes at the latest size read.
	until  model.Instant // until is the time of the latest size read.
}

// newSeries returns a series that ends at the log's first size read. It reconstructs the totals before that read from
// record timestamps, as far back as they are known.
func newSeries(l *history.Log) series {
	firstReadAt, firstTotal, _ := l.AppendedBytes().First()
	from := firstReadAt
	if oldest, ok := history.OldestDated(l, firstReadAt); ok {
		from = oldest.Timestamp
	}
	span := max(history.Lookback(l), firstReadAt.Sub(from))
	s := series{step: min(max(span/minSteps, l.Poll()), baseStep), totals: make([]float32, 0, maxSteps)}
	s.first = max(from, firstReadAt.Add(-(maxSteps-warmupPolls)*s.step))
	for t := s.first; t < firstReadAt; t = t.Add(s.step) {
		offset, ok := l.Times().Reached(t)
		if !ok {
			break
		}
		total, _ := l.Bytes().At(model.Offset(offset))
		s.until = t
		s.latest = min(float64(total), float64(firstTotal))
		s.appendEdge(s.latest)
	}
	if len(s.totals) == 0 { // The timestamps show nothing, so the series begins at the first size read.
		s.first = firstReadAt
		s.until = firstReadAt
		s.latest = float64(firstTotal)
		s.appendEdge(s.latest)
	}
	s.add(firstReadAt, float64(firstTotal), 0)
	return s
}

// add records the total of appended bytes at an instant, and interpolates the edges (the totals at evenly spaced
// instants) since the previous instant. limit is retention.bytes, which decides how a full series makes room.
func (s *series) add(at model.Instant, total, limit float64) {
	if at <= s.until {
		return
	}
	rate := (total - s.latest) / float64(at.Sub(s.until))
	for next := s.edge(len(s.totals)); next <= at; next = s.edge(len(s.totals)) {
		if len(s.totals) == maxSteps {
			s.makeRoom(limit)
		}
		s.appendEdge(s.latest + rate*float64(next.Sub(s.until)))
	}
	s.until, s.latest = at, total
}

// appendEdge stores the total of appended bytes at the next edge, which is one step after the last stored total.
func (s *series) appendEdge(total float64) {
	if len(s.totals) == 0 {
		s.origin = total
	}
	s.totals = append(s.totals, float32(total-s.origin))
}

// makeRoom frees space in a full series. It drops the oldest total if the series already covers enough bytes compared
// with limit (retention.bytes), or if the time step between totals cannot grow any further. Otherwise it doubles the
// step.
func (s *series) makeRoom(limit float64) {
	coversEnough := s.latest-s.total(0) >= minTurnovers*limit
	if s.step > baseStep || coversEnough {
		dropped := s.totals[1]
		for i := range maxSteps - 1 {
			s.totals[i] = s.totals[i+1] - dropped
		}
		s.totals = s.totals[:maxSteps-1]
		s.first = s.first.Add(s.step)
		s.origin += float64(dropped)
		return
	}
	// Every second total is kept. maxSteps is even, so the next total is still due at the same time.
	for i := range maxSteps / 2 {
		s.totals[i] = s.totals[2*i]
	}
	s.totals = s.totals[:maxSteps/2]
	s.step *= 2
}

// total returns the series' i-th stored total of appended bytes.
func (s *series) total(i int) float64 { return s.origin + float64(s.totals[i]) }

// edge returns the time of the series' i-th stored total.
func (s *series) edge(i int) model.Instant { return s.first.Add(s.step * model.Millis(i)) }

// edgeBefore rounds t down to a whole number of steps after the beginning of the series.
func (s *series) edgeBefore(t model.Instant) model.Instant { return t.Add(-(t.Sub(s.first) % s.step)) }

// point returns the i-th stored total of appended bytes with its time. If i is past the last stored total, it returns
// the time and the total of the latest size read.
func (s *series) point(i int) (model.Instant, float64) {
	if i < len(s.totals) {
		return s.edge(i), s.total(i)
	}
	return s.until, s.latest
}

// totalAt interpolates the total of appended bytes at t. Outside the series it returns the nearest known total.
func (s *series) totalAt(t model.Instant) float64 {
	if t <= s.first {
		return s.total(0)
	}
	i := min(int(t.Sub(s.first)/s.step), len(s.totals)-1)
	from, fromTotal := s.point(i)
	to, toTotal := s.point(i + 1)
	if t >= to || to <= from {
		return toTotal
	}
	return fromTotal + (toTotal-fromTotal)*float64(t.Sub(from))/float64(to.Sub(from))
}

// bytesWithin returns the bytes appended in the span that ends at t.
func (s *series) bytesWithin(t model.Instant, span model.Millis) float64 {
	return s.totalAt(t) - s.totalAt(t.Add(-span))
}

// timeOf interpolates when the appended bytes reached the given total. ok is false for a total outside the series.
func (s *series) timeOf(total float64) (t model.Instant, ok bool) {
	i := sort.Search(len(s.totals), func(i int) bool { return s.total(i) >= total })
	if i == 0 {
		return s.first, s.total(0) == total
	}
	if total > s.latest {
		return s.first, false
	}
	from, fromTotal := s.point(i - 1)
	to, toTotal := s.point(i)
	return from.Add(model.Millis(float64(to.Sub(from)) * (total - fromTotal) / (toTotal - fromTotal))), true
}
