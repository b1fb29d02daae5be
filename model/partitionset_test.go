package model_test

import (
	"maps"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

func TestAPartitionSetHasWhatWasAddedInAnyOrder(t *testing.T) {
	set := model.PartitionSet{"orders": {4}}
	set.Add("orders", 7, 0, 4)
	set.Add("refunds")
	if want := (model.PartitionSet{"orders": {0, 4, 7}}); !maps.EqualFunc(set, want, slices.Equal) {
		t.Errorf("the set is %v, want %v", set, want)
	}
	if !set.Has(model.PartitionKey{Topic: "orders", Partition: 7}) || set.Has(model.PartitionKey{Topic: "orders", Partition: 1}) {
		t.Errorf("%v must have partition 7, and not 1", set)
	}
}

func TestOffsetsKeepTheRareFieldsOfACommit(t *testing.T) {
	key := model.PartitionKey{Topic: "orders"}
	for _, commit := range []model.Read[model.Commit]{
		{},
		model.ReadAt(model.Commit{Offset: 5, LeaderEpoch: -1}, 1000),
		model.ReadAt(model.Commit{Offset: 5, LeaderEpoch: 2, Unfinished: model.Known[model.Offset](0)}, 1000),
		model.ReadAt(model.Commit{Offset: 5, At: model.Known[model.Instant](900), Expires: model.Known[model.Instant](2000)}, 1000),
	} {
		offsets := model.NewOffsets(1)
		offsets.Put(key, commit)
		if got := offsets.Get(key); got != commit {
			t.Errorf("got %+v, want %+v", got, commit)
		}
	}
}
