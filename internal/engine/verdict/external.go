package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// lastProgress returns the time since which the group has made no progress on a partition, for a message. That is
// f.ProgressAt, unless the offsets are stored outside Kafka and last moved before the first poll (Backdated).
// ProgressAt may then be an estimate that keeps changing, so the time that their source has recorded is used if it is
// earlier.
func (s *subject) lastProgress(f *predictor.Forecast) model.Instant {
	at := f.ProgressAt.Or(s.now)
	if !f.Backdated {
		return at
	}
	return min(at, s.snapshot.Groups[s.group].Progressed.Or(at))
}

// staleSince returns when offsets that are stored outside Kafka were last current, or 0 if they are not stale. If a
// previous alert already has such a time, staleSince returns that one. Otherwise a source that is always late would
// change the message in every poll, and each new message is a new Prometheus series.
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
