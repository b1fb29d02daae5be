package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// lastProgress returns the time since which a pair has made no progress, for a message. For offsets from an external
// source, it prefers the source's own time of progress if that is earlier. ProgressAt may then be the timestamp of the
// first unread record, which changes as timestamp lookups refine it.
func (s *subject) lastProgress(f *predictor.Forecast) model.Instant {
	at := f.ProgressAt.Or(s.now)
	if !f.Backdated {
		return at
	}
	return min(at, s.snapshot.Groups[s.group].Progressed.Or(at))
}

// staleSince returns when a pair's offsets from an external source were last current, or 0 if they are not stale. The
// time in a previous alert stays, even if the source advances and is always late, because each new message is a new
// Prometheus series.
func (s *subject) staleSince(f *predictor.Forecast) model.Instant {
	age, stale := f.StaleAge.Get()
	if !stale {
		return 0
	}
	for _, a := range s.previous {
		if a.state.StaleSince != 0 {
			return a.state.StaleSince
		}
	}
	return s.now.Add(-age)
}

func staleOffsetsText(lastCurrent model.Instant) string {
	const text = "Its offsets are stale: the consumer has stopped, or their source is broken."
	if lastCurrent <= 0 {
		return text
	}
	return sentences(text, "They were last current at "+minuteOf(lastCurrent)+".")
}
