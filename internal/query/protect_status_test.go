package query_test

import (
	"encoding/json"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/query"
	"kafka-retention-exporter/model"
)

func extended() *protect.Status {
	return &protect.Status{
		StateKnown: true, Named: 2,
		Topics: []protect.TopicStatus{{Topic: "keys", Note: "It is compacted."}, {
			Topic: "orders", Extended: true, Groups: []string{"bill\ning"}, Start: 0, End: 86_400_000, Note: "The restore waits.",
			Limits: []protect.LimitStatus{{Key: topicconfig.RetentionMs, Value: 7_199_999, Original: topicconfig.Setting{Value: 3_600_000, Source: model.SourceDefault}}},
		}},
		Problems: []protect.Problem{{Topic: "orders", Group: "bill\ning", Reason: protect.Cap, Critical: true, Message: "It is at the cap."}},
	}
}

func TestTableAndExitCode(t *testing.T) {
	for _, c := range []struct {
		status *protect.Status
		exit   int
		want   string
	}{
		{&protect.Status{StateKnown: true, DryRun: true, Named: 1}, 0, "The policy names 1 topic and is a dry run. 0 extensions, 0 problems.\n"},
		{
			&protect.Status{StateErr: "it does not exist", Problems: []protect.Problem{{Reason: protect.StateTopic, Message: "it does not exist"}}}, 2,
			"The policy names 0 topics. Extensions are unknown, because the state topic cannot be read: it does not exist\n",
		},
		{extended(), 1, `TOPIC   LIMITS           ORIGINAL        EXTRA    ENDS                     GROUPS
orders  retention.ms 2h  1h (inherited)  unknown  1970-01-02 00:00:00 UTC  bill\ning

critical: orders, group bill\ning: It is at the cap.
orders: The restore waits.
keys: It is compacted.

The policy names 2 topics. 1 extension, 1 problem.
`},
	} {
		var out strings.Builder
		o := query.NewProtectStatus(c.status)
		if err := o.Table(&out); err != nil || o.Exit != c.exit || out.String() != c.want {
			t.Errorf("exit %d, %v:\n%s\nwant %d:\n%s", o.Exit, err, &out, c.exit, c.want)
		}
	}
}

func TestJSON(t *testing.T) {
	const want = `{"exit":1,"dry_run":false,"named_topics":2,"extensions":[{"topic":"orders","consumergroups":["bill\ning"],` +
		`"limits":[{"key":"retention.ms","value":7199999,"original":3600000,"original_inherited":true}],"extra_bytes":null,` +
		`"start":{"time":"1970-01-01T00:00:00.000Z","unix":0},"end":{"time":"1970-01-02T00:00:00.000Z","unix":86400},"note":"The restore waits. It is at the cap."}],` +
		`"notes":[{"topic":"keys","note":"It is compacted."}],` +
		`"problems":[{"topic":"orders","consumergroup":"bill\ning","reason":"cap","severity":"critical","message":"It is at the cap."}],"coverage":[]}`
	if got, err := json.Marshal(query.NewProtectStatus(extended())); err != nil || string(got) != want {
		t.Errorf("got %s, %v", got, err)
	}
}
