package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// A broker that is starting may omit a group or topic without an error. That looks like a deletion, so the alerts end.
// When the offsets return, the first forecasts are often incomplete and could not raise those alerts again. The Judge
// therefore remembers the ended alerts for a while, and treats them as previous alerts once their offsets are back.

// offsetsAbsent reports whether any partition that raised an alert has no committed offset in the present report. It is
// always false for a ForecastMissing alert, which is itself about missing inputs.
func (s *situation) offsetsAbsent(a *Alert) bool {
	if a.Name == ForecastMissing {
		return false
	}
	for _, partition := range a.state.Partitions {
		hasOffset := slices.ContainsFunc(s.pairs, func(f *forecast.Pair) bool {
			return f.Key.Partition == partition && f.Quality.Reason != model.Known(forecast.NoCommit)
		})
		if !hasOffset {
			return true
		}
	}
	return false
}

// rememberAbsent stores in j.absent each alert of the group and topic that has ended in this report while the group's
// committed offsets are missing, so that the alert can resume if they return. Like Save, it leaves out NotConsumed.
func (j *Judge) rememberAbsent(s *situation, raised alerts) {
	for _, a := range s.previous {
		stillRaised := raised.hasID(a.id())
		if stillRaised || a.Name == NotConsumed || !s.offsetsAbsent(&a) {
			continue
		}
		if j.absent == nil {
			j.absent = map[model.ReaderKey]alerts{}
		}
		a.state.AbsentSince = s.now
		j.absent[s.ReaderKey] = append(j.absent[s.ReaderKey], a)
	}
}

// resumeAbsent moves the remembered alerts whose committed offsets are back from j.absent to s.previous. It drops such
// an alert if s.previous already has a newer alert with the same id.
func (j *Judge) resumeAbsent(s *situation) {
	if len(j.absent[s.ReaderKey]) == 0 {
		return
	}
	var stillAbsent alerts
	for _, a := range j.absent[s.ReaderKey] {
		switch {
		case s.offsetsAbsent(&a):
			stillAbsent = append(stillAbsent, a)
		case !s.previous.hasID(a.id()):
			a.state.AbsentSince = 0
			// Clip makes append copy the slice, which belongs to a published verdict.
			s.previous = append(slices.Clip(s.previous), a)
		}
	}
	j.absent[s.ReaderKey] = stillAbsent
}

// forgetAbsent drops the remembered alerts whose committed offsets went missing before the cutoff.
func (j *Judge) forgetAbsent(cutoff model.Instant) {
	for k, remembered := range j.absent {
		j.absent[k] = slices.DeleteFunc(remembered, func(a Alert) bool { return a.state.AbsentSince < cutoff })
		if len(j.absent[k]) == 0 {
			delete(j.absent, k)
		}
	}
}
