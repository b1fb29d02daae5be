package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// laggingWith returns lead and the pairs whose lag is comparable to its own.
func (s *subject) laggingWith(lead *predictor.Forecast) []*predictor.Forecast {
	return slices.DeleteFunc(slices.Clone(s.pairs), func(f *predictor.Forecast) bool {
		lagsFarLess := f.Used.Or(0) < comparableLag*lead.Used.Or(0)
		return f != lead && (keepsUp(f) || lagsFarLess)
	})
}

func keepsUp(f *predictor.Forecast) bool {
	return f.State == model.Known(predictor.CaughtUp) || f.Lag == model.Known[model.Offset](0)
}

// whereText returns a clause such as " on partition 2, assigned to app-2 at 10.0.0.2". It is empty if the group has no
// committed offset on any other partition.
func (s *subject) whereText(pairs []*predictor.Forecast) string {
	hasOthers := slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool {
		return f.Position.IsKnown() && !slices.Contains(pairs, f)
	})
	if !hasOthers || len(pairs) == 0 {
		return ""
	}
	numbers := partitionsOf(pairs)
	return " on " + partitionsText(numbers, nil) + s.ownersText(numbers)
}

func partitionsOf(pairs []*predictor.Forecast) []int32 {
	numbers := make([]int32, len(pairs))
	for i, f := range pairs {
		numbers[i] = f.Key.Partition
	}
	return numbers
}

// anotherConsumerHelps reports whether a new member could take over some of the work on these pairs. Where the
// assignments are unknown, it could unless the topic has one partition.
func (s *subject) anotherConsumerHelps(pairs []*predictor.Forecast) bool {
	g := s.snapshot.Groups[s.group]
	if g.Kind == model.KindShare {
		return true
	}
	owners := s.assignmentsOf(partitionsOf(pairs))
	if len(owners) == 0 {
		return s.snapshot.Topics[s.topic].Partitions != 1
	}
	return slices.ContainsFunc(owners, func(a model.Assignment) bool { return len(a.Partitions) > 1 })
}

// assignmentsOf returns the assignments that include any of some partitions of the topic.
func (s *subject) assignmentsOf(partitions []int32) (found []model.Assignment) {
	isWanted := func(partition int32) bool { return slices.Contains(partitions, partition) }
	for _, a := range s.snapshot.Groups[s.group].Assignments {
		if a.Topic == s.topic && slices.ContainsFunc(a.Partitions, isWanted) {
			found = append(found, a)
		}
	}
	return found
}
