package score

import (
	"runtime"
	"slices"
	"sync"

	"kafka-retention-exporter/test/backtest/track"
)

// Result holds the scores of all tracks, split into held-out families, development (Tuned) families and surges.
type Result struct {
	Episodes    int
	Players     []Player
	Held, Tuned Half
	// Surges holds the development families with a lasting surge. A surge leaves less time for a page, so their pages
	// are scored by a rule of their own, and Tuned omits them.
	Surges Half
	Events []Event // The scores around unpredictable events, by cause, over all families.
}

// Half holds the scores of the held-out families, the development families or the surges.
type Half struct {
	Episodes int
	All      Sheet // The scores of all families and rules together.
	ByRule   [track.ByBoth + 1]Sheet
	Families []Family
}

// Family holds the scores of one scenario family.
type Family struct {
	Name   string
	Axis   track.Axis
	All    Sheet
	ByRule [track.ByBoth + 1]Sheet
}

// job is a Sheet to compute from some strata.
type job struct {
	into   *Sheet
	strata []*stratum
	// settled is the error of the deletion time at which a cold start counts as over, in check intervals. It is twice
	// the mean error in the Warm bucket over the whole pool, because that error may be zero or unknown for one family.
	settled float64
}

// Result computes all scores. Tracks may be added afterwards.
func (s *Scorer) Result() Result {
	r := Result{Players: s.tracks.players}
	var jobs []job
	for _, half := range []struct {
		pool pool
		into *Half
	}{{heldOut, &r.Held}, {development, &r.Tuned}, {surges, &r.Surges}} {
		jobs = append(jobs, half.into.plan(s.ordered(half.pool))...)
		r.Episodes += half.into.Episodes
	}
	s.work(jobs)
	r.Events = s.events()
	return r
}

// plan allocates the sheets and returns the jobs that fill them.
func (h *Half) plan(strata []*stratum) []job {
	var jobs []job
	settled := [track.ByBoth + 1]float64{2 * warmError(strata)} // Index 0 stands for all rules together.
	for rule := track.ByTime; rule <= track.ByBoth; rule++ {
		settled[rule] = 2 * warmError(ofRule(strata, rule))
	}
	sheets := func(all *Sheet, byRule *[track.ByBoth + 1]Sheet, strata []*stratum) {
		jobs = append(jobs, job{all, strata, settled[0]})
		for rule := track.ByTime; rule <= track.ByBoth; rule++ {
			if some := ofRule(strata, rule); len(some) > 0 {
				jobs = append(jobs, job{&byRule[rule], some, settled[rule]})
			}
		}
	}
	of := families(strata)
	h.Families = make([]Family, len(of)) // The jobs point into this slice, so it must not grow later.
	for i, strata := range of {
		h.Families[i].Name, h.Families[i].Axis = strata[0].family, strata[0].axis
		sheets(&h.Families[i].All, &h.Families[i].ByRule, strata)
	}
	for _, b := range strata {
		h.Episodes += b.seen
	}
	if len(strata) > 0 {
		sheets(&h.All, &h.ByRule, strata)
	}
	return jobs
}

// warmError returns the exporter's mean error of the deletion time in the Warm bucket, in check intervals.
func warmError(strata []*stratum) float64 {
	var all fraction
	for _, b := range strata {
		for _, e := range b.kept {
			p := total(e.cell(deadline, Warm, exporterIndex).b)
			all.num, all.den = all.num+p.num, all.den+p.den
		}
	}
	return all.num / max(all.den, 1)
}

// families groups sorted strata by family.
func families(strata []*stratum) [][]*stratum {
	var all [][]*stratum
	for i, b := range strata {
		if i == 0 || b.family != strata[i-1].family || b.axis != strata[i-1].axis {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], b)
	}
	return all
}

func ofRule(strata []*stratum, rule track.Rule) []*stratum {
	var some []*stratum
	for _, b := range strata {
		if b.rule == rule {
			some = append(some, b)
		}
	}
	return some
}

// work runs the jobs on all cores. Each has its own random sequence, so their order does not
// matter.
func (s *Scorer) work(jobs []job) {
	queue := make(chan job)
	var done sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		done.Go(func() {
			for j := range queue {
				*j.into = fill(j, s.tracks.players, s.seed)
			}
		})
	}
	for _, j := range slices.Backward(jobs) { // A pool's own sheets come last and take longest, so they start first.
		queue <- j
	}
	close(queue)
	done.Wait()
}
