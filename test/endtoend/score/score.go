package score

import (
	"slices"
	"time"
)

// Span is the time interval [From, To).
type Span struct{ From, To time.Time }

// Fate is the ground truth of a pair in a run in which nobody acts on alerts.
type Fate struct {
	Pair      string
	Losses    []time.Time // when the log start passed the committed offset, oldest first
	Surprises []time.Time // times of unforeseeable events, oldest first
}

// Run is a period in which alerts were evaluated.
type Run struct {
	From, To time.Time
	Scale    float64 // time compression: the run's retention divided by one day
	Fates    []Fate
}

// Alarms holds the firings of a rule set by pair.
type Alarms map[string][]Span

// Terms are the scoring parameters of a rule set, at scale 1.
type Terms struct {
	Horizon time.Duration // how far ahead the rules look
	Notice  time.Duration // the minimum useful lead time
}

// Figures are the score of a rule set.
type Figures struct {
	Episodes int // pairs with a foreseeable loss
	Recalled int // episodes with an alert in time
	Flaps    int // repeated firings before an episode's loss

	Right, Early, False int // scored firings
	Open                int // firings left unscored by the end of the run or an unforeseeable event
	After               int // firings that began after the first loss

	Leads []time.Duration // lead times of recalled episodes, at scale 1
	Days  float64         // pair-days observed, at scale 1
}

// Of scores a rule set over a run.
func Of(r Run, fired Alarms, t Terms) Figures {
	var f Figures
	for _, fate := range r.Fates {
		p := pairScorer{run: r, fate: fate, horizon: r.scaled(t.Horizon), notice: r.scaled(t.Notice)}
		p.addTo(&f, fired[fate.Pair])
	}
	f.Days = r.unscaled(r.To.Sub(r.From)).Hours() / 24 * float64(len(r.Fates))
	return f
}

// Pool adds up the scores of one rule set over several runs.
func Pool(all ...Figures) Figures {
	var sum Figures
	for _, f := range all {
		sum.Episodes += f.Episodes
		sum.Recalled += f.Recalled
		sum.Flaps += f.Flaps
		sum.Right += f.Right
		sum.Early += f.Early
		sum.False += f.False
		sum.Open += f.Open
		sum.After += f.After
		sum.Leads = append(sum.Leads, f.Leads...)
		sum.Days += f.Days
	}
	return sum
}

// Judged returns the number of scored firings.
func (f Figures) Judged() int { return f.Right + f.Early + f.False }

// Recall returns the fraction of episodes with an alert in time, or 0 without episodes.
func (f Figures) Recall() float64 { return fraction(f.Recalled, f.Episodes) }

// Precision returns the fraction of scored firings that were right, or 0 without any.
func (f Figures) Precision() float64 { return fraction(f.Right, f.Judged()) }

// F1 is the harmonic mean of recall and precision.
func (f Figures) F1() float64 {
	if f.Right == 0 || f.Recalled == 0 {
		return 0
	}
	return 2 * f.Recall() * f.Precision() / (f.Recall() + f.Precision())
}

// FlapsEach returns the flaps per episode.
func (f Figures) FlapsEach() float64 { return fraction(f.Flaps, f.Episodes) }

// Lead returns the q-quantile of the lead times. ok is false if no episode was recalled.
func (f Figures) Lead(q float64) (lead time.Duration, ok bool) {
	if len(f.Leads) == 0 {
		return 0, false
	}
	sorted := slices.Sorted(slices.Values(f.Leads))
	return sorted[int(q*float64(len(sorted)-1)+0.5)], true
}

func fraction(part, whole int) float64 {
	if whole == 0 {
		return 0
	}
	return float64(part) / float64(whole)
}

func (r Run) scaled(d time.Duration) time.Duration   { return time.Duration(float64(d) * r.Scale) }
func (r Run) unscaled(d time.Duration) time.Duration { return time.Duration(float64(d) / r.Scale) }
