package advice_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
)

// Both replicas get 1,000 bytes a second, and the fix makes the leader keep three days in place of one.
func TestAFindingStatesTheDiskSpaceOfARaiseAsAMessageDoes(t *testing.T) {
	tier := func(local model.Millis) func(*cluster) {
		return func(c *cluster) {
			c.configure(func(s *model.Settings) { s.Tiered, s.LocalRetentionMs = true, local })
		}
	}
	for name, test := range map[string]struct {
		arrange func(*cluster)
		want    string
	}{
		"an observed rate":               {func(*cluster) {}, " (about 330 MiB more disk)"},
		"a rate that was not observed":   {func(c *cluster) { c.outlook.Rose = model.Maybe[model.Instant]{} }, ""},
		"records that arrive 2 days old": {func(c *cluster) { c.outlook.Delay = model.Known(2 * day) }, " (about 160 MiB more disk)"},
		"a local log with its own limit": {tier(hour), ""},
		"a local log that follows":       {tier(model.SameAsTotal), " (about 330 MiB more disk)"},
	} {
		c := healthy()
		c.settings[1].RetentionMs = 3 * day
		c.configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceDefault })
		c.outlook.Rose = model.Known(noon)
		test.arrange(c)
		if fix := firstFix(t, c.findings(), advice.BrokersDisagree); !strings.HasSuffix(fix, "# keeps 3 days"+test.want) {
			t.Errorf("%s: %s", name, fix)
		}
	}
}
