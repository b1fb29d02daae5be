package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// A broker that is starting may omit a group or topic without an error, which looks like a deletion and ends the alerts.
// The first forecasts after it returns are often incomplete and cannot raise them again, so the Judge remembers them.

// offsetsMissing reports whether a partition that raised an alert has no committed offset.
func (s *subject) offsetsMissing(a *Alert) bool {
	return a.Name != ForecastMissing && slices.ContainsFunc(a.state.Partitions, func(partition int32) bool {
		return !slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool {
			return f.Key.Partition == partition && f.Reason != model.Known(predictor.NoCommit)
		})
	})
}

// noteAbsent remembers the alerts of s that have just ended without their committed offsets.
func (j *Judge) noteAbsent(s *subject) {
	for _, a := range s.previous {
		if s.raised.index(a.id()) >= 0 || !s.offsetsMissing(&a) {
			continue
		}
		if j.absent == nil {
			j.absent = map[key]alerts{}
		}
		a.state.Absent = s.now
		j.absent[s.key] = append(j.absent[s.key], a)
	}
}

// resumeAbsent adds to s.previous the remembered alerts whose committed offsets are back.
func (j *Judge) resumeAbsent(s *subject) {
	if len(j.absent[s.key]) == 0 {
		return
	}
	var still alerts
	for _, a := range j.absent[s.key] {
		switch {
		case s.offsetsMissing(&a):
			still = append(still, a)
		case s.previous.index(a.id()) < 0:
			a.state.Absent = 0
			s.previous = append(slices.Clip(s.previous), a)
		}
	}
	j.absent[s.key] = still
}

// forgetAbsent drops the alerts whose committed offsets have been missing since before an instant.
func (j *Judge) forgetAbsent(before model.Instant) {
	for k, remembered := range j.absent {
		j.absent[k] = slices.DeleteFunc(remembered, func(a Alert) bool { return a.state.Absent < before })
		if len(j.absent[k]) == 0 {
			delete(j.absent, k)
		}
	}
}
