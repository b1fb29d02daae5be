package topicfile_test

import (
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/cli/topicfile"
	"kafka-retention-exporter/test/helpers/tier"
)

// topic returns a KafkaTopic with one line of config, and further lines of metadata.
func topic(name, config string, metadata ...string) string {
	return "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata:\n  " + strings.Join(append([]string{"name: " + name}, metadata...), "\n  ") +
		"\nspec:\n  partitions: 3\n  config:\n    " + config + "\n"
}

func documents(texts ...string) string { return strings.Join(texts, "---\n") }

func listOf(texts ...string) string {
	list := []string{"apiVersion: v1\nitems:"}
	for _, text := range texts {
		list = append(list, "- "+strings.ReplaceAll(text, "\n", "\n  "))
	}
	return strings.Join(list, "\n") + "\nkind: List\nmetadata:\n  resourceVersion: \"\"\n"
}

const (
	twoHours  = "retention.ms: 7200000"
	unmanaged = `annotations: {strimzi.io/managed: "false"}`
	paused    = `annotations: {strimzi.io/pause-reconciliation: "true"}`
)

var orders = topic("orders", twoHours)

var strimziFiles = map[string]reading{
	"one key":          {orders, "orders retention.ms=7200000 ...", ""},
	"blank config":     {topic("orders", ""), "orders ...", ""},
	"no config":        {"kind: KafkaTopic\nmetadata: {name: orders}\nspec: {partitions: 1}", "orders ...", ""},
	"no spec":          {"apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: orders}", "orders ...", ""},
	"unrelated config": {topic("orders", "min.insync.replicas: 2"), "orders ...", skippedConfigs + "min.insync.replicas"},
	"topicName":        {orders + "  topicName: Orders_EU\n", "Orders_EU retention.ms=7200000 ...", ""},
	"numeric name":     {topic("2024", ""), "2024 ...", ""},
	"paused":           {topic("orders", twoHours, paused), "orders retention.ms=7200000 ...", ""},
	"managed":          {topic("orders", "", `annotations: {strimzi.io/managed: "true"}`), "orders ...", ""},
	"unmanaged":        {topic("orders", "retention.ms: soon", unmanaged), "", "skipped the topics that Strimzi does not manage: orders"},
	"beside unmanaged": {documents(topic("old", "", unmanaged)+"  topicName: orders\n", orders), "orders retention.ms=7200000 ...", "skipped the topics that Strimzi does not manage: orders"},
	"two namespaces":   {documents(topic("a", "", "namespace: x"), topic("a", "", "namespace: y")+"  topicName: b\n"), "a ...; b ...", ""},
	"merged metadata":  {"x: &x {name: orders}\nkind: KafkaTopic\nmetadata: {<<: *x}\nspec: {config: {<<: {segment.ms: 1}}}", "orders segment.ms=1 ...", ""},
	"kubectl get": {
		listOf(topic("a", twoHours, "creationTimestamp: null", "finalizers: [strimzi.io/topic-operator]")+"status: {topicName: a}\n", topic("b", "")),
		"a retention.ms=7200000 ...; b ...", "",
	},
	"helm template": {
		documents("", "# Source: chart/templates/empty.yaml\n", "kind: KafkaUser\n", "kind: KafkaUser\n", "kind: Secret\n", "# Source: chart/templates/topic.yaml\n"+topic("a", "retention.ms: 6.048e+08")),
		"a retention.ms=604800000 ...", "skipped 3 resources of another kind: KafkaUser, Secret",
	},
	"JSON": {
		"{\n\t\"kind\": \"KafkaTopic\",\n\t\"metadata\": {\"name\": \"a\", \"annotations\": {\"format_version\": \"1\"}},\n\t\"spec\": {\"config\": {\"retention.ms\": \"1\"}}\n}",
		"a retention.ms=1 ...", "",
	},
	"plan in a ConfigMap": {
		documents("kind: ConfigMap\ndata:\n  plan: |\n    {\"format_version\": \"1.2\"}\n", orders),
		"orders retention.ms=7200000 ...", "skipped 1 resource of another kind: ConfigMap",
	},
}

func TestStrimziResources(t *testing.T) { checkReadings(t, strimziFiles) }

func TestStrimziErrors(t *testing.T) {
	const koperator = "apiVersion: kafka.banzaicloud.io/v1alpha1\nkind: KafkaTopic\nmetadata: {name: a}\nspec: {name: orders, config: {retention.ms: '1000'}}"
	checkErrors(t, map[string]string{
		koperator:                             "API group kafka.banzaicloud.io",
		listOf(koperator):                     "API group kafka.banzaicloud.io",
		"kind: KafkaTopic":                    "metadata.name",
		documents(orders, "kind: kafkatopic"): "line 10: unknown kind kafkatopic; did you mean KafkaTopic?",
		documents(orders, "kind: ＫａｆｋａＴｏｐｉｃ"): "did you mean KafkaTopic?",
		"kind: KafkaUser":                       "the input lists no topic",
		"kind: List\nitems: []":                 "the input lists no topic",
		orders + "  config: {}":                 "already defined at line 7",
		orders + "  topicName: {{ .Values.x }}": "a template that was not rendered",
		topic("a", "retention.ms:"):             "the value is empty",
		topic("a", "retention.sm: 1"):           "did you mean retention.ms?",
		topic("a", "- retention.ms: 1"):         "want a mapping",
		documents(orders, orders):               "line 10: topic orders is already defined on line 1",
		documents(topic("a", "", "namespace: x"), topic("a", "", "namespace: y")): "topic a is already defined",
	})
}

func TestResourcesFromBeforeTheChange(t *testing.T) {
	const unchanged, judged = "orders retention.ms=7200000 ... as before", "orders retention.ms=7200000 ..."
	clicks, secondName := topic("clicks", ""), topic("orders-2", twoHours)+"  topicName: orders\n"
	for name, c := range map[string]struct{ before, after, want string }{
		"unchanged":              {orders, orders, unchanged},
		"formatted anew":         {orders, listOf(topic("orders", `{"retention.ms": "7200000"}`)), unchanged},
		"changed":                {topic("orders", ""), orders, judged},
		"new":                    {"", orders, judged},
		"one is gone":            {documents(clicks, orders), orders, "clicks deleted; " + unchanged},
		"all are gone":           {documents(clicks, orders), "", "clicks deleted; orders deleted"},
		"only other kinds stay":  {orders, "kind: KafkaUser", "orders deleted"},
		"renamed resource":       {orders, secondName, "orders deleted"},
		"other namespace":        {topic("orders", twoHours, "namespace: a"), topic("orders", twoHours, "namespace: b"), "orders deleted"},
		"first of two is gone":   {documents(secondName, orders), orders, "orders deleted"},
		"second of two is gone":  {documents(orders, secondName), orders, "orders deleted"},
		"second is unmanaged":    {documents(orders, secondName), documents(orders, topic("orders-2", "", unmanaged)), unchanged},
		"gone, with a topicName": {secondName, clicks, "clicks ...; orders deleted"},
		"new topicName":          {orders, orders + "  topicName: b\n", "b retention.ms=7200000 ..."}, // Strimzi refuses it, and keeps the topic.
		"unmanaged is gone":      {topic("orders", twoHours, unmanaged), "", ""},
		"becomes unmanaged":      {orders, topic("orders", "", unmanaged), ""},
		"becomes managed":        {topic("orders", twoHours, unmanaged), orders, judged},
		"resumed":                {topic("orders", twoHours, paused), orders, judged},
		"other cluster":          {topic("orders", twoHours, "labels: {strimzi.io/cluster: a}"), orders, judged},
		"mended":                 {topic("orders", "retention.sm: soon"), orders, judged},
	} {
		paths := save(t, c.after, c.before)
		proposals, notes, err := topicfile.Read(paths[:1], paths[1:], nil)
		namesTheResource := strings.Contains(fmt.Sprint(notes), "resources that are gone: ")
		if err != nil || describe(proposals) != c.want || namesTheResource != strings.Contains(c.want, "deleted") {
			t.Errorf("%s: have %q, %q, %v; want %q", name, describe(proposals), notes, err, c.want)
		}
	}
	for _, c := range []struct{ before, after, want string }{
		{"", "", "the input lists no topic"},
		{"a: {retention.ms: 1}", orders, "want only Strimzi"},
		{planOf(), orders, "want only Strimzi"},
		{"kind: [", orders, "before the change"},
	} {
		paths := save(t, c.after, c.before)
		if _, _, err := topicfile.Read(paths[:1], paths[1:], nil); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: have %v, want %q", c.before, err, c.want)
		}
	}
}

func manyTopics(n int) (texts []string) {
	for i := range n {
		texts = append(texts, topic(fmt.Sprint("topic-", i), "{retention.ms: 1, cleanup.policy: delete, min.insync.replicas: 2}", "namespace: kafka", "labels: {strimzi.io/cluster: a}"))
	}
	return texts
}

func TestManyTopicsHaveOneNote(t *testing.T) {
	tier.Run(t)
	const topics = 40_000 // These have more YAML nodes than a file of settings may have.
	for _, text := range []string{documents(manyTopics(topics)...), listOf(manyTopics(topics)...)} {
		if proposals, notes, err := readText(text); err != nil || len(proposals) != topics || len(notes) != 1 {
			t.Errorf("have %d proposals, %.200q, %v", len(proposals), notes, err)
		}
	}
}

func BenchmarkReadStrimzi(b *testing.B) {
	for _, n := range []int{5_000, 50_000} {
		text := documents(manyTopics(n)...)
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				if _, _, err := readText(text); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
