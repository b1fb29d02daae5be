package history

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

func (r *rig) pollWithRetention(retention model.Millis) {
	settings := map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(model.Settings{Policy: model.PolicyDelete, RetentionMs: retention}, r.Now)}
	r.Snapshot.Topics = map[string]model.Topic{"orders": {Settings: settings}}
	r.poll(alerting("billing", critical))
}

func TestEachChangeOfALoweredRetentionHasAnEntry(t *testing.T) {
	r := newRig()
	r.Lowered = map[string][]plan.Lowering{"orders": {{Key: topicconfig.RetentionMs, From: 30_000, At: r.Now}}}
	for _, retention := range []model.Millis{7000, 7000, 3000, 9000} {
		r.pollWithRetention(retention)
		r.restart()
	}
	r.Lowered = nil
	r.pollWithRetention(30_000)
	r.pollWithRetention(60_000)
	r.wantKinds(t, "billing", "lowered paged lowered raised lowering_undone")
	var values []int64
	for _, e := range r.last.Of("billing").Entries {
		for _, change := range e.Limits {
			values = append(values, change.From, change.To)
		}
	}
	if want := []int64{30_000, 7000, 7000, 3000, 3000, 9000, 9000, 30_000}; !slices.Equal(values, want) {
		t.Errorf("the entries have the values %v, want %v", values, want)
	}
}

func TestARaiseByProtectUndoesNoLowering(t *testing.T) {
	r := newRig()
	r.Lowered = map[string][]plan.Lowering{"orders": {{Key: topicconfig.RetentionMs, From: 30_000, At: r.Now}}}
	r.pollWithRetention(7000)
	r.Lowered = nil
	r.Raises = map[string]Raise{"orders": {At: r.Now, Limits: []LimitChange{{topicconfig.RetentionMs, 7000, 40_000}}, ByProtect: true}}
	r.pollWithRetention(40_000)
	r.Raises = nil
	r.pollWithRetention(40_000)
	r.pollWithRetention(7000)
	r.wantKinds(t, "billing", "lowered paged raised restored")
}
