package query_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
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

func TestTableFoldsManyTopics(t *testing.T) {
	one, status := extended(), &protect.Status{StateKnown: true, Named: 150}
	i := slices.IndexFunc(one.Topics, func(topic protect.TopicStatus) bool { return topic.Extended })
	for n := range 150 {
		topic, problem := one.Topics[i], one.Problems[0]
		topic.Topic, topic.End = fmt.Sprintf("t%03d", n), topic.End.Add(model.Millis(n)*1000)
		problem.Topic = topic.Topic
		status.Topics, status.Problems = append(status.Topics, topic), append(status.Problems, problem)
	}
	const want = `TOPIC                   LIMITS           ORIGINAL        EXTRA    ENDS                                                GROUPS
150 topics (t000, ...)  retention.ms 2h  1h (inherited)  unknown  1970-01-02 00:00:00 UTC to 1970-01-02 00:02:29 UTC  bill\ning
Use --detail to list every topic.

critical: t000, group bill\ning: It is at the cap.
  The same problem is on 149 more topics. Use --detail to list every topic.
150 topics (t000, ...): The restore waits.

The policy names 150 topics. 150 extensions, 150 problems.
`
	var summary, detail strings.Builder
	o := query.NewProtectStatus(status)
	if err := errors.Join(o.Table(&summary), o.InDetail().Table(&detail)); err != nil || summary.String() != want {
		t.Errorf("%v:\n%s\nwant:\n%s", err, &summary, want)
	}
	if got := strings.Count(detail.String(), "t149"); got != 3 {
		t.Errorf("the detail names the last topic %d times, want its row, its problem and its note", got)
	}
}

func TestTableSaysEachSentenceOnce(t *testing.T) {
	type detail = protect.CoverageDetail
	const atCap, onClicks = "It is at the cap.", "Group c on topic clicks:"
	one := detail{Count: "It covers 1 group on 1 topic."}
	needed := detail{Place: "Group billing on topic orders:", Obstacle: "It needs a raise now."}
	status := &protect.Status{
		StateKnown: true, Named: 5,
		Coverage: []protect.Coverage{
			{Rule: 1, Covered: true, Detail: one},
			{Rule: 1, Group: "audit", Covered: true, Detail: one},
			{Rule: 1, Topic: "logins", Covered: true, Detail: one},
			{Rule: 2, Detail: needed},
			{Rule: 2, Group: "billing", Detail: needed},
			{Rule: 2, Group: "biling", Detail: detail{Obstacle: "No watched group has this name."}},
			{Rule: 2, Topic: "orders", Detail: needed},
			{Rule: 3, Covered: true, Detail: detail{Count: "It covers 2 groups on 1 topic.", Remark: "It leaves out 1, such as this.", Place: onClicks, Obstacle: atCap}},
			{Rule: 3, Group: "a", Covered: true, Detail: one},
			{Rule: 3, Group: "b", Covered: true, Detail: detail{Count: one.Count, Remark: "The override has no effect."}},
			{Rule: 3, Group: "c", Detail: detail{Place: onClicks, Obstacle: atCap}},
		},
		Topics: []protect.TopicStatus{{Topic: "keys", Note: "It is compacted."}, {Topic: "users", Note: "It is compacted."}},
		Problems: []protect.Problem{
			{Topic: "clicks", Group: "c", Reason: protect.Cap, Message: atCap}, {Topic: "clicks", Group: "d", Reason: protect.Cap, Message: atCap},
		},
	}
	const want = `rule 1: covered. It covers 1 group on 1 topic.
rule 1, group audit, topic logins: covered.
rule 2: NOT COVERED. Group billing on topic orders: It needs a raise now.
rule 2, group billing, topic orders: NOT COVERED. See above.
rule 2, group biling: NOT COVERED. No watched group has this name.
rule 3: covered. It covers 2 groups on 1 topic. It leaves out 1, such as this. Group c on topic clicks: See below.
rule 3, group a: covered.
rule 3, group b: covered. The override has no effect.
rule 3, group c: NOT COVERED. See above.

warning: clicks, group c, group d: It is at the cap.
keys, users: It is compacted.

The policy names 5 topics. 0 extensions, 2 problems. Not all that it names is covered.
`
	var out strings.Builder
	if err := query.NewProtectStatus(status).Table(&out); err != nil || out.String() != want {
		t.Errorf("%v:\n%s\nwant:\n%s", err, &out, want)
	}
}

func TestTableHasTheStepsOfAProblem(t *testing.T) {
	const tool = `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP"`
	expired := protect.Problem{Topic: "orders", Reason: protect.OffsetsExpired, Message: "Restore them.", Restore: wording.RestoreOf("billing", map[model.PartitionKey]model.Offset{{Topic: "orders"}: 7})}
	var out strings.Builder
	err := query.NewProtectStatus(&protect.Status{Problems: []protect.Problem{expired}}).WithLogin(shell.NeedsLogin).Table(&out)
	if want := tool + " --command-config admin.properties --group 'billing' --reset-offsets --from-file reset.csv --dry-run\n  3. Wait a minute"; err != nil || !strings.Contains(out.String(), want) {
		t.Errorf("%v: %s", err, &out)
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
