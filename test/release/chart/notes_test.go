package chart

import (
	"fmt"
	"strings"
	"testing"
)

// checkNotes expects the notes for values to have either all of parts or none of them.
func checkNotes(t *testing.T, values string, want bool, parts ...string) {
	t.Helper()
	files, err := renderFiles(load(t), "kre", "monitoring", inline(t, values))
	if err != nil {
		t.Fatal(err)
	}
	notes := files["kafka-retention-exporter/templates/NOTES.txt"]
	for _, part := range parts {
		if strings.Contains(notes, part) != want {
			t.Errorf("%s: want %q = %t in\n%s", values, part, want, notes)
		}
	}
}

func TestNotesSayWhatReplacingKafkaExporterNeeds(t *testing.T) {
	for _, enabled := range []bool{true, false} {
		values := fmt.Sprintf("serviceMonitor: {enabled: true, interval: 15s, kafkaExporter: {enabled: %t}}", enabled)
		checkNotes(t, values, enabled, "poll.interval: 15s", "absent(kafka_brokers{")
	}
}

func TestNotesSayWhatAMoveForgets(t *testing.T) {
	const mixed = "clusters: [{name: a, config: {kafka.brokers: b}}, {name: b, config: {kafka.brokers: b}, state: {claim: {enabled: false}}}]"
	for values, clusters := range map[string]string{
		"{}":                                  "",
		"defaults: {replicas: 2}":             "",
		"enabled: false":                      "",
		"defaults: {state: {enabled: false}}": "main",
		mixed:                                 "b",
	} {
		checkNotes(t, values, clusters != "", "no state claim: "+clusters+".", "25 minutes", "abandoned", "loss records")
	}
}

func TestNotesSayWhenAClaimNeedsADefaultClass(t *testing.T) {
	for claim, want := range map[string]bool{"{}": true, "{storageClass: fast}": false, "{existing: own}": false, "{enabled: false}": false} {
		checkNotes(t, "defaults: {state: {claim: "+claim+"}}", want, "default storage class")
	}
}

func TestNotesSayWhenThereAreNoRules(t *testing.T) {
	checkNotes(t, "{}", true, "no alert rules")
	checkNotes(t, read(t, recommended), false, "no alert rules")
}
