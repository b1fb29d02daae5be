package findings_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/advicetest"
)

// Both replicas get 1,000 bytes a second, and the fix makes the leader keep three days in place of one.
func TestAFindingStatesTheDiskSpaceOfARaiseAsAMessageDoes(t *testing.T) {
	tier := func(local model.Millis) func(*advicetest.Cluster) {
		return func(c *advicetest.Cluster) {
			c.Configure(func(s *model.Settings) { s.Tiered, s.LocalRetentionMs = true, local })
		}
	}
	for name, test := range map[string]struct {
		arrange func(*advicetest.Cluster)
		want    string
	}{
		"an observed rate":               {func(*advicetest.Cluster) {}, " (about 330 MiB more disk)"},
		"a rate that was not observed":   {func(c *advicetest.Cluster) { c.Outlook.Rose = model.Maybe[model.Instant]{} }, ""},
		"records that arrive 2 days old": {func(c *advicetest.Cluster) { c.Outlook.Delay = model.Known(2 * day) }, " (about 160 MiB more disk)"},
		"a local log with its own limit": {tier(hour), ""},
		"a local log that follows":       {tier(model.SameAsTotal), " (about 330 MiB more disk)"},
	} {
		c := advicetest.Healthy()
		c.Settings[1].RetentionMs = 3 * day
		c.Configure(func(s *model.Settings) { s.RetentionMsSource = model.SourceDefault })
		c.Outlook.Rose = model.Known(noon)
		test.arrange(c)
		if fix := firstFix(t, findingsOf(c), findings.BrokersDisagree); !strings.HasSuffix(fix, "# keeps 3 days"+test.want) {
			t.Errorf("%s: %s", name, fix)
		}
	}
}
