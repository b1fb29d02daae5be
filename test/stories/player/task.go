package player

import (
	"iter"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// Begin runs a task that takes virtual time, such as a person's work. The story goes on during each call of wait.
func (s *Story) Begin(task func(wait func(model.Millis))) {
	next, _ := iter.Pull(func(yield func(model.Millis) bool) {
		task(func(d model.Millis) { yield(d) })
	})
	var resume func()
	resume = func() {
		if d, waits := next(); waits {
			s.After(d, resume)
		} else {
			s.Tasks--
		}
	}
	s.Tasks++
	resume()
}

// FinishTasks runs the cluster until no task is left.
func (s *Story) FinishTasks() {
	for s.Tasks > 0 {
		s.Until(s.Elapsed() + sim.Second)
	}
}
