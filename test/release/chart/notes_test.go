package chart

import (
	"fmt"
	"strings"
	"testing"
)

func TestNotesSayWhatReplacingKafkaExporterNeeds(t *testing.T) {
	for _, enabled := range []bool{true, false} {
		values := inline(t, fmt.Sprintf("serviceMonitor: {enabled: true, interval: 15s, kafkaExporter: {enabled: %t}}", enabled))
		files, err := renderFiles(load(t), "kre", "monitoring", values)
		if err != nil {
			t.Fatal(err)
		}
		notes := files["kafka-retention-exporter/templates/NOTES.txt"]
		for _, part := range []string{"topic.internal: true", "poll.interval: 15s", "absent(kafka_brokers{"} {
			if strings.Contains(notes, part) != enabled {
				t.Errorf("want %q = %t in\n%s", part, enabled, notes)
			}
		}
	}
}
