package collector

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestSampleOffsetsAllocationsDoNotGrowWithTheCluster(t *testing.T) {
	allocations := func(partitions int32) float64 {
		config := Default()
		config.Brokers = []string{"kafka:9092"} // never dialed: no broker is known yet
		c, err := New(config)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		for i := range partitions {
			key := model.PartitionKey{Topic: "orders", Partition: i}
			c.topology.parts.Put(key, &partition{Key: key})
		}
		pairs := []model.PairKey{{Group: "billing", Topic: "orders"}}
		return testing.AllocsPerRun(100, func() { c.SampleOffsets(t.Context(), func() model.Instant { return 0 }, pairs) })
	}
	// A map allocates one table per 1,024 slots, so one sized for the cluster adds over 50 allocations.
	if small, large := allocations(1), allocations(50_000); large > small+10 {
		t.Errorf("%v allocations with 50,000 partitions, %v with one", large, small)
	}
}
