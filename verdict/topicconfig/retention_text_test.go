package topicconfig

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestRetentionText(t *testing.T) {
	for limit, want := range map[model.Millis]string{999: "999ms", 59_998: "59s", 59_999: "1m", 60_000: "1m", 907_199_999: "10d 12h"} {
		if got := RetentionText(limit); got != want {
			t.Errorf("RetentionText(%d) = %q, want %q", limit, got, want)
		}
	}
}
