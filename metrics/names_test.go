package metrics_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/metrics"
)

// Every name in testdata/contract_names.txt must be served. Any other metric must be listed here.
func TestContractNamesAreServed(t *testing.T) {
	contract := contractNames(t)
	var served []string
	for _, f := range metrics.Families() {
		served = append(served, f.Name)
	}
	for _, name := range contract {
		if !slices.Contains(served, name) {
			t.Errorf("%s is not served", name)
		}
	}
	additional := []string{
		"kafka_retention_group_status", "kafka_retention_group_unconsumed_loss_timestamp_seconds", "kafka_retention_forecast_missing",
		"kafka_retention_state_file_write_failing", "kafka_retention_group_single_offsets_at_risk",
		"kafka_retention_partition_effective_retention_seconds", "kafka_retention_group_unsubscribed",
		"kafka_retention_group_last_lost_timestamp_seconds", "kafka_retention_group_expired_unread_records", "kafka_retention_sidecar_up",
		"kafka_retention_group_closest_approach_seconds", "kafka_retention_segments", "kafka_retention_group_positions_timestamp_seconds",
		"kafka_retention_group_stale_offset_timestamp_seconds", "kafka_retention_overrides_reload_failing",
		"kafka_retention_verdict_severity", "kafka_retention_verdict_deadline_timestamp_seconds", "kafka_retention_verdict_alert",
		"kafka_retention_verdicts", "kafka_retention_verdict_threshold_seconds",
		"kafka_retention_group_lag_seconds", "kafka_retention_group_read_records_per_second", "kafka_retention_topic_written_records_per_second",
		"kafka_retention_group_info", "kafka_retention_verdict_info", "kafka_retention_verdict_risk_timestamp_seconds",
		"kafka_retention_group_catch_up_seconds", "kafka_retention_group_member_lag_records", "kafka_retention_topic_size_bytes",
		"kafka_retention_group_priority", "kafka_retention_topics", "kafka_retention_shard", "kafka_retention_exporter_info",
		"kafka_retention_group_last_progress_timestamp_seconds",
	}
	for _, name := range served {
		if !slices.Contains(append(additional, contract...), name) && !strings.HasPrefix(name, "kafka_retention_replica_") && !strings.HasPrefix(name, "kafka_retention_protect_") {
			t.Errorf("%s is not in the contract", name)
		}
	}
}

func contractNames(t *testing.T) []string {
	t.Helper()
	list, err := os.ReadFile("testdata/contract_names.txt")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Fields(string(list))
}
