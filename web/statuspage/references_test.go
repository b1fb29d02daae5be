package statuspage

import (
	"strings"
	"testing"

	"kafka-retention-exporter/verdict/wording"
)

func TestReferencesBecomeLinks(t *testing.T) {
	for text, want := range map[string]string{
		"":                            "",
		"Start group the runbook.":    "Start group the runbook.",
		"Otherwise see the runbook.":  "Otherwise see [the runbook.](runbooks/KafkaRetentionRecordsLost#fix)",
		wording.CheckpointNote + " X": "A job with its own checkpoint ignores a reset: see [the runbook.](runbooks/KafkaRetentionRecordsLost#fix) X",
		"The runbook of KafkaRetentionForecastMissing has the fix.":                "The [runbook of KafkaRetentionForecastMissing](runbooks/KafkaRetentionForecastMissing) has the fix.",
		`Use the command on the group's page. Delete them under "Unused offsets".`: `Use the command on [the group's page.](G) Delete them under ["Unused offsets".](G#unused-title)`,
	} {
		var got strings.Builder
		for _, part := range linked("G", text) {
			if part.URL != "" {
				part.Text = "[" + part.Text + "](" + part.URL + ")"
			}
			got.WriteString(part.Text)
		}
		if got.String() != want {
			t.Errorf("got %q, want %q", got.String(), want)
		}
	}
}
