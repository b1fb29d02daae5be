package segments

import (
	"math"

	"kafka-retention-exporter/model"
)

// learnedLength learns the number of offsets in a segment from deletions. It serves logs whose segments do not end
// where the topic config predicts, as when segment.bytes is not reported, an index fills first, or sizes cannot be
// read. The earliest possible deletion time does not rely on this length.
//
// It is nil until a deletion ends far from every segment base that the config predicts. Each later deletion measures
// the error of both the learned length and the config. The learned length is used only while its error is clearly
// smaller.
type learnedLength struct {
	offsets   float64 // offsets is a moving average of the offsets per segment.
	samples   int     // samples counts the deletions in that average, up to maxLengthSamples.
	multiples int     // multiples counts the consecutive deletions that seemed to span several segments.
	// ownError and configError are moving averages of how far the learned length and the topic config have missed the
	// true bases, in segments.
	ownError, configError float64
}

// get returns the learned offsets per segment, if that length predicts segment bases clearly better than the topic
// config does. l may be nil.
func (l *learnedLength) get() (model.Offset, bool) {
	if l == nil || l.samples < minLengthSamples {
		return 0, false
	}
	configFits := l.configError <= maxConfigError
	gainsLittle := minLengthGain*l.ownError >= l.configError
	if configFits || gainsLittle {
		return 0, false
	}
	return model.Offset(math.Round(l.offsets)), true
}

// update learns the number of offsets in a segment from a deletion by retention that has moved the log start offset to
// start, a true segment base. l may be nil, and the result stays nil while the topic config explains the deletions. r
// predicts segment bases from what was known before the deletion.
func (l *learnedLength) update(r roller, start model.Offset) *learnedLength {
	if r.bases.fromFiles || r.log.Settings().Tiered {
		return l
	}
	previousBase, exact := r.bases.ExactFirstBase()
	if !exact || previousBase >= start {
		return l
	}
	configError, hasConfigError := baseError(r, lengthFromConfig, start)
	if l != nil && l.samples > 0 {
		ownError, hasOwnError := baseError(r, max(1, model.Offset(math.Round(l.offsets))), start)
		// If the learned length and the topic config miss the true base by about the same distance, the deletion does
		// not show which is better, and their mean errors stay unchanged.
		decisive := !hasConfigError || math.Abs(ownError-configError) >= minErrorGap
		if hasOwnError && decisive {
			// Both errors are running means. configError has one more sample, from the deletion that created l.
			l.ownError += (ownError - l.ownError) / float64(l.samples)
			if hasConfigError {
				l.configError += (configError - l.configError) / float64(min(l.samples+1, maxLengthSamples))
			}
		}
	}
	// Only a deletion that ends far from every base that the topic config predicts adds to the learned length.
	if hasConfigError && configError > maxBaseError {
		if l == nil {
			l = &learnedLength{configError: configError}
		}
		l.add(float64(start - previousBase))
	}
	return l
}

// add averages a deletion of the given number of offsets into the segment length. A deletion may span several segments.
// The average starts over if the deletion is less than half a segment, or if too many in a row span several segments.
func (l *learnedLength) add(deleted float64) {
	segments := max(1, math.Round(deleted/max(1, l.offsets)))
	if segments == 1 {
		l.multiples = 0
	} else {
		l.multiples++
	}
	if l.samples == 0 || deleted < l.offsets/2 || l.multiples > maxMultiples {
		l.offsets = deleted
		l.samples = 1
		l.multiples = 0
		return
	}
	l.samples = min(l.samples+1, maxLengthSamples)
	l.offsets += (deleted/segments - l.offsets) / float64(l.samples)
}

// lengthFromConfig is the segment length that makes a roller go by segment.bytes instead of a number of offsets.
const lengthFromConfig = 0

// baseError returns how far actual, a true segment base, is from the nearest base that is predicted with segments of
// the given length. The distance is a share of one segment, and at most 1. ok is false if the prediction needs a
// timestamp lookup that has not been made.
func baseError(r roller, length, actual model.Offset) (share float64, ok bool) {
	r.length = length
	first := r.bases.offsets[0]
	deleted := actual - first
	distance, segmentLength := deleted, deleted
	base := first
	for n := 0; base < actual && n < MaxBases; n++ {
		next, found := r.next(base)
		if !found {
			break
		}
		distance = min(distance, max(next-actual, actual-next))
		segmentLength = min(deleted, next-base)
		base = next
	}
	return min(1, float64(distance)/float64(segmentLength)), !r.pending.IsKnown()
}
