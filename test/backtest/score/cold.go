package score

import "slices"

// coldPolls is the number of polls that count as the cold start.
const coldPolls = 40

// cold scores the exporter's first polls in one episode.
type cold struct {
	scored     bool // At least the first poll could be scored.
	firstFloor int  // The number of polls up to the first correct floor, or 0 if there was none.
	// errors has the error of the deletion time at each poll, in check intervals. It is -1 without a forecast.
	errors []float32
}

// cold scores the exporter's first coldPolls polls. It stops at a poll whose committed offset is already deleted, or
// whose deletion time is unknown or follows an unpredictable event.
func (tr *trackScorer) cold(e *episode) {
	for i := range tr.t.Polls[:min(coldPolls, len(tr.t.Polls))] {
		p := &tr.t.Polls[i]
		gone, ok := p.Gone.Get()
		if !ok || isLost(p) || tr.t.Disturbed(p.At, gone) {
			return
		}
		e.cold.scored = true
		predicted := &tr.predictions[i][exporterIndex]
		if floor, ok := predicted.floor.Get(); ok && floor <= gone && e.cold.firstFloor == 0 {
			e.cold.firstFloor = i + 1
		}
		off := float32(-1)
		if stopped, ok := predicted.stopped.Get(); ok {
			off = float32(max(stopped.Sub(gone), gone.Sub(stopped))) / float32(tr.t.Check)
		}
		e.cold.errors = append(e.cold.errors, off)
	}
}

// within returns the number of polls until the error of the deletion time is at most off check intervals, or 0 if it
// never is.
func (c *cold) within(off float64) int {
	return 1 + slices.IndexFunc(c.errors, func(v float32) bool { return v >= 0 && float64(v) <= off })
}
