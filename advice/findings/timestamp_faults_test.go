package findings_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/advicetest"
)

func TestFaultyTimestampsAreNamedAsTheCause(t *testing.T) {
	absurd := regexp.MustCompile(`retention.ms=\d{11}|e\+\d`)
	for want, timestamp := range map[string]model.Instant{
		"are 0": 0, "in seconds": noon / 1000, "in microseconds": noon * 1000, "in nanoseconds": noon * 1_000_000,
	} {
		t.Run(want, func(t *testing.T) {
			c, record := advicetest.Healthy(), model.OffsetAndTimestamp{Offset: 100, Timestamp: timestamp, Found: true}
			c.Part.Oldest, c.Outlook.Newest, c.Pairs[0].Backlog.NextTimestamp = model.ReadAt(record, noon), model.Known(timestamp), model.Known(timestamp)
			if timestamp > noon {
				c.Outlook.Blocker = model.Known(logs.Blocker{Offset: record.Offset, Timestamp: timestamp})
			}
			found := findingsOf(c)
			if len(found) != 1 || !strings.Contains(found[0].Evidence, want) || absurd.MatchString(fmt.Sprint(found)) {
				t.Errorf("%+v", found)
			}
		})
	}
}
