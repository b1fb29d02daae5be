package raised

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

func TestSettlingTimeBeforeARollback(t *testing.T) {
	const poll, minute = model.Millis(30_000), model.Millis(60_000)
	for name, test := range map[string]struct{ oldRetention, want model.Millis }{
		"15 minutes":                   {24 * 60 * minute, 15 * minute},
		"also without a limit":         {topicconfig.Unlimited, 15 * minute},
		"a tenth of a short retention": {60 * minute, 6 * minute},
		"at least five polls":          {10 * minute, 5 * poll},
	} {
		if got := (wayBack{limits: topicconfig.Limits{Age: test.oldRetention}}).settlingTime(poll); got != test.want {
			t.Errorf("%s: got %d ms, want %d", name, got, test.want)
		}
	}
}
