package admin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

var firstOfOrders = model.PartitionKey{Topic: "orders"}

func (k *cluster) recovery(t *testing.T) Recovery {
	r := NewRecovery(k.client(t, "").connector)
	t.Cleanup(r.Close)
	return r
}

// expiredPlans answers as an exporter would whose group has no offset on any partition of some topics.
type expiredPlans struct {
	clusterID string
	topics    []string
	// committed is set once the broker has got a commit.
	committed func() bool
}

func (p expiredPlans) Latest(context.Context) (recovery.Answer, error) {
	now := model.InstantOf(time.Now())
	a := recovery.Answer{ClusterID: p.clusterID, PollStarted: now, Now: now, Interval: time.Second}
	a.Plan = verdict.GroupPlan{Group: "billing"}
	if p.committed() {
		return a, nil
	}
	const week = 7 * 24 * 3_600_000
	for i, topic := range p.topics {
		from, to := topicconfig.Limits{Age: week}, topicconfig.Limits{Age: 2*week + model.Millis(i)}
		a.Plan.Raises = append(a.Plan.Raises, plan.PlannedRaise{Raise: plan.NewRaise(topic, from, to, false)})
		for partition := range int32(2) {
			key := model.PartitionKey{Topic: topic, Partition: partition}
			a.Plan.Offsets = append(a.Plan.Offsets, plan.PlannedOffset{PartitionKey: key, Reason: plan.OffsetExpired})
		}
	}
	return a, nil
}

// countRecoveryRequests carries out a plan for a number of topics, and counts the requests by name.
func countRecoveryRequests(t *testing.T, topicCount int) (requests map[string]int) {
	synctest.Test(t, func(t *testing.T) {
		var topics []string
		for i := range topicCount {
			topics = append(topics, fmt.Sprint("topic-", i))
		}
		k := newVirtualFake(t, kfake.NumBrokers(1), kfake.SeedTopics(2, topics...))
		id, err := k.recovery(t).ClusterID(t.Context())
		must(t, err)
		var mu sync.Mutex
		counts := map[string]int{}
		snapshot := func() map[string]int {
			mu.Lock()
			defer mu.Unlock()
			return maps.Clone(counts)
		}
		k.observe(func(r kmsg.Request) {
			mu.Lock()
			defer mu.Unlock()
			counts[kmsg.NameForKey(r.Key())]++
		})
		plans := expiredPlans{id, topics, func() bool { return snapshot()["OffsetCommit"] > 0 }}
		executor := recovery.Executor{Kafka: k.recovery(t), Plans: plans, Clock: execute.SystemClock{}}
		result := executor.Run(t.Context(), recovery.Options{Group: "billing", IgnoreDisk: true})
		if result.Exit() != execute.ExitDone || len(result.Raises) != topicCount || len(result.Offsets) != 2*topicCount {
			t.Errorf("exit %d with %d raises and %d offsets: %v %v", result.Exit(), len(result.Raises), len(result.Offsets), result.Errors, result.Remaining)
		}
		requests = snapshot()
	})
	return requests
}

func TestRecoveryNeedsNoMoreRequestsFor200TopicsThanForTwo(t *testing.T) {
	few, many := countRecoveryRequests(t, 2), countRecoveryRequests(t, 200)
	t.Log(many)
	if !maps.Equal(few, many) || many["IncrementalAlterConfigs"] != 1 || many["OffsetCommit"] != 1 {
		t.Errorf("%v for two topics, and %v for 200", few, many)
	}
}

func TestRecoveryCommitsWithoutALeaderEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newVirtualFake(t, kfake.SeedTopics(1, "orders"))
		k.observe(func(r kmsg.Request) {
			if commit, ok := r.(*kmsg.OffsetCommitRequest); ok && commit.Topics[0].Partitions[0].LeaderEpoch != -1 {
				t.Errorf("%+v", commit.Topics)
			}
		})
		r, want := k.recovery(t), map[model.PartitionKey]protect.Commit{firstOfOrders: {Offset: 5, Metadata: "progress"}}
		errs := r.Commit(t.Context(), "billing", want)
		if got, err := r.Commits(t.Context(), "billing"); len(errs) > 0 || err != nil || !maps.Equal(got, want) {
			t.Errorf("%v, %v, %v", got, errs, err)
		}
	})
}

func TestRecoverySeesMembersOfEitherProtocol(t *testing.T) {
	for name, protocol := range map[string][]kgo.Opt{"classic": nil, "consumer": {kgo.ServerSideBalancer()}} {
		t.Run(name, func(t *testing.T) {
			k := newFake(t, kfake.SeedTopics(1, "orders"))
			r, ctx := k.recovery(t), t.Context()
			if has, err := r.Members(ctx, "billing"); has.Exist || err != nil {
				t.Fatalf("%+v, %v for a group that does not exist", has, err)
			}
			assigned := make(chan struct{})
			onAssigned := sync.OnceFunc(func() { close(assigned) })
			consumer, err := kgo.NewClient(append(protocol, kgo.SeedBrokers(k.addresses...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
				kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { onAssigned() }))...)
			must(t, err)
			<-assigned
			if has, err := r.Members(ctx, "billing"); !has.Exist || err != nil {
				t.Errorf("%+v, %v with a member", has, err)
			}
			if err := r.Commit(ctx, "billing", map[model.PartitionKey]protect.Commit{firstOfOrders: {}})[firstOfOrders]; !errors.Is(err, execute.ErrHasMembers) {
				t.Errorf("the commit gave %v", err)
			}
			consumer.Close()
			if has, err := r.Members(ctx, "billing"); has.Exist || err != nil {
				t.Errorf("%+v, %v after the member has left", has, err)
			}
		})
	}
}

func TestRecoveryNamesAMissingACL(t *testing.T) {
	for code, want := range map[*kerr.Error]string{
		kerr.GroupAuthorizationFailed: "the ACL Read on group billing is missing",
		kerr.TopicAuthorizationFailed: "the ACL Read on topic orders is missing",
	} {
		k := newFake(t, kfake.SeedTopics(1, "orders"))
		respond(k, kmsg.OffsetCommit, func(_ kmsg.Request, r *kmsg.OffsetCommitResponse) {
			r.Topics = []kmsg.OffsetCommitResponseTopic{{Topic: "orders", Partitions: []kmsg.OffsetCommitResponseTopicPartition{{ErrorCode: code.Code}}}}
		})
		errs := k.recovery(t).Commit(t.Context(), "billing", map[model.PartitionKey]protect.Commit{firstOfOrders: {}})
		wantError(t, errs[firstOfOrders], want)
	}
}

func TestRecoverySaysHowToLogIn(t *testing.T) {
	k := newFake(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "admin", "secret"))
	_, err := k.recovery(t).ClusterID(t.Context())
	wantError(t, err, "Give the login with --command-config")
}

func TestRecoveryReportsATopicThatIsGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newVirtualFake(t, kfake.SeedTopics(1, "orders"))
		r, absent := k.recovery(t), model.PartitionKey{Topic: "absent"}
		logs := r.Logs(t.Context(), []model.PartitionKey{firstOfOrders, absent})
		limits := r.Limits(t.Context(), []string{"orders", "absent"})
		must(t, errors.Join(logs[firstOfOrders].Err, limits["orders"].Err, limits["orders"].Unanswered))
		if !errors.Is(logs[absent].Err, protect.ErrNoTopic) || !errors.Is(limits["absent"].Err, protect.ErrNoTopic) {
			t.Errorf("%v and %v", logs[absent].Err, limits["absent"].Err)
		}
	})
}

func TestLimitsOfLeadersAndFollowers(t *testing.T) {
	withAge := func(age string) *reply[*kmsg.DescribeConfigsResponse] {
		configs := []kmsg.DescribeConfigsResponseResourceConfig{{Name: "retention.ms", Value: &age}, {Name: "retention.bytes", Value: new("-1")}}
		return &reply[*kmsg.DescribeConfigsResponse]{response: &kmsg.DescribeConfigsResponse{
			Resources: []kmsg.DescribeConfigsResponseResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "orders", Configs: configs}},
		}}
	}
	offline := errors.New("offline")
	replies := map[int32]*reply[*kmsg.DescribeConfigsResponse]{1: withAge("20"), 2: withAge("30"), 3: withAge("10"), 4: withAge("40"), 5: {err: offline}}
	partitions := []kmsg.MetadataResponseTopicPartition{{Leader: 1, Replicas: []int32{1, 3, 5}}, {Leader: 2, Replicas: []int32{2, 4}}}
	want := recovery.TopicLimits{OnLeaders: topicconfig.Limits{Age: 20, Size: -1}, Highest: topicconfig.Limits{Age: 40, Size: -1}, Partitions: 2}
	if got := combineLimits("orders", partitions, replies); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	partitions[0].Leader = 5
	if got := combineLimits("orders", partitions, replies); !errors.Is(got.Unanswered, offline) || got.Err != nil {
		t.Errorf("%+v with a leader that is offline", got)
	}
}
