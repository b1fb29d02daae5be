package metrics_test

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/prometheus/common/expfmt"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

const (
	polledAt = model.Instant(1_800_000_000_000)
	minute   = model.Millis(60_000)
)

// protectedView is the view some time after a poll, with a limit of one pair.
func protectedView(t *testing.T, status *protect.Status, age model.Millis) *view.View {
	t.Helper()
	settings, err := alertconfig.NewSettings(alertconfig.Default(), []alertconfig.Override{
		{Group: "reports", Severity: alertconfig.Warning, Owner: "analytics"}, {Topic: ".*", Severity: alertconfig.Info, Owner: "others"},
	})
	if err != nil {
		t.Fatal(err)
	}
	snap := exportertest.VariedCluster(polledAt)
	in := engine.Input{Snapshot: snap, Settings: settings, Protect: func(lowering.Poll) *protect.Status { return status }}
	state := view.NewState(1).After(exportertest.Result(in, exportertest.VariedReport(snap, polledAt)), nil)
	return new(view.Cache).At(state, view.Freshness{Now: polledAt.Add(age), MaxAge: minute})
}

// encode also passes the view through a registry that rejects duplicate series and invalid labels.
func encode(t *testing.T, v *view.View, opts metrics.Options) string {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(metrics.Collectors(opts, func() *view.View { return v })...)
	if problems, err := testutil.GatherAndLint(registry); err != nil || len(problems) > 0 {
		t.Fatal(problems, err)
	}
	encoder, err := metrics.NewEncoder(opts, metrics.NewPollDuration(), nil)
	if err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	if err := encoder.Encode(&page, v, expfmt.NewFormat(expfmt.TypeTextPlain)); err != nil {
		t.Fatal(err)
	}
	return page.String()
}

func twoExtensions() *protect.Status {
	limit := func(key topicconfig.Key, original, value int64) protect.LimitStatus {
		return protect.LimitStatus{Key: key, Original: topicconfig.Setting{Value: original, Source: model.SourceTopic}, Value: value}
	}
	return &protect.Status{
		StateKnown: true, Named: 3, Changes: map[protect.Reason]int64{protect.AtRisk: 4},
		Topics: []protect.TopicStatus{
			{Topic: "audit", Note: "It is compacted."},
			{Topic: "clicks", Extended: true, Start: 1_000, End: 2_000, Limits: []protect.LimitStatus{limit(topicconfig.RetentionMs, -1, 5_999)}},
			{
				Topic: "orders", Extended: true, Start: 3_000, End: 4_500, ExtraBytes: model.Known(model.Bytes(700)),
				Limits: []protect.LimitStatus{limit(topicconfig.RetentionMs, 90_000, 134_999), limit(topicconfig.RetentionBytes, 1_000, 1_499)},
			},
		},
		Problems: []protect.Problem{
			{Topic: "orders", Group: "reports", Reason: protect.Cap, Critical: true, Message: "At the cap."},
			{Topic: "clicks", Reason: protect.NoController, Critical: true, Message: "None is active."},
			{Reason: protect.StateTopic, Message: "It is missing."},
		},
	}
}

func alertSeries(alert, group, message, owner, reason, severity, topic string) string {
	return fmt.Sprintf(`kafka_retention_verdict_alert{alert=%q,consumergroup=%q,message=%q,owner=%q,reason=%q,severity=%q,status="",topic=%q} +Inf`,
		alert, group, message, owner, reason, severity, topic)
}

func TestProtectionIsServedAtEveryDetailAndDuringAnOutage(t *testing.T) {
	for _, opts := range []metrics.Options{{}, {Detail: metrics.Standard}, {ByTopic: true, Detail: metrics.Summary}} {
		for _, age := range []model.Millis{0, 15 * minute} {
			page := encode(t, protectedView(t, twoExtensions(), age), opts)
			exportertest.Has(t, page,
				`kafka_retention_protect_dry_run 0`, `kafka_retention_protect_topics 3`, `kafka_retention_protect_extensions 2`,
				`kafka_retention_protect_changes_total{reason="at_risk"} 4`, `kafka_retention_protect_changes_total{reason="released"} 0`,
				`kafka_retention_protect_extension_start_timestamp_seconds{topic="orders"} 3`,
				`kafka_retention_protect_extension_end_timestamp_seconds{topic="orders"} 4.5`,
				`kafka_retention_protect_extension_extra_bytes{topic="orders"} 700`,
				`kafka_retention_protect_original_retention_seconds{topic="orders"} 90`,
				`kafka_retention_protect_original_retention_seconds{topic="clicks"} +Inf`,
				`kafka_retention_protect_original_retention_bytes{topic="orders"} 1000`,
				alertSeries("ProtectFailing", "reports", "At the cap.", "analytics", "cap", "warning", "orders"),
				alertSeries("ProtectFailing", "", "None is active.", "", "no_controller", "critical", "clicks"),
				alertSeries("ProtectFailing", "", "It is missing.", "", "state_topic", "warning", ""),
			)
			exportertest.HasNot(t, page, `kafka_retention_protect_extension_extra_bytes{topic="clicks"}`,
				`kafka_retention_protect_original_retention_bytes{topic="clicks"}`, `kafka_retention_protect_extension_end_timestamp_seconds{topic="audit"}`)
		}
	}
}

func TestProtectionIsAbsentWhenUnknown(t *testing.T) {
	for _, v := range []*view.View{protectedView(t, nil, 0), protectedView(t, twoExtensions(), 15*minute+1)} {
		exportertest.HasNot(t, encode(t, v, metrics.Options{}), "kafka_retention_protect_", `kafka_retention_verdict_alert{alert="ProtectFailing"`)
	}
	page := encode(t, protectedView(t, &protect.Status{DryRun: true}, 0), metrics.Options{})
	exportertest.Has(t, page, "kafka_retention_protect_dry_run 1")
	exportertest.HasNot(t, page, "kafka_retention_protect_extensions")
}

func TestProblemLeavesItsResetToTheStatusPage(t *testing.T) {
	expired := protect.Problem{Topic: "orders", Reason: protect.OffsetsExpired, Message: "Restore them.", Restore: wording.RestoreOf("billing", nil)}
	page := encode(t, protectedView(t, &protect.Status{Problems: []protect.Problem{expired}}, 0), metrics.Options{})
	exportertest.Has(t, page, alertSeries("ProtectFailing", "", "Restore them. The steps are on its status page.", "", "offsets_expired", "warning", "orders"))
}

func TestRaisedEndsWithTheDryRunOfItsTopic(t *testing.T) {
	v := protectedView(t, nil, 0)
	v.Raises = []raised.Raise{
		{Topic: "a", Message: "Not yet.", Sentences: "Not yet."},
		{Topic: "b", Safe: true, Message: "It is safe:", Sentences: "It is safe.", Command: shell.Text("kafka-configs.sh --alter")},
	}
	const dryRun = "\nkafka-retention-exporter rollback --kafka.brokers=\"$BOOTSTRAP\" --topic="
	exportertest.Has(t, encode(t, v, metrics.Options{}),
		alertSeries("Raised", "", "Not yet. To ask again, run this:"+dryRun+"a", "", "unsafe", "info", "a"),
		alertSeries("Raised", "", "It is safe. To undo the raise, run this and do what it says:"+dryRun+"b", "", "safe", "info", "b"))
}

func TestRepeatedAndOversizedInputGivesValidSeries(t *testing.T) {
	status := twoExtensions()
	status.Topics[2].Limits = append(status.Topics[2].Limits, status.Topics[2].Limits...)
	status.Topics = append(status.Topics, status.Topics...)
	status.Problems = nil
	groups := []string{"a\xff", "a\xfe", "a\"\n"}
	for i, group := range groups {
		p := protect.Problem{Topic: "orders", Group: group, Reason: protect.Refused, Message: strings.Repeat("\xff.", i) + strings.Repeat("日", 400)}
		status.Problems = append(status.Problems, p, p)
	}
	status.Problems = append(status.Problems,
		protect.Problem{Reason: protect.StateTopic, Message: "Later."}, protect.Problem{Reason: protect.StateTopic, Critical: true, Message: "Now."})
	v := protectedView(t, status, 0)
	v.Raises = []raised.Raise{{Topic: "orders"}, {Topic: "orders"}}
	page := encode(t, v, metrics.Options{})
	exportertest.Has(t, page, "kafka_retention_protect_extensions 2", alertSeries("ProtectFailing", "", "Now.", "", "state_topic", "critical", ""))
	if got := strings.Count(page, `alert="ProtectFailing"`); got != len(groups)+1 {
		t.Errorf("%d series for %d problems", got, len(groups)+1)
	}
	for _, rest := range strings.Split(page, `message="`)[1:] {
		if message, _, _ := strings.Cut(rest, `",owner=`); len(message) > 1000 || !utf8.ValidString(message) {
			t.Errorf("message of %d bytes: %q", len(message), message)
		}
	}
}
