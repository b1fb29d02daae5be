package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// lastProgress returns the time that a message names for a pair that stands still. That of an external source comes
// first, because ProgressAt may be that of the first unread record, which lookups refine.
func (s *subject) lastProgress(f *predictor.Forecast) model.Instant {
	at := f.ProgressAt.Or(s.now)
	if !f.Backdated {
		return at
	}
	return min(at, s.snapshot.Groups[s.group].Progressed.Or(at))
}

// staleTold returns the time that a source's offsets had when they became stale, or 0. It does not follow a source that
// is always late, because each new text is a new series.
func (s *subject) staleTold(f *predictor.Forecast) model.Instant {
	age, stale := f.StaleAge.Get()
	if !stale {
		return 0
	}
	for _, a := range s.previous {
		if a.state.Told != 0 {
			return a.state.Told
		}
	}
	return s.now.Add(-age)
}

func staleOffsetsText(told model.Instant) string {
	const text = "Its offsets are stale: the consumer has stopped, or their source is broken."
	if told <= 0 {
		return text
	}
	return sentences(text, "They were last current at "+minuteOf(told)+".")
}
