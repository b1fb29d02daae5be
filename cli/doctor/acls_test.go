package doctor

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/tier"
)

var requiredACLs = []acl.ACL{acl.DescribeTopics, acl.DescribeGroups, acl.DescribeCluster, acl.TopicConfigs, acl.ClusterConfigs}

func rule(t *testing.T, a acl.ACL, name string, allow bool) kfake.ACL {
	r := kfake.ACL{Name: name, Pattern: kmsg.ACLResourcePatternTypeLiteral, Allow: allow}
	must(t, r.Resource.UnmarshalText([]byte(a.Resource)))
	must(t, r.Operation.UnmarshalText([]byte(a.Operation)))
	return r
}

// securedCluster has the groups billing and exporters on the topic orders. The returned
// configuration logs in as a user with the given rules.
func securedCluster(t *testing.T, rules []kfake.ACL) Config {
	_, c := newCluster(t, kfake.EnableSASL(), kfake.EnableACLs(), kfake.Superuser("PLAIN", "admin", password),
		kfake.User("PLAIN", "monitor", password, rules...), kfake.SeedTopics(1, model.OffsetsTopic))
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Cluster.Brokers...), kgo.SASL(plain.Auth{User: "admin", Pass: password}.AsMechanism()))
	must(t, err)
	defer client.Close()
	admin := kadm.NewClient(client)
	_, err = admin.CreateTopic(t.Context(), 1, 1, map[string]*string{"retention.bytes": new("1000000")}, "orders")
	must(t, err)
	must(t, client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}, &kgo.Record{Topic: model.OffsetsTopic}).FirstErr())
	var offsets kadm.Offsets
	offsets.AddOffset("orders", 0, 1, -1)
	for _, group := range []string{"billing", "exporters"} {
		must(t, admin.CommitAllOffsets(t.Context(), group, offsets))
	}
	c.User, c.Cluster.SASL = "monitor", plain.Auth{User: "monitor", Pass: password}.AsMechanism()
	return c
}

func TestMissingACLs(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	type testCase struct {
		withheld []acl.ACL
		rules    []kfake.ACL // in addition
		change   func(*Config)
		failed   []acl.ACL
		texts    []string
	}
	without := func(a acl.ACL, change func(*Config), grant string, texts ...string) testCase {
		return testCase{withheld: []acl.ACL{a}, failed: []acl.ACL{a}, change: change,
			texts: append(texts, " --command-config admin.properties --add --allow-principal User:monitor --operation "+grant+"\n")}
	}
	sharded := func(c *Config) { c.Cluster.DivisionGroup = "exporters" }
	mirrored := func(c *Config) {
		connect := positions.MirrorMaker()
		connect.Topic, connect.Connector = "orders", "MirrorSourceConnector"
		c.Cluster.Positions = []positions.Source{{Name: "mirror", Connect: connect, MaxAge: time.Hour}}
	}
	runAll(t, map[string]testCase{
		"none": {
			change: sharded, rules: []kfake.ACL{rule(t, acl.ReadShardGroup, "exporters", true)},
			texts: []string{"none is missing", "Apache Kafka", "The exporter can make 1 full forecast,", "Ready"},
		},
		"all":             {withheld: requiredACLs, failed: requiredACLs},
		"topics":          without(acl.DescribeTopics, nil, "Describe --topic '*'", "missing for orders"),
		"groups":          without(acl.DescribeGroups, nil, "Describe --group '*'"),
		"cluster":         without(acl.DescribeCluster, nil, "Describe --cluster", "It simplifies 2, because the log size is unknown (time_only)."),
		"topic configs":   without(acl.TopicConfigs, nil, "DescribeConfigs --topic '*'", "It cannot make 2 (config_unreadable): The topic config could not be read."),
		"cluster configs": without(acl.ClusterConfigs, nil, "DescribeConfigs --cluster"),
		"shard group":     without(acl.ReadShardGroup, sharded, "Read --group exporters"),
		"offsets topic":   without(acl.ReadOffsetsTopic, func(c *Config) { c.Cluster.OffsetsTopic = true }, "Read --topic __consumer_offsets"),
		"connect topic":   without(acl.ReadConnectTopic, mirrored, "Read --topic orders"),
		"granted by name": {
			withheld: []acl.ACL{acl.DescribeTopics}, rules: []kfake.ACL{rule(t, acl.DescribeTopics, "orders", true)},
			texts: []string{"granted only for some names"},
		},
		"deny rule": {
			rules: []kfake.ACL{rule(t, acl.TopicConfigs, "orders", false)}, failed: []acl.ACL{acl.TopicConfigs},
			texts: []string{"Deny rule", "--list --resource-pattern-type match --topic orders"},
		},
	}, func(t *testing.T, c testCase) {
		for _, a := range requiredACLs {
			if !slices.Contains(c.withheld, a) {
				c.rules = append(c.rules, rule(t, a, wildcard, true))
			}
		}
		config := securedCluster(t, c.rules)
		if c.change != nil {
			c.change(&config)
		}
		report, text := examine(t, config)
		if !slices.EqualFunc(report.With(diagnosis.Failed), c.failed, func(r diagnosis.Result, a acl.ACL) bool { return r.Subject == a.Name }) {
			t.Errorf("want failures for exactly %v:\n%s", c.failed, text)
		}
		for _, want := range c.texts {
			if !strings.Contains(text, want) {
				t.Errorf("want %q in:\n%s", want, text)
			}
		}
	})
}

func TestNewTopicIsNotTakenForHidden(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	cluster, c := newCluster(t)
	respond(cluster, kmsg.DescribeLogDirs, func(r *kmsg.DescribeLogDirsResponse) {
		r.Dirs = []kmsg.DescribeLogDirsResponseDir{{Dir: "/data", Topics: []kmsg.DescribeLogDirsResponseDirTopic{
			{Topic: "new", Partitions: make([]kmsg.DescribeLogDirsResponseDirTopicPartition, 1)},
		}}}
	})
	if report, text := examine(t, c); report.Exit != 0 {
		t.Error(text)
	}
}

type namedMechanism struct {
	sasl.Mechanism
	name string
}

func (m namedMechanism) Name() string { return m.name }

func TestGrantNamesThePrincipal(t *testing.T) {
	for _, c := range []struct{ mechanism, user, subject, want string }{
		{"", "", "", ":9092 --add --allow-principal User:ANONYMOUS "},
		{"", "", "CN=a,O=Example Ltd", " 'User:CN=a,O=Example Ltd' "},
		{"PLAIN", "$team", "CN=a", " 'User:$team' "},
		{"GSSAPI", "monitor/host", "", " User:monitor "},
		{"OAUTHBEARER", "client", "", ` "User:${PRINCIPAL:?}" `},
		{"AWS_MSK_IAM", "", "", "kafka-cluster:DescribeTopic "},
	} {
		config := Config{User: c.user}
		if c.mechanism != "" {
			config.Cluster.SASL = namedMechanism{name: c.mechanism}
		}
		r := newGrantee(config, diagnosis.Endpoint{Address: "kafka:9092", ClientSubject: c.subject}).missing(acl.DescribeTopics, wildcard, nil)
		if !strings.Contains(r.Fix+r.Command, c.want) {
			t.Errorf("%+v: got %+v", c, r)
		}
	}
}
