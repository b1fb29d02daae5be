package engine

import (
	"cmp"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

func TestUnmatchedOverrides(t *testing.T) {
	shard := model.ShardOf(50, []int32{model.OffsetsPartition("biling", 50)})
	for _, c := range []struct {
		pattern, topic, owned string
		shard                 model.Shard
		want                  string
	}{
		{pattern: "billing|bill.*|filtered|hidden|expired"},
		{pattern: "(?i)EXPIRED|Billing"},
		{pattern: ""},
		{pattern: `bil.ing|bil\.ing`, want: `bil\\.ing`},
		{topic: "orders|ord.*|oders|denied", want: "oders"},
		{owned: "billing|expired|biling|future-.*", want: "biling"},
		{owned: "(?i)x|BILLING"},
		{pattern: "billing|biling|Billing|invoices-.*", want: "Billing biling invoices-.*"},
		{pattern: "biling|elsewhere|invoices-.*", shard: shard, want: "biling"},
	} {
		settings, err := alertconfig.NewSettings(alertconfig.Default(), []alertconfig.Override{
			{Group: c.pattern, Topic: cmp.Or(c.topic, "orders"), Required: new(true)},
			{Group: "retired", Topic: "gone", Required: new(false), Owner: "payments"},
			{Group: c.owned, Topic: "gone", Owner: "payments"},
		})
		if err != nil {
			t.Fatal(err)
		}
		r := Result{Settings: settings, Verdicts: []verdict.Verdict{{Group: "expired"}}, Snapshot: &model.Snapshot{
			Reached: true, Shard: c.shard, Groups: map[string]model.Group{"billing": {}},
			GroupsUnwatched: []string{"filtered"}, GroupsHidden: []string{"hidden"},
			Topics: map[string]model.Topic{"orders": {}}, TopicsHidden: []string{"denied"},
		}}
		sentences, known := r.UnmatchedOverrides()
		var names []string
		for _, sentence := range sentences {
			names = append(names, strings.Split(sentence, `"`)[1])
		}
		if !known || strings.Join(names, " ") != c.want {
			t.Errorf("%s: %q, want %s", c.pattern, sentences, c.want)
		}
		r.Snapshot.Problems = []model.Problem{{Stage: model.StageGroups}}
		if _, known := r.UnmatchedOverrides(); known {
			t.Errorf("%s: known although ListGroups failed", c.pattern)
		}
	}
}
