package doctor

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/internal/namematch"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/admin"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/fakebroker"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/verdict/topicconfig"
)

// protectSetup is a cluster with the topics orders and state, and the group billing.
type protectSetup struct {
	*fakebroker.Cluster
	Config
	t *testing.T
}

func newProtectSetup(t *testing.T, options fakebroker.Options) *protectSetup {
	cluster, err := fakebroker.Start(t.Context(), options)
	must(t, err)
	t.Cleanup(func() { cluster.Close() })
	s := &protectSetup{cluster, configFor(cluster.Addresses()...), t}
	s.Policy, err = policy.Decode([]byte("state_topic: state\nrules: [{topic: 'orders.*', group: 'billing.*', max_retention_ms: 21d, max_duration: 1d}]"))
	must(t, err)
	s.create("state", "cleanup.policy", "compact")
	s.create("orders", "retention.ms", "600000")
	_, err = cluster.Produce(t.Context(), "orders", 0, fakebroker.Record{Timestamp: model.InstantOf(time.Now())})
	must(t, err)
	must(t, cluster.Commit(t.Context(), "billing", "orders", 0, 1))
	return s
}

func (s *protectSetup) create(topic, key, value string) {
	must(s.t, s.CreateTopic(s.t.Context(), topic, 1, map[string]string{key: value}))
}

func (s *protectSetup) store(key, value string) {
	connector, err := collector.NewConnector(s.Config.Cluster)
	must(s.t, err)
	client := admin.New(connector, "state")
	defer client.Close()
	_, err = client.Acquire(s.t.Context())
	must(s.t, err)
	must(s.t, client.Commit(s.t.Context(), map[string][]byte{key: []byte(value)}))
}

func (s *protectSetup) refuseAlter(code *kerr.Error) {
	respond(s.Kfake(), kmsg.IncrementalAlterConfigs, func(r *kmsg.IncrementalAlterConfigsResponse) {
		for _, topic := range []string{"orders", "orders2"} {
			r.Resources = append(r.Resources, kmsg.IncrementalAlterConfigsResponseResource{ResourceName: topic, ErrorCode: code.Code, ErrorMessage: new("at most a week")})
		}
	})
}

// denyReadOnNamedGroup makes the rule name billing literally, and the broker allow only Describe on that group.
func (s *protectSetup) denyReadOnNamedGroup() {
	s.Policy.Rules[0].Groups = []string{"billing"}
	respond(s.Kfake(), kmsg.DescribeGroups, func(r *kmsg.DescribeGroupsResponse) {
		r.Groups = []kmsg.DescribeGroupsResponseGroup{{Group: "billing", State: "Empty", AuthorizedOperations: 1 << kmsg.ACLOperationDescribe}}
	})
}

func (s *protectSetup) refuseWrite(code *kerr.Error) {
	respond(s.Kfake(), kmsg.AddPartitionsToTxn, func(r *kmsg.AddPartitionsToTxnResponse) {
		r.Topics = []kmsg.AddPartitionsToTxnResponseTopic{{Topic: "state", Partitions: []kmsg.AddPartitionsToTxnResponseTopicPartition{{ErrorCode: code.Code}}}}
	})
}

// forbidWrites fails the test at any request that writes or fences.
func (s *protectSetup) forbidWrites() {
	s.Kfake().Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.Kfake().KeepControl()
		alter, isAlter := r.(*kmsg.IncrementalAlterConfigsRequest)
		if isAlter && !alter.ValidateOnly || slices.Contains([]kmsg.Key{kmsg.InitProducerID, kmsg.Produce, kmsg.EndTxn, kmsg.CreateTopics}, kmsg.Key(r.Key())) {
			s.t.Errorf("doctor sent %s", kmsg.NameForKey(r.Key()))
		}
		return nil, nil, false
	})
}

func TestPolicy(t *testing.T) {
	tier.Run(t)
	type testCase struct {
		prepare func(*protectSetup)
		faults  string // the status and cause of each
		text    string
	}
	runAll(t, map[string]testCase{
		"ready": {func(*protectSetup) {}, "", "orders: the brokers would accept a raise to the caps"},
		"no state topic": {
			func(s *protectSetup) { s.Policy.StateTopic = "absent" },
			"failed state_topic", "--create --topic absent --partitions 1 --replication-factor 1 --config cleanup.policy=compact",
		},
		"not compacted": {
			func(s *protectSetup) { s.Policy.StateTopic = "plain"; s.create("plain", "cleanup.policy", "delete") },
			"failed state_topic", "kafka-configs.sh --bootstrap-server 127.0.0.1:",
		},
		"newer record": {func(s *protectSetup) { s.store("topic/orders", `{"version":2}`) }, "failed invalid_record", "needs a newer release"},
		"abandoned extension": {func(s *protectSetup) {
			original, raised := topicconfig.Setting{Value: 400_000, Source: model.SourceTopic}, topicconfig.Setting{Value: 600_000, Source: model.SourceTopic}
			record, err := json.Marshal(protect.Record{
				Version: 1, TopicID: s.Kfake().TopicInfo("orders").TopicID, End: model.InstantOf(time.Now().Add(time.Hour)),
				Limits: []protect.Limit{{Key: topicconfig.RetentionMs, Original: original, Previous: original, Next: raised, Written: []int64{raised.Value}}},
			})
			must(s.t, err)
			s.store("topic/orders", string(record))
		}, "failed no_controller", "extended: orders until"},
		"broker policy": {func(s *protectSetup) { s.refuseAlter(kerr.PolicyViolation) }, "failed change_refused", "POLICY_VIOLATION: at most a week"},
		"no AlterConfigs": {
			func(s *protectSetup) {
				s.create("orders2", "retention.ms", "600000")
				s.refuseAlter(kerr.TopicAuthorizationFailed)
			},
			"failed missing_acl", "--operation AlterConfigs --topic orders --topic orders2\n",
		},
		"no Write": {func(s *protectSetup) { s.refuseWrite(kerr.TopicAuthorizationFailed) }, "failed missing_acl", "--operation Write --topic state\n"},
		"no transactional ID": {
			func(s *protectSetup) { s.refuseWrite(kerr.TransactionalIDAuthorizationFailed) },
			"failed missing_acl", "--operation Write --transactional-id state\n",
		},
		"compacted": {func(s *protectSetup) { s.create("orders2", "cleanup.policy", "compact") }, "warning not_raised, warning offsets_expire", "orders2: It is not raised, because it is compacted"},
		"no cap":    {func(s *protectSetup) { s.create("orders2", "retention.bytes", "5000000") }, "warning not_raised, warning offsets_expire", "Its retention.bytes is not raised"},
		"no cap for the only limit": {
			func(s *protectSetup) {
				s.create("orders2", "retention.ms", "600000")
				s.Policy.Rules[0].Caps = topicconfig.Limits{Size: 1 << 30}
			},
			"warning not_raised", "its rule has no max_retention_ms",
		},
		"above its cap": {func(s *protectSetup) { s.create("orders2", "retention.ms", "9000000000") }, "warning not_raised, warning offsets_expire", "already at its caps or above: retention.ms is 104d 4h"},
		"Kafka's defaults": {
			func(s *protectSetup) { s.create("orders2", "segment.ms", "3600000") },
			"warning offsets_expire", "offsets.retention.minutes is 7d, and the records of a stopped group are kept for up to 8d",
		},
		"restore_offsets": {
			func(s *protectSetup) {
				s.create("orders2", "segment.ms", "3600000")
				s.Policy.Rules[0].RestoreOffsets = model.Known(true)
			},
			"", "orders2: not fully tested: the restore",
		},
		"named group": {
			func(s *protectSetup) {
				s.create("orders2", "segment.ms", "3600000")
				s.Policy.Rules[0].Groups = []string{"billing"}
			},
			"", "no ACL for restore_offsets is missing",
		},
		"named group beside a pattern": {
			func(s *protectSetup) {
				s.create("orders2", "segment.ms", "3600000")
				s.Policy.Rules[0].Groups = []string{"billing2"}
			},
			"warning offsets_expire", "skips them, unless the rule names its group literally",
		},
		"named group without Read": {
			func(s *protectSetup) { s.denyReadOnNamedGroup() },
			"warning missing_acl", "--operation Read --group billing\n",
		},
		"restore_offsets without Read": {
			func(s *protectSetup) {
				s.denyReadOnNamedGroup()
				s.Policy.Rules[0].RestoreOffsets = model.Known(true)
			},
			"failed missing_acl", "--operation Read --group billing\n",
		},
		"full disk":     {func(s *protectSetup) { s.Policy.MinFree = 1 - 1e-12 }, "warning not_raised", "has 99% of free space, and min_free is 100%"},
		"unlimited":     {func(s *protectSetup) { s.create("orders2", "retention.ms", "-1") }, "", "orders2: no retention limit"},
		"no such topic": {func(s *protectSetup) { s.Policy.Rules[0].Topic = namematch.MustCompile("order") }, "warning no_match", "rule 1: matches no watched topic"},
		"no such group": {func(s *protectSetup) { s.Policy.Rules[0].Group = namematch.MustCompile("bill") }, "warning no_match", "rule 1: matches no watched group"},
		"topic filter":  {func(s *protectSetup) { s.Config.Cluster.TopicExclude = regexp.MustCompile("orders") }, "warning filtered", "orders, which the topic filters exclude"},
		"group filter":  {func(s *protectSetup) { s.Config.Cluster.GroupInclude = regexp.MustCompile("other") }, "warning filtered", "billing, which the group filters exclude"},
		"shard":         {func(s *protectSetup) { s.Config.Cluster.DivisionGroup = "exporters" }, "failed sharded", "without --cluster.group"},
	}, func(t *testing.T, c testCase) {
		s := newProtectSetup(t, fakebroker.Options{})
		c.prepare(s)
		s.forbidWrites()
		report, text := examine(t, s.Config)
		if got := protectFaults(report); got != c.faults {
			t.Errorf("got %q, want %q in:\n%s", got, c.faults, text)
		}
		for _, want := range []string{c.text, "a commit, which would fence"} {
			if !strings.Contains(text, want) {
				t.Errorf("no %q in:\n%s", want, text)
			}
		}
	})
}

func TestStateTopicWithOneReplica(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	s := newProtectSetup(t, fakebroker.Options{Brokers: 3})
	ops, err := kafkatest.NewOps(s.Addresses())
	must(t, err)
	defer ops.Close()
	s.Policy.StateTopic = "single"
	must(t, ops.CreateTopic(t.Context(), kafkatest.Topic{Name: "single", Configs: map[string]string{"cleanup.policy": "compact"}}))
	if report, text := examine(t, s.Config); !strings.Contains(protectFaults(report), "warning state_topic") || !strings.Contains(text, "replication factor is 1") {
		t.Errorf("no warning in:\n%s", text)
	}
}

func TestTooFewBrokersForTransactions(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	for replicas, want := range map[string]string{"1": "", "3": "failed state_topic"} {
		s := newProtectSetup(t, fakebroker.Options{Configs: map[string]string{"transaction.state.log.replication.factor": replicas}})
		s.forbidWrites()
		if report, text := examine(t, s.Config); protectFaults(report) != want || strings.Contains(text, "is 3 and the cluster has 1 broker") != (want != "") {
			t.Errorf("with %s replicas, want %q in:\n%s", replicas, want, text)
		}
	}
}

func protectFaults(report Report) string {
	var faults []string
	for _, r := range report.Results {
		if r.Step == diagnosis.Protect && r.Cause != "" {
			faults = append(faults, fmt.Sprint(r.Status, " ", r.Cause))
		}
	}
	return strings.Join(faults, ", ")
}
