package player

import (
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/test/stories/judges"
)

// printDelivered adds a line to the transcript whenever an alert begins or ceases to reach a person.
func (s *Story) printDelivered([]string) error {
	var before []judges.Labels
	s.Exporter.Polled = append(s.Exporter.Polled, func(*engine.Result) {
		now := s.Out.Judge.Delivery.At(s.Now)
		for _, l := range now {
			if !slices.Contains(before, l) {
				s.Out.Addf("Delivered: %s", l)
			}
		}
		for _, l := range before {
			if !slices.Contains(now, l) {
				s.Out.Addf("No longer delivered: %s", l)
			}
		}
		before = now
	})
	return nil
}
