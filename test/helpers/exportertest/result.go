package exportertest

import (
	"context"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// Result returns what the engine makes of a first poll with a given report, at the time of that report.
func Result(in engine.Input, report *reporttest.Draft) *engine.Result {
	forecasts := &Predictor{ReportFunc: func(*model.Snapshot, model.Instant) *reporttest.Draft { return report }}
	return engine.New(engine.Config{Predictor: forecasts, Now: func() model.Instant { return report.At }}).Step(context.Background(), in)
}
