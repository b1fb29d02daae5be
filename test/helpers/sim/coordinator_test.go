package sim

import (
	"testing"

	"kafka-retention-exporter/model"
)

// stoppedAtEpoch returns a latest consumer that has read two partitions, and stops at time 0. Offsets are kept for an hour.
func stoppedAtEpoch() (*Cluster, *Consumer) {
	c := New(Scale{Retention: Day, Tick: 10 * Second, Check: 5 * Minute, Segment: Day, Rate: 1})
	c.OffsetsRetention = Hour
	consumer := c.AddConsumer("billing", c.AddTopic("orders", 2, Overrides{}))
	consumer.Latest = true
	c.Until(0)
	c.Stop(consumer)
	return c, consumer
}

// missedAtStart starts a consumer now on all partitions, and returns how many records it has missed after its first fetch.
func missedAtStart(c *Cluster, consumer *Consumer) model.Offset {
	consumer.Unnoticed = nil
	c.Read(consumer, 1000)
	consumer.consume(c.Now, c.Tick)
	return consumer.Missed
}

func TestAStartSkipsOnlyWhereNoToolHasCommitted(t *testing.T) {
	recreate := func(c *Cluster) { c.Create(c.Topic("orders"), Overrides{}) }
	addPartition := func(c *Cluster) { c.AddPartition(c.Topic("orders")) }
	for name, test := range map[string]struct {
		change    func(*Cluster)
		committed []int // A tool commits offset 0 on these partitions.
		missed    model.Offset
	}{
		"a new topic":                        {recreate, nil, 1200},
		"a new topic with one commit":        {recreate, []int{1}, 600},
		"a new topic with all commits":       {recreate, []int{0, 1}, 0},
		"an added partition":                 {addPartition, nil, 600},
		"an added partition with its commit": {addPartition, []int{2}, 0},
	} {
		c, consumer := stoppedAtEpoch()
		test.change(c)
		c.Until(10 * Minute)
		for _, partition := range test.committed {
			c.SetOffset(consumer, partition, 0)
		}
		missed := missedAtStart(c, consumer)
		if unread, _ := consumer.Unread(); missed != test.missed || unread != 0 {
			t.Errorf("%s: it misses %d records and leaves %d, want %d and 0", name, missed, unread, test.missed)
		}
	}
}

func TestAToolCommitsForADeletedGroup(t *testing.T) {
	c, consumer := stoppedAtEpoch()
	c.Delete(consumer)
	to := consumer.Topic.Partitions[1].Log.End() - 5
	c.SetOffset(consumer, 1, to)
	if got := c.FetchOffsets("billing", "orders"); len(got) != 1 || got[1].Offset != to {
		t.Errorf("the offsets are %v, want only %d on partition 1", got, to)
	}
}

func TestACommitPostponesAnExpiryUnlessTheGroupIsClassic(t *testing.T) {
	for _, byCommit := range []bool{false, true} {
		c, consumer := stoppedAtEpoch()
		consumer.ByCommit = byCommit
		c.Until(50 * Minute)
		c.SetOffset(consumer, 0, consumer.Offsets[0])
		c.Until(Hour)
		if consumer.HasOffset(0) != byCommit || consumer.HasOffset(1) {
			t.Errorf("with KIP-848 %v, the offsets after an hour are %v", byCommit, c.FetchOffsets("billing", "orders"))
		}
	}
}

func TestOffsetsCommittedAfterAnExpiryExpireOneByOne(t *testing.T) {
	c, consumer := stoppedAtEpoch()
	for partition, at := range []model.Millis{2 * Hour, 2*Hour + 30*Minute} {
		c.Until(at)
		c.SetOffset(consumer, partition, consumer.Offsets[partition])
	}
	for left, at := range []model.Millis{3*Hour - Minute, 3 * Hour, 3*Hour + 30*Minute} {
		c.Until(at)
		if got := c.FetchOffsets("billing", "orders"); len(got) != 2-left {
			t.Errorf("after %v, the offsets are %v, want %d", at.Duration(), got, 2-left)
		}
	}
}
