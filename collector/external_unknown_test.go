package collector_test

import (
	"os"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

func TestExternalOffsetsOnUnknownPartitions(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic("filtered", nil, 0)
	file := newCheckpoint(t)
	write := func(entries string) {
		text := `{"at": "1970-01-01T00:00:50Z", "positions": [{"topic": "orders", "partition": 0, "offset": 0}` + entries + `]}`
		if err := os.WriteFile(file.path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	config := file.addTo(f.config(), "job")
	config.TopicInclude, config.TopicExclude = pattern("^orders"), pattern("^retired$")
	c, now := newCollector(t, config), clock()
	expect := func(want ...model.PartitionKey) {
		t.Helper()
		for range 3 {
			if g := pollOK(t, c, now).Groups["job"]; !slices.Equal(g.UnknownPartitions, want) || g.Offsets.Len() == 0 {
				t.Fatalf("unknown partitions %v, want %v; offsets %v", g.UnknownPartitions, want, g.Offsets)
			}
		}
	}

	write(`, {"topic": "filtered", "partition": 0, "offset": 0}, {"topic": "retired", "partition": 0, "offset": 0}`)
	expect()

	f.topic("orders-new", nil, 0) // not in the collector's metadata yet
	write(`, {"topic": "orders-new", "partition": 0, "offset": 0}`)
	expect()

	write(`, {"topic": "ordres", "partition": 0, "offset": 0}, {"topic": "orders", "partition": 1, "offset": 0}`)
	pollOK(t, c, now) // schedules the metadata request that confirms them
	expect(key("orders", 1), key("ordres", 0))

	write("")
	expect()
}
