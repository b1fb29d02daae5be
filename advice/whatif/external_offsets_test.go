package whatif_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

func TestSourceWithTheNameOfAGroupMakesResultsUnsure(t *testing.T) {
	const detail = "external offsets of job are ignored"
	s := &model.Snapshot{Problems: []model.Problem{{Stage: model.StageOffsets, Class: model.ProblemNameTaken, Cause: "position_name_taken", Detail: detail}}}
	for command, reasons := range map[string][]string{"check": visibility.Untold(s), "whatif": blindSpots(s, &forecast.Report{})} {
		if !slices.Contains(reasons, detail) {
			t.Errorf("%s: %q does not name the source", command, reasons)
		}
	}
}
