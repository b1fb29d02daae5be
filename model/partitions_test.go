package model_test

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

// randomKey leaves gaps among the partition numbers, as a sidecar's snapshot has.
func randomKey(random *rand.Rand) model.PartitionKey {
	topics := []string{"", "a", "a.b", "b"}
	return model.PartitionKey{Topic: topics[random.IntN(len(topics))], Partition: random.Int32N(8)}
}

func TestPartitionsBehaveLikeAMap(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		first, second := model.PartitionKey{Topic: "a", Partition: 5}, model.PartitionKey{Topic: "b"}
		got := model.PartitionsOf(model.Partition{Key: first}, model.Partition{Key: second})
		want := map[model.PartitionKey]model.Partition{first: {Key: first}, second: {Key: second}}
		for epoch := range int32(20) {
			key := randomKey(random)
			if p, found := got.Lookup(key); found != got.Has(key) || !reflect.DeepEqual(p, want[key]) {
				t.Fatalf("seed %d: %v is %+v, want %+v", seed, key, p, want[key])
			}
			want[key] = model.Partition{Key: key, LeaderEpoch: epoch}
			got.Put(key, want[key])
		}
		if !reflect.DeepEqual(maps.Collect(got.All), want) || got.Len() != len(want) {
			t.Fatalf("seed %d: got %+v, want %+v", seed, got, want)
		}
		if keys := slices.SortedFunc(maps.Keys(want), model.PartitionKey.Compare); !slices.Equal(got.SortedKeys(), keys) {
			t.Fatalf("seed %d: the keys are %v, want %v", seed, got.SortedKeys(), keys)
		}
	}
}

func TestOffsetsBehaveLikeASortedMap(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		got, want := model.NewOffsets(0), map[model.PartitionKey]model.Read[model.Commit]{}
		for offset := range model.Offset(20) {
			key := randomKey(random)
			if _, has := want[key]; got.Has(key) != has || got.Get(key) != want[key] {
				t.Fatalf("seed %d: %v is %+v, want %+v", seed, key, got.Get(key), want[key])
			}
			want[key] = model.ReadAt(model.Commit{Offset: offset}, 1)
			got.Put(key, want[key])
		}
		if !slices.Equal(got.List(), model.OffsetsOf(want).List()) || !maps.Equal(maps.Collect(got.All), want) {
			t.Fatalf("seed %d: got %+v, want %+v", seed, got, want)
		}
		for topic, offsets := range got.Topics {
			others := got.Without(func(key model.PartitionKey) bool { return key.Topic == topic })
			if !slices.Equal(offsets, got.Topic(topic)) || len(offsets)+others.Len() != len(want) {
				t.Fatalf("seed %d: topic %q has %+v of %+v", seed, topic, offsets, got)
			}
		}
	}
}
