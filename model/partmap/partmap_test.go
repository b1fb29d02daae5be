package partmap_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/partmap"
)

func TestMapAgreesWithABuiltInMap(t *testing.T) {
	type key = model.PartitionKey
	random := rand.New(rand.NewPCG(1, 2))
	randomKey := func() key { return key{Topic: string('a' + random.Int32N(4)), Partition: random.Int32N(8) - 1} }
	var m partmap.Map[key]
	want := map[key]*key{}
	for step := range 5000 {
		earlier, earlierCopy := m.All(), slices.Clone(m.All())
		switch k := randomKey(); random.IntN(20) {
		case 0:
			m.DeleteTopic(k.Topic)
			maps.DeleteFunc(want, func(other key, _ *key) bool { return other.Topic == k.Topic })
		case 1, 2:
			m.DeleteFunc(func(v *key) bool { return v.Partition == k.Partition })
			maps.DeleteFunc(want, func(other key, _ *key) bool { return other.Partition == k.Partition })
		default:
			m.Put(k, &k)
			want[k] = &k
		}
		sorted := slices.SortedFunc(maps.Values(want), func(a, b *key) int { return a.Compare(*b) })
		if !slices.Equal(m.All(), sorted) || !slices.Equal(earlier, earlierCopy) {
			t.Fatalf("step %d: All is wrong, or an earlier result changed", step)
		}
		k := randomKey()
		if m.Get(k) != want[k] || !slices.Equal(m.Topic(k.Topic), slices.DeleteFunc(sorted, func(v *key) bool { return v.Topic != k.Topic })) {
			t.Fatalf("step %d: Get or Topic is wrong for %v", step, k)
		}
	}
}
