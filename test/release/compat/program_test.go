package compat

import (
	"testing"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/internal/releases"
	"kafka-retention-exporter/test/tier"
)

// TestProgram gives the binary the files and variables that users of a release have.
func TestProgram(t *testing.T) {
	tier.Run(t)
	binary := endtoend.Build(t)
	eachUser(t, func(t *testing.T, folder string) {
		output(t, folder, binary, "--config.check", "--config.file=config.yml")
		output(t, folder, binary, "rules", "--overrides=overrides.yml")
	})
	t.Run("policy", func(t *testing.T) {
		for _, r := range releases.Since("0.3.0") {
			output(t, ".", binary, "protect", "--config.check", "--kafka.brokers=one:9092", "--policy="+r.File("protect.yml"))
		}
	})
	t.Run("password variable", func(t *testing.T) {
		t.Setenv("KAFKA_SASL_PASSWORD", "secret")
		output(t, ".", binary, "--config.check", "--kafka.brokers=one:9092", "--kafka.sasl.mechanism=PLAIN", "--kafka.sasl.username=monitor")
	})
	t.Run("serves with a setting from a variable", func(t *testing.T) {
		program := endtoend.Run(t, binary, laggingCluster(t), []string{"KAFKA_RETENTION_EXPORTER_METRICS_DETAIL=summary"})
		program.Await(t, "the lag by topic", endtoend.Patience, func(p endtoend.Page) bool {
			return p[`group_lag_records{consumergroup="billing",topic="orders"}`] == 7
		})
	})
}
