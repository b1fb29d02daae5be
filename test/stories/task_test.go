package stories

import (
	"iter"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// begin runs a task that takes virtual time, such as a person's work. The story goes on during each call of wait.
func (s *story) begin(task func(wait func(model.Millis))) {
	next, _ := iter.Pull(func(yield func(model.Millis) bool) {
		task(func(d model.Millis) { yield(d) })
	})
	var resume func()
	resume = func() {
		if d, waits := next(); waits {
			s.After(d, resume)
		} else {
			s.tasks--
		}
	}
	s.tasks++
	resume()
}

// finishTasks runs the cluster until no task is left.
func (s *story) finishTasks() {
	for s.tasks > 0 {
		s.Until(s.Elapsed() + sim.Second)
	}
}
