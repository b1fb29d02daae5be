package admin

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict/topicconfig"
)

var orders = []string{"orders"}

func TestAlterSetsAndDeletesOnlyItsKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, ctx := newVirtualFake(t, kfake.SeedTopics(1, "orders"), kfake.AllowAutoTopicCreation()), within(t, time.Minute)
		must(t, k.AlterTopic(ctx, "orders", map[string]string{"retention.bytes": "7", "cleanup.policy": "delete"}))
		c := k.client(t, "state")
		age := func() topicconfig.Setting {
			return c.Describe(ctx, orders)["orders"].Replicas[0][topicconfig.RetentionMs].Setting
		}
		inherited := age()
		must(t, c.Validate(ctx, change("orders", topicconfig.RetentionMs, override(5)))["orders"])
		errs := c.Alter(ctx, map[string]map[topicconfig.Key]topicconfig.Setting{"orders": {topicconfig.RetentionMs: override(5), "segment.ms": override(5)}})
		wantError(t, errs["orders"], "protect does not write segment.ms")
		if got := age(); got != inherited || !got.Inherited() {
			t.Errorf("%+v after a validation and a refused change", got)
		}
		for _, want := range []topicconfig.Setting{override(5), inherited} {
			must(t, c.Alter(ctx, change("orders", topicconfig.RetentionMs, want))["orders"])
			if got := age(); got != want {
				t.Errorf("%+v, want %+v", got, want)
			}
		}
		if configs := k.fake.TopicInfo("orders").Configs; len(configs) != 2 || *configs["retention.bytes"] != "7" {
			t.Errorf("the overrides are %v", configs)
		}
		for _, err := range []error{c.Describe(ctx, []string{"absent"})["absent"].Err, c.Alter(ctx, change("absent", topicconfig.RetentionMs, override(5)))["absent"]} {
			if !errors.Is(err, protect.ErrNoTopic) || k.fake.TopicInfo("absent") != nil {
				t.Errorf("got %v, or the topic was created", err)
			}
		}
	})
}

func TestDescribeSeesARecreationAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, ctx := newVirtualFake(t, kfake.SeedTopics(1, "orders")), within(t, time.Minute)
		c := k.client(t, "state")
		before := c.Describe(ctx, orders)["orders"]
		must(t, k.fake.DeleteTopic("orders"))
		must(t, k.fake.CreateTopic("orders", 1, nil))
		if after := c.Describe(ctx, orders)["orders"]; after.ID == before.ID || after.ID != k.fake.TopicInfo("orders").TopicID {
			t.Errorf("the ID was %v and is %v", before.ID, after.ID)
		}
	})
}

func TestInheritedValue(t *testing.T) {
	type synonyms = []kmsg.DescribeConfigsResponseResourceConfigConfigSynonym
	for name, c := range map[string]struct {
		synonyms synonyms
		broker   map[string]string
		want     int64
	}{
		"built in":  {want: 604_800_000},
		"hours":     {broker: map[string]string{"log.retention.hours": "2"}, want: 7_200_000},
		"minutes":   {broker: map[string]string{"log.retention.hours": "2", "log.retention.minutes": "3"}, want: 180_000},
		"unlimited": {broker: map[string]string{"log.retention.hours": "-1"}, want: -1},
		"synonyms": {
			synonyms{{Name: "retention.ms", Value: new("1")}, {Name: "log.retention.ms", Value: new("20")}, {Name: "log.retention.ms", Value: new("30")}},
			map[string]string{"log.retention.hours": "2"}, 20,
		},
	} {
		broker := configs{}
		for key, value := range c.broker {
			broker[key] = kmsg.DescribeConfigsResponseResourceConfig{Name: key, Value: &value}
		}
		if got, err := inheritedValue(kmsg.DescribeConfigsResponseResourceConfig{Name: "retention.ms", ConfigSynonyms: c.synonyms}, broker); got != c.want || err != nil {
			t.Errorf("%s: %d, %v; want %d", name, got, err, c.want)
		}
	}
}

func TestRefusedAlterNamesTheCause(t *testing.T) {
	for code, want := range map[*kerr.Error]string{
		kerr.TopicAuthorizationFailed: "the ACL AlterConfigs on topic orders is missing",
		kerr.PolicyViolation:          "the broker refuses it with POLICY_VIOLATION: At most a week",
	} {
		k := newFake(t, kfake.NumBrokers(1))
		refuseAlter(k, code, "At most\na week.")
		if err := k.client(t, "state").Alter(t.Context(), change("orders", topicconfig.RetentionMs, override(5)))["orders"]; err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// A request per topic would not fit in the time that a change may take.
func TestAllChangesShareARequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, ctx := newVirtualFake(t, kfake.SeedTopics(1, "a", "b", "c", "d")), within(t, time.Minute)
		var requests atomic.Int32
		k.observe(func(r kmsg.Request) {
			if r.Key() == kmsg.IncrementalAlterConfigs.Int16() {
				requests.Add(1)
			}
		})
		want := map[string]int64{"a": 5, "absent": 5, "b": 6, "c": 5, "d": 6}
		changes := map[string]map[topicconfig.Key]topicconfig.Setting{}
		for topic, value := range want {
			changes[topic] = map[topicconfig.Key]topicconfig.Setting{topicconfig.RetentionMs: override(value)}
		}
		c := k.client(t, "state")
		if errs := c.Alter(ctx, changes); len(errs) != 1 || !errors.Is(errs["absent"], protect.ErrNoTopic) || requests.Load() != 1 {
			t.Errorf("%d requests, want 1; %v", requests.Load(), errs)
		}
		for topic, d := range c.Describe(ctx, []string{"a", "b", "c", "d"}) {
			if got := d.Replicas[0][topicconfig.RetentionMs].Setting; got != override(want[topic]) {
				t.Errorf("%s has %+v, want %d", topic, got, want[topic])
			}
		}
	})
}

func TestAlterIsNotSentAgainOrLate(t *testing.T) {
	k := newFake(t, kfake.SeedTopics(1, "a", "b"))
	c := k.client(t, "state")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var requests atomic.Int32
	k.fake.ControlKey(kmsg.IncrementalAlterConfigs.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		k.fake.KeepControl()
		if requests.Add(1) > 1 {
			cancel()
		}
		return nil, errors.New("closes the connection"), true
	})
	wantError(t, c.Alter(ctx, change("a", topicconfig.RetentionMs, override(5)))["a"], "the request failed")
	changes := change("a", topicconfig.RetentionMs, override(5))
	changes["b"] = change("b", topicconfig.RetentionMs, override(6))["b"]
	if errs := c.Alter(ctx, changes); len(errs) != 2 || requests.Load() != 2 {
		t.Errorf("%d requests, want one per call; %v", requests.Load(), errs)
	}
}

// The calls would not return without their own limit, because the frozen broker never responds.
func TestFrozenBrokerIsLeftOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const frozen = 0
		k := newVirtualFake(t, kfake.SeedTopics(1, "orders"))
		k.freeze(t, frozen, nil)
		c, ctx := k.client(t, "state"), within(t, 30*time.Second)
		d := c.Describe(ctx, orders)["orders"]
		if d.Err != nil || len(d.Replicas) != 2 || d.Replicas[frozen] != nil {
			t.Errorf("%+v", d)
		}
		for range 4 { // kgo would take each broker in turn
			must(t, c.Alter(ctx, change("orders", topicconfig.RetentionMs, override(5)))["orders"])
		}
		_, err := c.LogDirs(ctx, orders)
		wantError(t, err, "broker 0: no response in time")
		must(t, ctx.Err())
	})
}

func TestLogDirs(t *testing.T) {
	k := newFake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "orders", "other"))
	respond(k, kmsg.DescribeLogDirs, func(request kmsg.Request, r *kmsg.DescribeLogDirsResponse) {
		if topics := request.(*kmsg.DescribeLogDirsRequest).Topics; len(topics) != 1 || topics[0].Topic != "orders" {
			t.Errorf("asked for %+v", topics)
		}
		sizes := []kmsg.DescribeLogDirsResponseDirTopic{{Topic: "orders", Partitions: []kmsg.DescribeLogDirsResponseDirTopicPartition{{Size: 5}}}}
		r.Dirs = []kmsg.DescribeLogDirsResponseDir{
			{Dir: "/unknown", TotalBytes: -1, UsableBytes: -1},
			{Dir: "/full", TotalBytes: 100, Topics: sizes},
			{Dir: "/offline", ErrorCode: kerr.KafkaStorageError.Code},
		}
	})
	got, err := k.client(t, "state").LogDirs(t.Context(), orders)
	wantError(t, err, "broker 0 does not report its free space")
	want := []protect.LogDir{{Host: "127.0.0.1", Path: "/full", Total: 100, Sizes: map[model.PartitionKey]model.Bytes{{Topic: "orders"}: 5}}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestOffsetsOfOneTopicAreCommittedAndFetched(t *testing.T) {
	k := newFake(t, kfake.SeedTopics(2, "orders", "clicks"))
	c, ctx := k.client(t, "state"), t.Context()
	if got, err := c.FetchOffsets(ctx, "billing", "orders"); len(got) > 0 || err != nil {
		t.Errorf("%v, %v for a group that does not exist", got, err)
	}
	want := map[int32]protect.Commit{1: {Offset: 5, Metadata: "progress"}}
	must(t, c.CommitOffsets(ctx, "billing", "orders", want))
	must(t, c.CommitOffsets(ctx, "billing", "clicks", map[int32]protect.Commit{0: {Offset: 7}}))
	if got, err := c.FetchOffsets(ctx, "billing", "orders"); !maps.Equal(got, want) || err != nil {
		t.Errorf("%v, %v; want %v", got, err, want)
	}
	respond(k, kmsg.OffsetCommit, func(_ kmsg.Request, r *kmsg.OffsetCommitResponse) {
		denied := kmsg.OffsetCommitResponseTopicPartition{Partition: 1, ErrorCode: kerr.GroupAuthorizationFailed.Code}
		r.Topics = []kmsg.OffsetCommitResponseTopic{{Topic: "orders", Partitions: []kmsg.OffsetCommitResponseTopicPartition{denied}}}
	})
	wantError(t, c.CommitOffsets(ctx, "billing", "orders", want), "the ACL Read on group billing is missing")
}
