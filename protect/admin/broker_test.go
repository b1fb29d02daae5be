package admin

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/recovery"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/kinds"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
	"kafka-retention-exporter/verdict/topicconfig"
)

func TestOnRealBrokers(t *testing.T) {
	tier.Full(t)
	brokers := kafkatest.Start(t, kafkatest.Options{Brokers: 3, PerBroker: map[int]map[string]string{
		2: {"log.retention.hours": "2", "log.retention.bytes": "5000000"},
		3: {"log.retention.minutes": "3"},
	}})
	k := &cluster{Ops: brokers.Ops, addresses: brokers.Addresses()}
	runStoreTests(t, k)
	k.createTopic(t, kafkatest.Topic{Name: "orders", Replicas: 3})
	t.Run("defaults", func(t *testing.T) { testDefaults(t, k) })
	t.Run("paused broker", func(t *testing.T) {
		c, ctx := k.client(t, "state"), within(t, time.Minute)
		if dirs, err := c.LogDirs(ctx, orders); err != nil || len(dirs) != 3 || len(dirs[0].Sizes) != 1 || dirs[0].Usable <= 0 {
			t.Errorf("%+v, %v", dirs, err)
		}
		must(t, brokers.Broker(2).Pause())
		defer brokers.Broker(2).Resume()
		start := time.Now()
		if d := c.Describe(ctx, orders)["orders"]; d.Err != nil || len(d.Replicas) != 2 {
			t.Errorf("%+v", d)
		}
		if dirs, err := c.LogDirs(ctx, orders); err == nil || len(dirs) != 2 {
			t.Errorf("%+v, %v", dirs, err)
		}
		t.Logf("both calls took %v", time.Since(start))
	})
}

func testDefaults(t *testing.T, k *cluster) {
	c, ctx := k.client(t, "state"), within(t, time.Minute)
	type replicas = map[model.BrokerID]map[topicconfig.Key]protect.Config
	var got replicas
	defer func() { t.Logf("last read: %+v", got) }()
	await := func(what string, ages, sizes [3]int64, overridden bool) {
		t.Helper()
		wait.Until(t, time.Minute, what, func() bool {
			got = c.Describe(ctx, orders)["orders"].Replicas
			for i := range 3 {
				for key, inherited := range map[topicconfig.Key]int64{topicconfig.RetentionMs: ages[i], topicconfig.RetentionBytes: sizes[i]} {
					config := got[model.BrokerID(i+1)][key]
					if config.Default != inherited || overridden && config.Setting != override(9e9) || !overridden && (!config.Inherited() || config.Value != inherited) {
						return false
					}
				}
			}
			return true
		})
	}
	both := func(to topicconfig.Setting) map[string]map[topicconfig.Key]topicconfig.Setting {
		return map[string]map[topicconfig.Key]topicconfig.Setting{"orders": {topicconfig.RetentionMs: to, topicconfig.RetentionBytes: to}}
	}
	setDefault := func(op kadm.IncrementalOp) {
		altered, err := k.Admin().AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Op: op, Name: "log.retention.ms", Value: new("12345678")}})
		must(t, err)
		must(t, altered[0].Err)
	}
	ages, sizes := [3]int64{604_800_000, 7_200_000, 180_000}, [3]int64{-1, 5_000_000, -1}
	await("the static defaults", ages, sizes, false)
	original := got
	must(t, c.Alter(ctx, both(override(9e9)))["orders"])
	await("the same defaults under an override", ages, sizes, true)
	must(t, c.Alter(ctx, both(original[1][topicconfig.RetentionMs].Setting))["orders"])
	await("inheritance", ages, sizes, false)
	if !reflect.DeepEqual(got, original) {
		t.Errorf("the sources were %+v", original)
	}
	must(t, c.Alter(ctx, both(override(9e9)))["orders"])
	setDefault(kadm.SetConfig)
	await("a dynamic default", [3]int64{12_345_678, 12_345_678, 12_345_678}, sizes, true)
}

func TestRecoveryOnARealBroker(t *testing.T) {
	tier.Full(t)
	broker := kafkatest.Start(t, kafkatest.Options{})
	k := &cluster{Ops: broker.Ops, addresses: broker.Addresses()}
	k.createTopic(t, kafkatest.Topic{Name: "orders", Partitions: 3})
	r, ctx := k.recovery(t), within(t, 3*time.Minute)
	_, err := k.Produce(ctx, "orders", 0, 10, time.Now())
	must(t, err)

	t.Run("members", func(t *testing.T) {
		awaitMembers := func(group string, want recovery.Members) {
			wait.NoError(t, time.Minute, func() error {
				got, err := r.Members(ctx, group)
				if err == nil && !reflect.DeepEqual(got, want) {
					return fmt.Errorf("%s has %+v, want %+v", group, got, want)
				}
				return err
			})
		}
		for group, protocol := range map[string][]kgo.Opt{"classic": nil, "consumer": {kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer())}} {
			join := func(options ...kgo.Opt) {
				broker.For(t).Client(slices.Concat(protocol, options, []kgo.Opt{kgo.ConsumerGroup(group), kgo.ConsumeTopics("orders")})...)
			}
			awaitMembers(group, recovery.Members{})
			join(kgo.ClientID("second"))
			awaitMembers(group, recovery.Members{Exist: true, Names: []string{"second on 127.0.0.1"}})
			join(kgo.ClientID("first"), kgo.InstanceID("pod-0"))
			awaitMembers(group, recovery.Members{Exist: true, Names: []string{"first on 127.0.0.1", "second on 127.0.0.1"}, SomeAreStatic: true})
		}
		kinds.Streams(ctx, broker.For(t), kinds.Stand{Group: "streams", Topic: "orders", Records: 1})
		awaitMembers("streams", recovery.Members{Exist: true, Names: []string{"kgo on 127.0.0.1"}})
	})

	t.Run("pending offsets", func(t *testing.T) {
		keys := []model.PartitionKey{firstOfOrders, {Topic: "orders", Partition: 1}, {Topic: "orders", Partition: 2}}
		wantPending := func(asked []model.PartitionKey, want ...model.PartitionKey) {
			t.Helper()
			if got, err := r.Pending(ctx, "billing", asked); err != nil || !slices.Equal(got, want) {
				t.Errorf("of %v, %v are pending, %v; want %v", asked, got, err, want)
			}
		}
		wantPending(keys)
		must(t, k.Commit(ctx, "billing", "orders", 0, 1))
		must(t, k.Commit(ctx, "billing", "orders", 1, 1))
		// Partition 2 has no committed offset.
		transactions := []*kafkatest.Transaction{broker.CommitInTransaction("billing", "orders", 0, 5), broker.CommitInTransaction("billing", "orders", 2, 5)}
		wantPending(keys, keys[0], keys[2])
		wantPending(keys[1:2])
		wantPending(nil)
		if commits, err := r.Commits(ctx, "billing"); err != nil || len(commits) != 2 || commits[firstOfOrders].Offset != 1 {
			t.Errorf("%v, %v beside open transactions", commits, err)
		}
		for _, transaction := range transactions {
			transaction.End(kgo.TryAbort)
		}
		wantPending(keys)
	})
}
