package model

import (
	"fmt"
	"testing"
)

// The hashes are those of Java's String.hashCode.
func TestOffsetsPartition(t *testing.T) {
	for _, c := range []struct {
		group string
		of    int32
		want  int32
	}{
		{"", 50, 0},
		{"a", 50, 97 % 50},
		{"ab", 50, 3105 % 50},
		{"polygenelubricants", 50, 0},           // Integer.MIN_VALUE
		{"kafka-test-ready-0", 1, 0},            // whatever the hash
		{"Zahlungsströme", 50, 1830450061 % 50}, // one unit beyond ASCII
		{"orders", 50, 1008770331 % 50},         // negative in Java
		{"\U0001F600", 50, 1772899 % 50},        // a surrogate pair: 31*0xD83D + 0xDE00
	} {
		if got := OffsetsPartition(c.group, c.of); got != c.want {
			t.Errorf("%q maps to partition %d of %d, want %d", c.group, got, c.of, c.want)
		}
	}
}

func TestEveryNameHasExactlyOneShard(t *testing.T) {
	parts := []Shard{ShardOf(10, []int32{0, 1, 2}), ShardOf(10, []int32{3, 4, 5, 6}), ShardOf(10, []int32{7, 8, 9})}
	for i := range 1000 {
		name, owners := fmt.Sprintf("group-%d", i), 0
		for _, p := range parts {
			if p.Owns(name) {
				owners++
			}
		}
		if owners != 1 {
			t.Fatalf("%s has %d owners", name, owners)
		}
	}
}

func TestShardEdgeCases(t *testing.T) {
	for _, c := range []struct {
		name        string
		shard       Shard
		whole, owns bool
	}{
		{"zero value", Shard{}, true, true},
		{"every partition", ShardOf(2, []int32{0, 1}), true, true},
		{"none", ShardOf(2, nil), false, false},
		{"unknown partition count", ShardOf(0, []int32{0}), false, false},
		{"partitions out of range", ShardOf(1, []int32{1, 2}), false, false},
	} {
		if c.shard.Whole() != c.whole || c.shard.Owns("a") != c.owns {
			t.Errorf("%s: whole %v, owns %v; want %v, %v", c.name, c.shard.Whole(), c.shard.Owns("a"), c.whole, c.owns)
		}
	}
	if !ShardOf(3, []int32{0, 1}).Equal(ShardOf(3, []int32{1, 0})) || ShardOf(3, []int32{0}).Equal(ShardOf(3, []int32{1})) || ShardOf(3, nil).Equal(ShardOf(4, nil)) {
		t.Error("Equal must compare the partition count and the owned partitions")
	}
}
