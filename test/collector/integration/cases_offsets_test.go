package integration

import (
	"context"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// TestListOffsetsByTimestamp checks the broker behavior that timestamp lookups rely on, with one
// batch per record and with one per segment.
func TestListOffsetsByTimestamp(t *testing.T) {
	c := shared(t)
	for topic, batched := range map[string]bool{"records": false, "batches": true} {
		t.Run(topic, func(t *testing.T) {
			parallel(t, c, func(t *testing.T, c *kafkatest.Cluster) { byTime(t, c, c.Name(topic), batched) })
		})
	}
}

// none is the result when no record matches.
var none = listedOffset{-1, -1}

// byTime writes timestamps 100, 900, 200, 200 to one segment and 600, 600 to the active one. Offset
// 4 does not fit into the first even if the client sends it alone.
func byTime(t *testing.T, c *kafkatest.Cluster, topic string, batched bool) {
	ctx := c.Context(waitTimeout)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "-1", "internal.segment.bytes": "1200"}}))
	write(ctx, c, topic, batched, 150, 100, 900, 200, 200)
	write(ctx, c, topic, true, 550, 600, 600)
	cl := c.Client()
	check := func(name string, at int64, want listedOffset) {
		t.Run(name, func(t *testing.T) {
			if got, err := listOffset(ctx, cl, 1, consumer, topic, at); err != nil || got != want {
				t.Errorf("ListOffsets(%d) = %+v, %v; want %+v", at, got, err, want)
			}
		})
	}
	check("out-of-order timestamp", 500, listedOffset{1, 900})
	check("above every timestamp", 901, none)
	check("at the first timestamp", 100, listedOffset{0, 100})
	check("below every timestamp", 1, listedOffset{0, 100})
	check("max timestamp", maxTimestamp, listedOffset{1, 900})
	c.Must(c.DeleteRecords(ctx, topic, 0, 2))
	check("a match below the log start hides later segments", 500, none)
	check("a match above the log start is found", 200, listedOffset{2, 200})
	check("below the timestamp at the log start", 150, listedOffset{2, 200})
	check("max timestamp may lie below the log start", maxTimestamp, listedOffset{1, 900})
	c.Must(c.DeleteRecords(ctx, topic, 0, 4))
	for got := none; got.offset != 4; time.Sleep(sampleInterval) { // until the segment below the log start is deleted
		var err error
		got, err = listOffset(ctx, cl, 1, consumer, topic, 500)
		c.Must(err)
	}
	check("max timestamp after its segment is deleted", maxTimestamp, listedOffset{4, 600})
}

// write appends records with timestamps in Unix milliseconds.
func write(ctx context.Context, c *kafkatest.Cluster, topic string, batched bool, size int, timestamps ...int64) {
	var all []time.Time
	for _, s := range timestamps {
		all = append(all, time.UnixMilli(s))
	}
	if batched {
		_, err := c.Produce(ctx, topic, 0, size, all...)
		c.Must(err)
		return
	}
	for _, s := range all {
		_, err := c.Produce(ctx, topic, 0, size, s)
		c.Must(err)
	}
}
