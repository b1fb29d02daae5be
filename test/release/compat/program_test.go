package compat

import (
	"testing"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/tier"
)

// TestProgram gives the binary the files and variables that users of the latest release have.
func TestProgram(t *testing.T) {
	tier.Run(t)
	binary := endtoend.Build(t)
	for _, folder := range []string{latest, next} {
		t.Run(folder, func(t *testing.T) {
			output(t, folder, binary, "--config.check", "--config.file=config.yml")
			output(t, folder, binary, "protect", "--config.check", "--kafka.brokers=one:9092", "--policy=protect.yml")
		})
	}
	t.Run("password variable", func(t *testing.T) {
		t.Setenv("KAFKA_SASL_PASSWORD", "secret")
		output(t, ".", binary, "--config.check", "--kafka.brokers=one:9092", "--kafka.sasl.mechanism=PLAIN", "--kafka.sasl.username=monitor")
	})
	t.Run("serves with a setting from a variable", func(t *testing.T) {
		program := endtoend.Run(t, binary, laggingCluster(t), []string{"KAFKA_RETENTION_EXPORTER_METRICS_DETAIL=full"})
		program.Await(t, "the lag by partition", endtoend.Patience, func(p endtoend.Page) bool {
			return p[`group_lag_records{consumergroup="billing",partition="0",topic="orders"}`] == 7
		})
	})
}
