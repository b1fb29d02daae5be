// Package scenario runs scripted producers, groups and incidents on a real cluster, samples the
// ground truth, and scores forecasts against it. Any forecaster can be scored.
//
//	c := kafkatest.Start(t, kafkatest.Options{})
//	stage := scenario.Set(t, c.Addresses(), scenario.Thirteen(time.Minute))
//	// Start the forecaster here. poll returns its current forecasts.
//	records := stage.Run(scenario.Length(time.Minute), time.Second, poll)
//	for _, failure := range scenario.Broken(scenario.ScoreAll(records)) {
//		t.Error(failure)
//	}
//
// # Scripts
//
// A [Scenario] describes one single-partition topic: its config, producer, groups and events. Its
// history is written first, with backdated timestamps, so that deletion starts at once. Durations
// are fractions of the retention, so a script runs at any speed. Producers and groups survive a
// broker restart.
//
// [Thirteen] is the basic set and [Compressed] a larger, seeded one. To add a kind of incident,
// write a function that returns an [Action].
//
// # Scoring
//
// [Stage.Run] returns one [Record] per pair, with every commit, log start advance, event and
// forecast. A forecast is compared with the first later advance past its committed offset, unless an
// unforeseeable event (DeleteRecords, re-creation, config change) comes in between. A floor is late
// if it is after the time at which that advance was observed. [Broken] applies the thresholds.
package scenario
