package whatif_test

import (
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/advicetest"
)

func TestARemovedOverrideGetsTheValueThatKeepsLeast(t *testing.T) {
	config := &whatif.TopicConfig{
		Values:    map[string]string{"retention.ms": "500", "cleanup.policy": "compact", "message.timestamp.type": "CreateTime"},
		Overrides: []string{"retention.ms", "cleanup.policy", "message.timestamp.type"},
	}
	for name, c := range map[string]struct {
		change   string
		replicas []string // The empty text stands for a broker that does not show its default.
		want     string   // It is empty if the outcome is unknown.
	}{
		"the lowest":               {"retention.ms=default", []string{"-1", "700", "900"}, "700"},
		"unlimited":                {"retention.ms=default", []string{"-1", "-1"}, "-1"},
		"perhaps a higher one":     {"retention.ms=default?", []string{"700"}, "500"},
		"perhaps a lower one":      {"retention.ms=default?", []string{"300"}, "300"},
		"one broker hides it":      {"retention.ms=default", []string{"700", ""}, ""},
		"no broker":                {"retention.ms=default", nil, ""},
		"a policy":                 {"cleanup.policy=default", []string{"delete", "delete"}, "delete"},
		"policies that differ":     {"cleanup.policy=default", []string{"delete", "compact"}, "[compact,delete]"},
		"perhaps another policy":   {"cleanup.policy=default?", []string{"delete"}, "[compact,delete]"},
		"perhaps other timestamps": {"message.timestamp.type=default?", []string{"CreateTime", "LogAppendTime"}, "LogAppendTime"},
		"no override to remove":    {"segment.ms=default", nil, "default"},
	} {
		change := propose(t, c.change).Changes[0]
		resolved, unknown := config.Resolve([]advice.Change{change}, func() (all []model.Inherited) {
			for _, value := range c.replicas {
				all = append(all, model.Inherited{})
				if value != "" {
					all[len(all)-1][change.Name] = value
				}
			}
			return all
		})
		if isUnknown := len(unknown) > 0; isUnknown != (c.want == "") || !isUnknown && resolved[0].Value != c.want {
			t.Errorf("%s: got %v and %v, want %q", name, resolved, unknown, c.want)
		}
	}
}

func TestAValueChangesNothingOnlyIfEveryReplicaHasIt(t *testing.T) {
	c := advicetest.Healthy()
	c.Configure(func(s *model.Settings) {
		s.Policy, s.Overrides = model.PolicyCompactDelete, s.Overrides.With("retention.ms")
	})
	c.Settings[1].SegmentMs = day
	config := whatif.TopicConfigOf(c.Snapshot(), "t")
	for change, want := range map[string]bool{
		"retention.ms=86400000": false, "retention.ms=86400001": true, "retention.ms=default": true,
		"retention.bytes=-2": false, "retention.bytes=default": false, "cleanup.policy=[delete,compact]": false,
		"segment.ms=3600000": true, "segment.ms=86400000": true,
	} {
		if got := config.IsChangedBy(propose(t, change).Changes[0]); got != want {
			t.Errorf("%s: got %t, want %t", change, got, want)
		}
	}
}
