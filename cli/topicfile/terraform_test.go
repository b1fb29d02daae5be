package topicfile_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"kafka-retention-exporter/cli/topicfile"
)

// secret is in every plan of these tests, and may be in no error or note.
const secret = "hunter2"

// fixtures has the proposals of the plans in testdata, where TYPE stands for the type. The plans are imitations: they have
// the shape that test/inputs/pipelines confirms, and the attributes that the providers document.
var fixtures = map[string]string{
	"kafka_topic":           "orders cleanup.policy=delete segment.ms=3600000 ... by TYPE.orders; refunds retention.ms=9223372036854775807 ...",
	"confluent_kafka_topic": "orders cleanup.policy=delete retention.ms=default segment.ms=3600000 by TYPE.orders; refunds retention.ms=9223372036854775807",
	"aiven_kafka_topic":     "orders cleanup.policy=delete retention.ms=default? segment.ms=3600000 by TYPE.orders; refunds retention.ms=9223372036854775807",
	"aws_msk_topic":         "orders cleanup.policy=delete retention.ms=default? segment.ms=3600000 by TYPE.orders; refunds retention.ms=9223372036854775807",
}

func fixture(t testing.TB, kind string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + kind + ".json")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func planOf(changes ...string) string {
	return `{"format_version":"1.2","variables":{"password":{"value":"hunter2"}},"planned_values":{},"resource_changes":[` + strings.Join(changes, ",") + `],"errored":false}`
}

// change returns an entry of resource_changes. actions are separated by spaces.
func change(address, actions, before, after, unknown string) string {
	kind, _, _ := strings.Cut(address, ".")
	return fmt.Sprintf(`{"address":%q,"mode":"managed","type":%q,"change":{"actions":["%s"],"before":%s,"after":%s,"after_unknown":%s}}`,
		address, kind, strings.ReplaceAll(actions, " ", `","`), before, after, unknown)
}

func update(kind, before, after, unknown string) string {
	return change(kind+".x", "update", before, after, unknown)
}

const topicA, topicB, aivenA = `{"name":"a"}`, `{"name":"b"}`, `{"topic_name":"a"}`

var plans = map[string]reading{
	"no changes":        {`{"format_version":"1.2","planned_values":{"root_module":{}}}`, "", ""},
	"sorted by jq":      {"{\n  \"errored\": false,\n  \"format_version\": \"1.2\",\n  \"planned_values\": {}\n}\n", "", ""},
	"no-op":             {planOf(change("kafka_topic.x", "no-op", topicA, topicA, `{}`)), "", ""},
	"forget":            {planOf(change("kafka_topic.x", "forget", topicA, `null`, `{}`)), "", ""},
	"data source":       {strings.Replace(planOf(change("kafka_topic.x", "read", `null`, topicA, `{}`)), "managed", "data", 1), "", ""},
	"null config":       {planOf(update("kafka_topic", `{"name":"a","config":{"retention.ms":"1"}}`, `{"name":"a","config":null}`, `{}`)), "a ... by kafka_topic.x", ""},
	"create first":      {planOf(change("kafka_topic.x", "create delete", topicA, topicA, `{}`)), "a deleted by kafka_topic.x", ""},
	"new name":          {planOf(change("kafka_topic.x", "delete create", topicA, topicB, `{}`)), "a deleted by kafka_topic.x; b ...", ""},
	"updated name":      {planOf(update("kafka_topic", topicA, topicB, `{}`)), "a deleted by kafka_topic.x; b ...", ""},
	"forget and create": {planOf(change("kafka_topic.x", "forget create", topicA, topicB, `{}`)), "b ...", ""},
	"new address": {
		planOf(change("kafka_topic.x", "create", `null`, topicA, `{}`), change("kafka_topic.y", "delete", topicA, `null`, `{}`), change("kafka_topic.z", "create", `null`, topicA, `{}`)),
		"a deleted by kafka_topic.y", "",
	},
	"other config unknown": {planOf(update("kafka_topic", topicA, topicA, `{"config":{"min.insync.replicas":true,"retention.ms":false}}`)), "a ... by kafka_topic.x", ""},
	"other config changed": {
		planOf(update("kafka_topic", `{"name":"a","config":{"vendor.x":"1"}}`, `{"name":"a","config":{"vendor.x":"1","flush.ms":"1"}}`, `{}`)),
		"a ... by kafka_topic.x", skippedConfigs + "flush.ms",
	},
	"new, of unknown name": {planOf(change("kafka_topic.x", "create", `null`, `{}`, `{"name":true}`)), "", "did not judge 1 changed resource: kafka_topic.x"},
	"new, of unknown config": {
		planOf(change("kafka_topic.x", "create", `null`, topicA, `{"config":{"retention.ms":true}}`)),
		"a deleted", "a config of these new resources is known only after apply, so a topic that already exists counts as deleted: kafka_topic.x",
	},
	"no configs at all": {planOf(update("confluent_kafka_topic", aivenA, aivenA, `{}`)), "a by confluent_kafka_topic.x", ""},
	"block removed": {
		planOf(update("aiven_kafka_topic", `{"topic_name":"a","config":[{"retention_ms":"1","segment_ms":""}]}`, `{"topic_name":"a","config":[]}`, `{}`)),
		"a retention.ms=default? by aiven_kafka_topic.x", "",
	},
	"numbers": {
		planOf(update("aws_msk_topic", topicA, `{"name":"a","configs":"{\"retention.ms\":9223372036854775807,\"segment.ms\":6.048e+08}"}`, `{}`)),
		"a retention.ms=9223372036854775807 segment.ms=604800000 by aws_msk_topic.x", "",
	},
	"other resources": {
		planOf(update("aws_msk_cluster", `{"password":"hunter2"}`, `{}`, `{}`), change("kafka_acl.x", "no-op", `{}`, `{}`, `{}`),
			change("upstash_kafka_topic.x", "create", `null`, `{}`, `{}`), update("aws_sns_topic", `{}`, `{}`, `{}`),
			update("kubernetes_manifest", `{"manifest":{"kind":"Secret"}}`, `{"manifest":{"kind":"Secret"}}`, `{}`)),
		"", "did not judge 4 changed resources: aws_msk_cluster.x, aws_sns_topic.x, kubernetes_manifest.x, upstash_kafka_topic.x",
	},
	"new on another cluster": {
		planOf(change("aws_msk_topic.x", "delete", `{"name":"a","cluster_arn":"1"}`, `null`, `{}`), change("aws_msk_topic.y", "create", `null`, `{"name":"b","cluster_arn":"2"}`, `{}`)),
		"a deleted by aws_msk_topic.x", "",
	},
}

func TestPlans(t *testing.T) { checkReadings(t, plans) }

func TestPlanOfEachProvider(t *testing.T) {
	for kind, changed := range fixtures {
		want := strings.ReplaceAll("clicks deleted by TYPE.clicks; legacy deleted by TYPE.legacy; "+changed, "TYPE", kind)
		if proposals, _, err := readText(fixture(t, kind)); err != nil || describe(proposals) != want {
			t.Errorf("have %q, %v\nwant %q", describe(proposals), err, want)
		}
	}
}

func TestChangesThatCannotBeJudged(t *testing.T) {
	onTwoClusters := func(kind, first, second string) string {
		return planOf(change(kind+".x", "delete", first, `null`, `{}`), change(kind+".y", "update", second, second, `{}`))
	}
	const manifest = `{"manifest":{"kind":"KafkaTopic"}}`
	for _, c := range []struct{ plan, want string }{
		{planOf(update("kafka_topic", topicA, `{}`, `{"name":true}`)), "kafka_topic.x: name is known only after apply"},
		{planOf(update("kafka_topic", topicA, topicA, `{"config":true}`)), "kafka_topic.x: config is known only"},
		{planOf(update("kafka_topic", topicA, topicA, `{"config":{"retention.ms":true}}`)), "kafka_topic.x: retention.ms is known only"},
		{planOf(update("aiven_kafka_topic", aivenA, aivenA, `{"config":[{"retention_ms":true}]}`)), "aiven_kafka_topic.x: retention.ms is known only"},
		{planOf(update("aiven_kafka_topic", aivenA, aivenA, `{"config":[true]}`)), "aiven_kafka_topic.x: config is known only"},
		{planOf(update("aws_msk_topic", topicA, topicA, `{"configs":true}`)), "aws_msk_topic.x: configs is known only"},
		{planOf(change("kafka_topic.x", "delete create", topicA, `{}`, `{"name":true}`)), "kafka_topic.x: name is known only"},
		{planOf(change("kafka_topic.x", "hunter2", topicA, topicA, `{}`)), "kafka_topic.x: whatif does not know"},
		{planOf(`{"address":"kafka_topic.x","mode":"managed","type":"kafka_topic"}`), "kafka_topic.x: whatif does not know"},
		{planOf(update("upstash_kafka_topic", `{}`, `{}`, `{}`)), "upstash_kafka_topic.x: this changes a topic"},
		{planOf(update("awscc_msk_topic", `{}`, `{}`, `{}`)), "awscc_msk_topic.x: this changes a topic"},
		{planOf(update("kubernetes_manifest", `{"manifest":null}`, manifest, `{}`)), "kubernetes_manifest.x: this changes a topic"},
		{planOf(change("kubernetes_manifest.x", "delete", manifest, `null`, `{}`)), "kubernetes_manifest.x: this changes a topic"},
		{planOf(update("kubectl_manifest", `{"kind":"KafkaTopic"}`, `{}`, `{}`)), "kubectl_manifest.x: this changes a topic"},
		{planOf(update("kafka_topic", topicA, `{"name":"a","config":{"retention.ms":"soon"}}`, `{}`)), "kafka_topic.x: topic a: retention.ms"},
		{planOf(update("aws_msk_topic", topicA, `{"name":"a","configs":"{hunter2"}`, `{}`)), "aws_msk_topic.x: configs does not hold"},
		{planOf(update("kafka_topic", topicA, `{"name":"a","config":7}`, `{}`)), "kafka_topic.x: config does not hold"},
		{planOf(update("kafka_topic", `{}`, `{}`, `{}`)), "is not the name of a topic"},
		{planOf(update("kafka_topic", topicA, topicA, `{}`), change("kafka_topic.y", "update", topicA, topicA, `{}`)), "kafka_topic.y: topic a is already defined by kafka_topic.x"},
		{onTwoClusters("aws_msk_topic", `{"name":"a","cluster_arn":"hunter2"}`, `{"name":"b","cluster_arn":"2"}`), "aws_msk_topic.y: this is on another cluster than aws_msk_topic.x"},
		{onTwoClusters("confluent_kafka_topic", `{"topic_name":"a","kafka_cluster":[{"id":"1"}]}`, `{"topic_name":"b","kafka_cluster":[{"id":"2"}]}`), "another cluster"},
		{onTwoClusters("aiven_kafka_topic", `{"topic_name":"a","service_name":"1"}`, `{"topic_name":"b","service_name":"2"}`), "another cluster"},
		{onTwoClusters("aiven_kafka_topic", `{"topic_name":"a","project":"1","service_name":"k"}`, `{"topic_name":"b","project":"2","service_name":"k"}`), "another cluster"},
	} {
		checkErrors(t, map[string]string{c.plan: c.want})
	}
}

func TestPlansForSeveralClusters(t *testing.T) {
	_, _, err := topicfile.Read([]string{"testdata/aws_msk_topic.json", "testdata/aiven_kafka_topic.json"}, nil, nil)
	if err == nil || !strings.Contains(err.Error(), "another cluster") {
		t.Errorf("have %v", err)
	}
}

func TestOtherOutputOfTerraform(t *testing.T) {
	plan := planOf()
	checkErrors(t, map[string]string{
		strings.Replace(plan, "false", "true", 1):      "errored",
		strings.Replace(plan, "false", `"hunter2"`, 1): "not valid JSON",
		strings.Replace(plan, `"1.2"`, `"2.0"`, 1):     "format_version",
		strings.Replace(plan, `"1.2"`, `1.2`, 1):       "format_version",
		strings.Replace(plan, `"value"`, `hunter2`, 1): "not valid JSON",
		plan + plan:                                                      "other text around it",
		"[command]terraform show -json\n" + plan:                         "other text around it",
		plan + "\n::debug::stdout: hunter2\n":                            "other text around it",
		`{"resource_changes":[]}`:                                        "a part of a plan",
		`{"format_version":"1.0"}`:                                       "it is a state",
		`{"format_version":"1.0","values":{"hunter2":1}}`:                "it is a state",
		`{"version":4,"terraform_version":"1.11.5"}`:                     "it is a state",
		"PK\x03\x04hunter2\x00":                                          "show -json",
		strings.Repeat(`{"@level":"info","@message":"hunter2"}`+"\n", 2): "log lines",
	})
}

func TestAPlanThatIsCutShortIsRefused(t *testing.T) {
	plan := strings.TrimSpace(fixture(t, "confluent_kafka_topic"))
	for length := 1; length < len(plan); length++ {
		checkErrors(t, map[string]string{plan[:length]: "cut short"})
	}
}
