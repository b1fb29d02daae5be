package eventlog

import (
	"log/slog"
	"strings"
	"testing"

	"kafka-retention-exporter/predictor"
)

func TestNoLineReportsALossOfNothing(t *testing.T) {
	offsets := predictor.OffsetRange{From: 100, To: 200}
	for message, r := range map[string]predictor.LossRecord{
		"skipped records":          {Skipped: offsets},
		"may have skipped records": {Skipped: offsets, MaybeRead: true},
		"has probably read the last records of a deleted topic": {Deleted: offsets, TopicDeleted: true},
	} {
		var out strings.Builder
		log := NewLosses(slog.New(slog.NewTextHandler(&out, nil)))
		log.Update([]predictor.LossRecord{r})
		log.Update([]predictor.LossRecord{r})
		text := out.String()
		if strings.Count(text, "\n") != 1 || !strings.Contains(text, `"Consumer group `+message+`"`) || strings.Contains(text, "lost") {
			t.Errorf("want one line that says %q, and no loss; have %s", message, text)
		}
	}
}
