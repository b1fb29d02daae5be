package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// laggingWith returns a new slice with the forecast lead, and the group's other forecasts on the topic whose lag is
// comparable to that of lead, or larger. Lags are compared as shares of the retention (Used).
func (s *subject) laggingWith(lead *predictor.Forecast) []*predictor.Forecast {
	return slices.DeleteFunc(slices.Clone(s.pairs), func(f *predictor.Forecast) bool {
		lagsFarLess := f.Used.Or(0) < comparableLag*lead.Used.Or(0)
		return f != lead && (keepsUp(f) || lagsFarLess)
	})
}

// keepsUp reports whether a pair counts as caught up, or has no lag at all.
func keepsUp(f *predictor.Forecast) bool {
	return f.State == model.Known(predictor.CaughtUp) || f.Lag == model.Known[model.Offset](0)
}

// whereText returns a clause such as " on partition 2, assigned to app-2 at 10.0.0.2" that names the given pairs. It
// returns "" if there are none, or if they include every partition on which the group has a committed offset.
func (s *subject) whereText(pairs []*predictor.Forecast) string {
	hasOthers := slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool {
		return f.Position.IsKnown() && !slices.Contains(pairs, f)
	})
	if !hasOthers || len(pairs) == 0 {
		return ""
	}
	numbers := partitionsOf(pairs)
	return " on " + partitionsText(numbers, nil) + s.assignedToText(numbers)
}

func partitionsOf(pairs []*predictor.Forecast) []int32 {
	numbers := make([]int32, len(pairs))
	for i, f := range pairs {
		numbers[i] = f.Key.Partition
	}
	return numbers
}

// anotherConsumerHelps reports whether a new member could take over some of the work on these pairs. That is so in a
// share group, and if one of their members has several partitions. If the assignments are unknown, the answer is yes
// unless the topic has a single partition.
func (s *subject) anotherConsumerHelps(pairs []*predictor.Forecast) bool {
	if s.snapshot.Groups[s.group].Kind == model.KindShare {
		return true
	}
	owners := s.assignmentsOf(partitionsOf(pairs))
	if len(owners) == 0 {
		return s.snapshot.Topics[s.topic].Partitions != 1
	}
	return slices.ContainsFunc(owners, func(a model.Assignment) bool { return len(a.Partitions) > 1 })
}

// assignmentsOf returns the assignments of the members that have at least one of the given partitions of the topic.
func (s *subject) assignmentsOf(partitions []int32) (found []model.Assignment) {
	isWanted := func(partition int32) bool { return slices.Contains(partitions, partition) }
	for _, a := range s.snapshot.Groups[s.group].Assignments {
		if a.Topic == s.topic && slices.ContainsFunc(a.Partitions, isWanted) {
			found = append(found, a)
		}
	}
	return found
}
