package reset

import (
	"slices"

	"kafka-retention-exporter/model"
)

// Step is one rise of a group's committed offset: by how many offsets it rose, and in what time.
type Step struct {
	Offsets model.Offset
	Took    model.Millis // Took is the time since the previous advance.
}

func (s Step) perMs() float64 { return float64(s.Offsets) / float64(s.Took) }

// rate estimates how fast a group consumes. It holds the latest rises of the committed offset, oldest first, apart from
// those that an offset reset may have caused.
type rate struct {
	steps [maxSteps]Step
	n     int
}

// add records a rise of the committed offset, and drops the oldest one if maxSteps are stored. It ignores a step whose
// number of offsets or duration is not positive.
func (r *rate) add(s Step) {
	if s.Offsets <= 0 || s.Took <= 0 {
		return
	}
	if r.n == maxSteps {
		r.n = copy(r.steps[:], r.steps[1:])
	}
	r.steps[r.n] = s
	r.n++
}

func (r *rate) known() bool { return r.n > 0 }

// median returns the lower median of valueOf over the recorded rises of the committed offset, or 0 if there are none.
func (r *rate) median(valueOf func(Step) float64) float64 {
	var values [maxSteps]float64
	for i, s := range r.steps[:r.n] {
		values[i] = valueOf(s)
	}
	slices.Sort(values[:r.n])
	return values[max(0, r.n-1)/2]
}

// interval returns the usual time between two advances of the committed offset, or 0 if it is unknown.
func (r *rate) interval() model.Millis {
	return model.Millis(r.median(func(s Step) float64 { return float64(s.Took) }))
}

// usualSteps yields the rises of the committed offset that show the group's normal speed. It skips one that is so fast
// that it must be a seek, or so slow that it must include a pause. The newest one never counts as a seek: the group may
// just have sped up.
func (r *rate) usualSteps(yield func(Step) bool) {
	median := r.median(Step.perMs)
	for i, s := range r.steps[:r.n] {
		isNewest := i == r.n-1
		isSeek := s.perMs() > outlierFactor*median && !isNewest
		hasPause := s.perMs() < median/pauseFactor
		if isSeek || hasPause {
			continue
		}
		if !yield(s) {
			return
		}
	}
}

// perMs returns the mean consumption rate in offsets per millisecond, or 0 if it is unknown.
func (r *rate) perMs() float64 {
	var total Step
	for s := range r.usualSteps {
		total.Offsets += s.Offsets
		total.Took += s.Took
	}
	if total.Took == 0 {
		return 0
	}
	return total.perMs()
}

// offsetsReadIn returns how many offsets the group reads in the time d at its mean rate.
func (r *rate) offsetsReadIn(d model.Millis) model.Offset {
	return model.Offset(r.perMs() * float64(max(0, d)))
}

// exceeded reports whether the advance s is more than factor times what the group can have read in the time s.Took.
// Commits are seen up to resolution late, so s may have taken that much longer than it seems.
func (r *rate) exceeded(s Step, resolution model.Millis, factor float64) bool {
	most := r.perMs() * float64(s.Took)
	// A single commit may cover more than the mean rate suggests. So also allow for the speed of each earlier step,
	// kept up for no longer than that step took.
	for usual := range r.usualSteps {
		most = max(most, usual.perMs()*float64(min(usual.Took, s.Took+resolution)))
	}
	return float64(s.Offsets) > factor*most
}
