package exporter_test

import (
	"testing"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/test/helpers/exportertest"
)

// The hash is fixed, because the rules would take a release that changed it for an exporter with other filters.
func TestInfoIsServedBeforeTheFirstPollAndHasNoCredentials(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	r.Build(exporter.Config{PollInterval: 30 * time.Second, ExternalURL: "https://me:secret@ops.example/kre/?token=secret"}, time.Now)
	exportertest.Has(t, r.Scrape(), `kafka_retention_exporter_info{external_url="https://ops.example/kre",filter_hash="3fc1f5f1ba0c"} 1`)
}
