package admin

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/protect"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/wait"
	"kafka-retention-exporter/verdict/topicconfig"
)

// storeTests run on a fake cluster and on a real one, each with an empty state topic.
var storeTests = map[string]func(t *testing.T, k *cluster, state string){
	"commits":       testCommits,
	"large":         testLargeState,
	"fencing":       testFencing,
	"dead-writer":   testDeadWriter,
	"other-writer":  testOtherWriter,
	"re-creation":   testRecreation,
	"check":         testCheckFencesNobody,
	"wrong-configs": testUnsuitedTopics,
}

func runStoreTests(t *testing.T, k *cluster) {
	for name, test := range storeTests {
		t.Run(name, func(t *testing.T) {
			k.createState(t, name)
			test(t, k, name)
		})
	}
}

func TestStore(t *testing.T) {
	for name, test := range storeTests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := newVirtualFake(t)
				k.createState(t, name)
				test(t, k, name)
			})
		})
	}
}

func testCommits(t *testing.T, k *cluster, state string) {
	ctx, reader := within(t, time.Minute), k.client(t, state)
	wantError(t, reader.Commit(ctx, one("a", "0")), "must be acquired")
	writer := k.acquired(t, state, nil)
	must(t, writer.Commit(ctx, map[string][]byte{"a": []byte("1"), "b": []byte("2")}))
	awaitLoad(t, reader, map[string]string{"a": "1", "b": "2"})
	must(t, writer.Commit(ctx, map[string][]byte{"a": nil, "b": []byte("3")}))
	must(t, writer.Commit(ctx, one("c", "4")))
	want := map[string]string{"b": "3", "c": "4"}
	k.acquired(t, state, want)

	values, err := reader.Load(ctx)
	must(t, err)
	values["b"][0] = 'x'
	delete(values, "c")
	if again, err := reader.Load(ctx); err != nil || !equal(again, want) {
		t.Errorf("after its result was modified, Load returns %q, %v", again, err)
	}
}

func testLargeState(t *testing.T, k *cluster, state string) {
	writer, want := k.acquired(t, state, nil), map[string]string{}
	for i := range 5 {
		key := strconv.Itoa(i)
		want[key] = strings.Repeat(key, fetchBytes/2)
		must(t, writer.Commit(within(t, time.Minute), one(key, want[key])))
	}
	k.acquired(t, state, want)

	// Together these exceed max.message.bytes.
	values := map[string][]byte{}
	for i := range 300 {
		key := "topic/" + strconv.Itoa(i)
		want[key] = strings.Repeat("x", 5000)
		values[key] = []byte(want[key])
	}
	writer = k.client(t, state)
	_, err := writer.Acquire(within(t, time.Minute))
	must(t, err)
	must(t, writer.Commit(within(t, time.Minute), values))
	k.acquired(t, state, want)
}

func testFencing(t *testing.T, k *cluster, state string) {
	ctx, old := within(t, time.Minute), k.acquired(t, state, nil)
	must(t, old.Commit(ctx, one("a", "old")))
	successor := k.acquired(t, state, map[string]string{"a": "old"})
	if err := old.Commit(ctx, one("a", "fenced")); !errors.Is(err, protect.ErrFenced) {
		t.Errorf("the fenced writer got %v", err)
	}
	wantError(t, old.Commit(ctx, one("a", "fenced")), "must be acquired")
	must(t, successor.Commit(ctx, one("b", "new")))

	if got, err := old.Acquire(ctx); err != nil || !equal(got, map[string]string{"a": "old", "b": "new"}) {
		t.Errorf("acquired again: %q, %v", got, err)
	}
	must(t, old.Commit(ctx, one("a", "back")))
	if err := successor.Commit(ctx, one("b", "fenced")); !errors.Is(err, protect.ErrFenced) {
		t.Errorf("the successor got %v", err)
	}
}

func testDeadWriter(t *testing.T, k *cluster, state string) {
	ctx, dead := within(t, time.Minute), k.acquired(t, state, nil)
	must(t, dead.Commit(ctx, one("a", "committed")))
	p := dead.producer
	must(t, askCoordinator(ctx, dead, p, dead.addPartitionRequest(p), addPartitionError))
	must(t, dead.produce(ctx, p, one("a", "open")))
	want := map[string]string{"a": "committed"}
	reader := k.client(t, state)
	awaitLoad(t, reader, want)

	successor := k.acquired(t, state, want)
	err := explain(dead.produce(ctx, p, one("a", "late")), acl.WriteState, state)
	if err == nil || k.fake == nil && !errors.Is(err, protect.ErrFenced) { // kfake returns INVALID_TXN_STATE
		t.Errorf("a late record got %v", err)
	}
	must(t, successor.Commit(ctx, one("b", "new")))
	awaitLoad(t, reader, map[string]string{"a": "committed", "b": "new"})
}

// An open transaction of another ID hides the commits after it, so Acquire must not return without them.
func testOtherWriter(t *testing.T, k *cluster, state string) {
	ctx, c := within(t, time.Minute), k.acquired(t, state, nil)
	other, err := kgo.NewClient(kgo.SeedBrokers(k.addresses...), kgo.Dialer(k.dial), kgo.TransactionalID("other"))
	must(t, err)
	defer other.Close()
	must(t, other.BeginTransaction())
	must(t, other.ProduceSync(ctx, &kgo.Record{Topic: state, Key: []byte("x"), Value: []byte("aborted")}).FirstErr())
	must(t, c.Commit(ctx, one("a", "1")))
	wait.Until(t, time.Minute, "Acquire to name the open transaction", func() bool {
		got, err := c.Acquire(within(t, 400*time.Millisecond))
		if err == nil {
			t.Fatalf("acquired %q", got)
		}
		return strings.Contains(err.Error(), "open transaction")
	})
	must(t, other.EndTransaction(ctx, kgo.TryAbort))
	k.acquired(t, state, map[string]string{"a": "1"})
}

// The new topic has as many records as the old one, so only its ID tells them apart.
func testRecreation(t *testing.T, k *cluster, state string) {
	ctx, old := within(t, time.Minute), k.acquired(t, state, nil)
	must(t, old.Commit(ctx, one("a", "1")))
	awaitLoad(t, old, map[string]string{"a": "1"})
	must(t, k.DeleteTopic(ctx, state))
	k.createState(t, state)
	must(t, k.acquired(t, state, nil).Commit(ctx, one("b", "2")))
	k.acquired(t, state, map[string]string{"b": "2"})
	if got, err := old.Load(ctx); err != nil || !equal(got, map[string]string{"b": "2"}) {
		t.Errorf("loaded %q, %v", got, err)
	}
	wantError(t, old.Commit(ctx, one("a", "3")), "must be acquired")
}

func testCheckFencesNobody(t *testing.T, k *cluster, state string) {
	ctx, writer := within(t, time.Minute), k.acquired(t, state, nil)
	if replicas, errs := k.client(t, state).CheckStore(ctx); replicas != 1 || len(errs) > 0 {
		t.Errorf("%d replicas, %v", replicas, errs)
	}
	if end, err := writer.listOffset(ctx, latestTimestamp); end != 0 || err != nil {
		t.Errorf("the log ends at %d, %v", end, err)
	}
	must(t, writer.Commit(ctx, one("a", "1")))
}

func testUnsuitedTopics(t *testing.T, k *cluster, _ string) {
	ctx := within(t, time.Minute)
	k.createTopic(t, kafkatest.Topic{Name: "two", Partitions: 2, Configs: map[string]string{"cleanup.policy": "compact"}})
	k.createTopic(t, kafkatest.Topic{Name: "plain"})
	k.createTopic(t, kafkatest.Topic{Name: "both", Configs: map[string]string{"cleanup.policy": "compact,delete"}})
	for topic, want := range map[string]string{
		"absent": `does not exist; create it: kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --create --topic absent --partitions 1 --replication-factor 3 --config cleanup.policy=compact`,
		"two":    "topic two has 2 partitions",
		"plain":  "topic plain has cleanup.policy=delete",
		"both":   "topic both has cleanup.policy=compact,delete",
	} {
		c := k.client(t, topic)
		_, err := c.Acquire(ctx)
		wantError(t, err, want)
		if _, errs := c.CheckStore(ctx); len(errs) != 1 || errs[0].Error() != err.Error() {
			t.Errorf("CheckStore finds %v, Acquire %v", errs, err)
		}
	}
}

func TestUnchangedLoadIsOneFetchThatDoesNotWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newVirtualFake(t, kfake.NumBrokers(1))
		k.createState(t, "state")
		c := k.acquired(t, "state", nil)
		must(t, c.Commit(t.Context(), one("a", "1")))
		awaitLoad(t, c, map[string]string{"a": "1"})
		k.Close()
		var (
			mu   sync.Mutex
			sent []string
		)
		k.observe(func(r kmsg.Request) {
			mu.Lock()
			defer mu.Unlock()
			if fetch, ok := r.(*kmsg.FetchRequest); !ok || fetch.MaxWaitMillis > 0 {
				sent = append(sent, "another request: "+kmsg.NameForKey(r.Key()))
			} else {
				sent = append(sent, "Fetch")
			}
		})
		for range 3 {
			awaitLoad(t, c, map[string]string{"a": "1"})
		}
		mu.Lock()
		defer mu.Unlock()
		if !slices.Equal(sent, []string{"Fetch", "Fetch", "Fetch"}) {
			t.Errorf("three loads sent %q", sent)
		}
	})
}

func TestLoadFollowsTheLeaderAndTheLogStart(t *testing.T) {
	k, ctx := newFake(t), within(t, time.Minute)
	k.createState(t, "state")
	writer, reader := k.acquired(t, "state", nil), k.client(t, "state")
	awaitLoad(t, reader, nil)
	must(t, writer.Commit(ctx, one("deleted", "1")))
	must(t, writer.Commit(ctx, one("kept", "2")))
	for _, step := range []func() error{
		func() error { return k.fake.DeleteRecords("state", 0, 2) },
		func() error { return k.fake.MoveTopicPartition("state", 0, (reader.state.partition.Leader+1)%3) },
	} {
		must(t, step())
		if got, err := reader.Load(ctx); err != nil || !equal(got, map[string]string{"kept": "2"}) {
			t.Errorf("loaded %q, %v", got, err)
		}
	}
}

// kgo's own producer would take a new epoch after these errors.
func TestFailedCommitTakesNoNewEpoch(t *testing.T) {
	for code, want := range map[*kerr.Error]string{
		kerr.InvalidProducerEpoch:     protect.ErrFenced.Error(),
		kerr.UnknownProducerID:        "the request failed (UNKNOWN_PRODUCER_ID)",
		kerr.TopicAuthorizationFailed: "the ACL Write on topic state is missing",
	} {
		k := newFake(t, kfake.NumBrokers(1))
		k.createState(t, "state")
		c := k.acquired(t, "state", nil)
		respond(k, kmsg.InitProducerID, func(kmsg.Request, *kmsg.InitProducerIDResponse) { t.Errorf("a new epoch after %v", code) })
		respond(k, kmsg.Produce, func(_ kmsg.Request, r *kmsg.ProduceResponse) {
			r.Topics = []kmsg.ProduceResponseTopic{{Topic: "state", Partitions: []kmsg.ProduceResponseTopicPartition{{ErrorCode: code.Code}}}}
		})
		wantError(t, c.Commit(t.Context(), one("a", "1")), want)
		wantError(t, c.Commit(t.Context(), one("a", "1")), "must be acquired")
	}
}

func TestErrorsHaveNoAddress(t *testing.T) {
	k := newFake(t, kfake.NumBrokers(1))
	k.fake.Close()
	c, ctx := k.client(t, "state"), within(t, time.Minute)
	_, loadErr := c.Load(ctx)
	_, dirsErr := c.LogDirs(ctx, []string{"orders"})
	alterErr := c.Alter(ctx, change("orders", topicconfig.RetentionMs, override(1)))["orders"]
	for _, err := range []error{loadErr, dirsErr, alterErr, c.Describe(ctx, []string{"orders"})["orders"].Err} {
		if err == nil || err.Error() != "the request failed (refused)" {
			t.Errorf("got %v", err)
		}
	}
}

func TestAcquireExplainsTooFewBrokersForTransactions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newVirtualFake(t, kfake.NumBrokers(1), kfake.BrokerConfigs(map[string]string{"transaction.state.log.replication.factor": "3"}))
		k.createState(t, "state")
		respond(k, kmsg.FindCoordinator, func(_ kmsg.Request, r *kmsg.FindCoordinatorResponse) {
			r.ErrorCode = kerr.CoordinatorNotAvailable.Code
		})
		_, err := k.client(t, "state").Acquire(within(t, 10*time.Second))
		wantError(t, err, "transaction.state.log.replication.factor is 3 and the cluster has 1 broker")
	})
}
