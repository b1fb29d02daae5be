package query

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// usageOf returns a topic's readers in the released types of the package advice. r must have a report.
func usageOf(r *engine.Result, topic string) advice.Usage {
	t := r.Habits.Readers(topic, r.Snapshot, r.Report)
	usage := advice.Usage{Watched: t.Watched, Delay: t.Delay, Hourly: t.Hourly}
	for _, g := range t.Readers {
		usage.Habits = append(usage.Habits, advice.Habit{
			Group: g.Group, Standing: string(g.Standing), Period: g.Period, Backlog: advice.Lag{Time: g.Backlog.Age, Bytes: g.Backlog.Size},
			Time: advice.Peaks[model.Millis](g.Time), Bytes: advice.Peaks[model.Bytes](g.Bytes), Replay: advice.Peaks[model.Millis](g.Replay),
			Pauses: g.Pauses, Watched: g.Watched,
		})
	}
	return usage
}

// withOffsetsToRead returns the report without the pairs whose missing offset the list of readers explains.
func withOffsetsToRead(r *engine.Result) *predictor.Report {
	if r.Report == nil {
		return nil
	}
	return asRequired(r).Derive(func(f *predictor.Forecast) bool { return !f.ExpiredUnread.IsKnown() && !f.Status.Retired() })
}

// onlyLeftOut reports whether a topic has groups, and none of them is a reader.
func onlyLeftOut(usage advice.Usage) bool {
	isReader := func(h advice.Habit) bool { return !readers.Standing(h.Standing).IsLeftOut() }
	return len(usage.Habits) > 0 && !slices.ContainsFunc(usage.Habits, isReader)
}
