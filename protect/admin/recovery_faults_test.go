package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
)

func TestLargeCommitIsSentInSeveralRequests(t *testing.T) {
	for name, c := range map[string]struct {
		partitions             int32
		group, topic, metadata string
	}{
		"long names":    {8000, strings.Repeat("g", 200), strings.Repeat("t", 249), ""},
		"long metadata": {360, "billing", "orders", strings.Repeat("m", 4000)},
	} {
		t.Run(name, func(t *testing.T) {
			k := newFake(t, kfake.NumBrokers(1), kfake.SeedTopics(c.partitions, c.topic))
			k.observe(func(r kmsg.Request) {
				if commit, ok := r.(*kmsg.OffsetCommitRequest); ok {
					if size := len(commit.Topics[0].Partitions) * len(c.group+c.topic+c.metadata); size > maxCommitBytes {
						t.Errorf("the names and the metadata of one request's records have %d bytes", size)
					}
				}
			})
			want := map[model.PartitionKey]protect.Commit{}
			for p := range c.partitions {
				want[model.PartitionKey{Topic: c.topic, Partition: p}] = protect.Commit{Offset: model.Offset(p), Metadata: c.metadata}
			}
			r := k.recovery(t)
			errs := r.Commit(t.Context(), c.group, want)
			if got, err := r.Commits(t.Context(), c.group); len(errs) > 0 || err != nil || !maps.Equal(got, want) {
				t.Errorf("%d of %d offsets, %d errors, %v", len(got), len(want), len(errs), err)
			}
		})
	}
}

func TestFailedCommitRequestIsNotRepeatedAndFailsOnlyItsOffsets(t *testing.T) {
	const partitions = 200
	k := newFake(t, kfake.SeedTopics(partitions, "orders"))
	k.fake.ControlKey(kmsg.OffsetCommit.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		return nil, errors.New("closes the connection"), true
	})
	large := protect.Commit{Offset: 5, Metadata: strings.Repeat("m", 4000)}
	commits := map[model.PartitionKey]protect.Commit{}
	for p := range int32(partitions) {
		commits[model.PartitionKey{Topic: "orders", Partition: p}] = large
	}
	r := k.recovery(t)
	errs := r.Commit(t.Context(), "billing", commits)
	stored, err := r.Commits(t.Context(), "billing")
	must(t, err)
	if errs[firstOfOrders] == nil || len(stored) == 0 {
		t.Fatalf("%d errors and %d offsets, want an error for the first request and the offsets of the second", len(errs), len(stored))
	}
	for key := range commits {
		if _, isStored := stored[key]; isStored == (errs[key] != nil) {
			t.Errorf("%v has the error %v, and is stored: %t", key, errs[key], isStored)
		}
	}
}

// freeze lets a broker accept the connections of new clients, and read nothing from them until thawed is closed. A nil
// channel keeps it frozen. kfake's SleepControl can deadlock when its cluster closes, so this holds up the connections.
func (k *cluster) freeze(t *testing.T, broker int32, thawed <-chan struct{}) {
	dial, frozen := k.dial, k.addresses[broker]
	k.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		toBroker, err := dial(ctx, network, address)
		if err != nil || address != frozen {
			return toBroker, err
		}
		client, fromClient := net.Pipe()
		forward := func(to, from net.Conn) {
			select {
			case <-thawed:
				_, _ = io.Copy(to, from) // It ends when either side closes.
			case <-t.Context().Done():
			}
			to.Close()
		}
		go forward(toBroker, fromClient)
		go forward(fromClient, toBroker)
		return client, nil
	}
}

// groupOn returns the name of a group that has a broker as its coordinator.
func (k *cluster) groupOn(broker int32) string {
	for i := 0; ; i++ {
		if group := fmt.Sprint("billing-", i); k.fake.CoordinatorFor(group) == broker {
			return group
		}
	}
}

// useEveryRequest makes each call of a Recovery that concerns the first partition of orders, and joins their errors.
func useEveryRequest(ctx context.Context, r Recovery, group string) error {
	keys := []model.PartitionKey{firstOfOrders}
	commitErr := r.Commit(ctx, group, map[model.PartitionKey]protect.Commit{firstOfOrders: {}})[firstOfOrders]
	_, membersErr := r.Members(ctx, group)
	_, commitsErr := r.Commits(ctx, group)
	_, pendingErr := r.Pending(ctx, group, keys)
	limits := r.Limits(ctx, orders)["orders"]
	return errors.Join(commitErr, membersErr, commitsErr, pendingErr, r.Logs(ctx, keys)[firstOfOrders].Err, limits.Err, limits.Unanswered)
}

func TestRecoveryAvoidsABrokerThatItDoesNotNeed(t *testing.T) {
	const broken, working = 0, 1
	for name, breakBroker := range map[string]func(*testing.T, *cluster){
		"frozen": func(t *testing.T, k *cluster) { k.freeze(t, broken, nil) },
		"down": func(_ *testing.T, k *cluster) {
			dial, down := k.dial, k.addresses[broken]
			k.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
				if address == down {
					return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
				}
				return dial(ctx, network, address)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := newVirtualFake(t, kfake.SeedTopics(1, "orders"))
				must(t, k.fake.MoveTopicPartition("orders", 0, working))
				breakBroker(t, k)
				for range 2 * len(k.addresses) { // A client takes each broker in turn.
					k.addresses = slices.Concat(k.addresses[1:], k.addresses[:1])
					must(t, useEveryRequest(t.Context(), k.recovery(t), k.groupOn(working)))
				}
			})
		})
	}
}

func TestRecoveryUsesAPausedLeaderAsSoonAsItIsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const paused = 0
		k := newVirtualFake(t, kfake.SeedTopics(1, "orders"))
		must(t, k.fake.MoveTopicPartition("orders", 0, paused))
		thawed := make(chan struct{})
		k.freeze(t, paused, thawed)
		r := k.recovery(t)
		limits := r.Limits(t.Context(), orders)["orders"]
		wantError(t, errors.Join(limits.Err, limits.Unanswered), "broker 0: no response in time")
		close(thawed)
		must(t, useEveryRequest(t.Context(), r, k.groupOn(paused)))
	})
}

func TestRecoveryReadsFromTheSuccessorOfAFrozenLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const frozen, successor = 0, 1
		k := newVirtualFake(t, kfake.SeedTopics(1, "orders"))
		must(t, k.fake.MoveTopicPartition("orders", 0, frozen))
		k.freeze(t, frozen, nil)
		time.AfterFunc(9*time.Second, func() { must(t, k.fake.MoveTopicPartition("orders", 0, successor)) })
		must(t, k.recovery(t).Logs(t.Context(), []model.PartitionKey{firstOfOrders})[firstOfOrders].Err)
	})
}

func TestPendingIsAnErrorIfAPartitionCannotBeRead(t *testing.T) {
	k := newFake(t, kfake.SeedTopics(1, "orders"))
	respond(k, kmsg.OffsetFetch, func(_ kmsg.Request, r *kmsg.OffsetFetchResponse) {
		denied := kmsg.OffsetFetchResponseTopicPartition{ErrorCode: kerr.TopicAuthorizationFailed.Code}
		r.Topics = []kmsg.OffsetFetchResponseTopic{{Topic: "orders", Partitions: []kmsg.OffsetFetchResponseTopicPartition{denied}}}
	})
	_, err := k.recovery(t).Pending(t.Context(), "billing", []model.PartitionKey{firstOfOrders})
	wantError(t, err, "the ACL Describe on topic orders is missing")
}
