package endtoend

import (
	"os"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend/scenario"
	"kafka-retention-exporter/test/endtoend/score"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// TestThirteenScenarios runs thirteen scenarios concurrently on a real broker and compares the
// forecasts, and a real Prometheus's alerts, with the actual deletions. KRE_FULL=1 scores three
// retentions together, none a multiple of another. -update publishes the score.
func TestThirteenScenarios(t *testing.T) {
	kafkatest.Require(t)
	retentions := []time.Duration{60 * time.Second}
	if os.Getenv("KRE_FULL") == "1" {
		retentions = append(retentions, 67*time.Second, 73*time.Second)
	}
	var board score.Board
	for _, retention := range retentions {
		t.Run(retention.String(), func(t *testing.T) { runThirteen(t, retention, &board) })
	}
	broken := board.Broken()
	for _, violation := range broken {
		t.Error("alert rules: " + violation)
	}
	t.Logf("\n%s", board.Text())
	if *update && len(broken) == 0 {
		writeScore(t, &board)
	}
}

func runThirteen(t *testing.T, retention time.Duration, board *score.Board) {
	binary := Build(t) // before the scenarios start: a cold build can take half the retention
	cluster := kafkatest.Start(t, kafkatest.Options{})
	stage := scenario.Set(t, cluster.Addresses(), scenario.Thirteen(retention))
	// The alerts on lag and most invariants need the series by partition.
	program := Run(t, binary, cluster.Addresses(), nil, append(thresholdFlags(retention), FullDetail)...)
	prometheus := watchAlerts(t, program, retention)
	records := stage.Run(scenario.Length(retention), time.Second, func(time.Time) []scenario.Forecast {
		program.Scrape() // for the invariants
		return program.Forecasts()
	})
	scoreAlerts(t, board, prometheus, records, retention)
	scores := scenario.ScoreAll(records)
	t.Logf("\n%s", scenario.Table(scores))
	for _, broken := range scenario.Broken(scores) {
		t.Error(broken)
	}
}
