package verdict_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/unread"
	"kafka-retention-exporter/verdict/wording"
)

func TestWhoMustRead(t *testing.T) {
	file, err := alertconfig.Decode([]byte(`
- {group: billing, owner: payments}
- {group: billing, topic: audit, required: false}
- {group: 'bill.*|console-consumer-1', topic: [orders, clicks], required: true}
- {group: '.*', topic: logs, required: false}
- {group: '.*', owner: platform}
`))
	if err != nil {
		t.Fatal(err)
	}
	settings, err := alertconfig.NewSettings(alertconfig.Default(), file.Overrides)
	if warnings := settings.Warnings(); err != nil || len(warnings) > 0 {
		t.Fatal(err, warnings)
	}
	readers := unread.Requirements{Settings: settings, Protected: func(group, _ string) bool { return group == "billing" || group == "perf-consumer-2" }}
	s := &model.Snapshot{Groups: map[string]model.Group{"console-consumer-3": {State: "Stable"}, "test-group-1798400000003": {State: "Stable"}}}
	for _, c := range []struct {
		group, topic string
		want         unread.Requirement
	}{
		{"billing", "orders", unread.RequiredByOverrides},
		{"billing", "audit", unread.ExemptByOverrides},
		{"billing", "logs", unread.RequiredByPolicy},
		{"search", "logs", unread.ExemptByOverrides},
		{"search", "", unread.ByEvidence},
		{"console-consumer-1", "orders", unread.RequiredByOverrides},
		{"perf-consumer-2", "orders", unread.RequiredByPolicy},
		{"console-consumer-3", "orders", unread.ByEvidence},
		{"console-consumer-4", "orders", unread.ExemptByName},
		{"perf-consumer-4", "orders", unread.ExemptByName},
		{"console-share-consumer", "orders", unread.ExemptByName},
		{"perf-share-consumer", "orders", unread.ExemptByName},
		{"test-group-1798400000000", "orders", unread.ExemptByName},
		{"test-group-1798400000003", "orders", unread.ByEvidence},
		{"test-group-1", "orders", unread.ByEvidence},
		{"test-group-20261227", "orders", unread.ByEvidence},
		{"console-share-consumer-prod", "orders", unread.ByEvidence},
		{"orders-share-consumer", "orders", unread.ByEvidence},
		{"console-consumer-prod", "orders", unread.ByEvidence},
		{"my-console-consumer-4", "orders", unread.ByEvidence},
		{"_confluent-ksql-default_transient_ORDERS_8861_1700000000000", "orders", unread.ExemptByName},
		{"_confluent-ksql-default_query_CSAS_ORDERS_1", "orders", unread.ByEvidence},
		{"_confluent-ksql-transient_query_CSAS_ORDERS_1", "orders", unread.ByEvidence},
	} {
		if got := readers.Of(s, c.group, c.topic); got != c.want {
			t.Errorf("%s on %q: %q, want %q", c.group, c.topic, wording.Requirement(got), wording.Requirement(c.want))
		}
	}
	if owner := settings.For("bills", "orders").Owner; owner != "platform" {
		t.Errorf("an entry with only required hides the owner: %q", owner)
	}
}

func TestRequiredTakesOnlyTrueOrFalse(t *testing.T) {
	_, err := alertconfig.Decode([]byte("- group: billing\n  required: maybe\n"))
	if err == nil || !strings.Contains(err.Error(), "line 2") || !strings.Contains(err.Error(), "true or false") {
		t.Errorf("got %v", err)
	}
}
