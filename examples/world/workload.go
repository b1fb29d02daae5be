package world

import (
	"context"
	"strconv"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

// orders is the topic's only partition.
var orders = model.PartitionKey{Topic: Topic}

// workload produces records and commits the groups' offsets.
type workload struct {
	cluster   *fakebroker.Cluster
	partition model.PartitionKey
	began     time.Time
	next      time.Time // when the next batch is due
	consumers []*consumer
}

// consumer is a group and its fractional offset.
type consumer struct {
	script
	offset float64
}

func newWorkload(cluster *fakebroker.Cluster, partition model.PartitionKey, groups []script, now time.Time) *workload {
	w := &workload{cluster: cluster, partition: partition, began: now, next: now.Add(-history)}
	for _, s := range groups {
		w.consumers = append(w.consumers, &consumer{script: s})
	}
	return w
}

// prepare creates the topic, writes backdated records and commits each group's initial offset.
func (w *workload) prepare(ctx context.Context) error {
	err := w.cluster.CreateTopic(ctx, w.partition.Topic, 1, map[string]string{
		"retention.ms": millis(Retention), "segment.ms": millis(segmentTime),
	})
	if err != nil {
		return err
	}
	for w.next.Before(time.Now()) {
		if err := w.produceBatch(ctx); err != nil {
			return err
		}
	}
	log, err := w.cluster.Marks(ctx, w.partition)
	if err != nil {
		return err
	}
	for _, c := range w.consumers {
		c.offset = float64(log.End) - c.initialLag.Seconds()*perSecond
		if err := w.commit(ctx, c); err != nil {
			return err
		}
	}
	return nil
}

func millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

// produce writes a batch every batchInterval until ctx ends. A late batch keeps its scheduled
// timestamp.
func (w *workload) produce(ctx context.Context) error {
	for sleep(ctx, time.Until(w.next)) {
		if err := w.produceBatch(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (w *workload) produceBatch(ctx context.Context) error {
	records := make([]fakebroker.Record, batchSize)
	for i := range records {
		records[i] = fakebroker.Record{Timestamp: model.InstantOf(w.next), Value: make([]byte, recordSize)}
	}
	w.next = w.next.Add(batchInterval)
	_, err := w.cluster.Produce(ctx, w.partition.Topic, 0, records...)
	return err
}

// consume advances every group once a second until ctx ends.
func (w *workload) consume(ctx context.Context) error {
	const step = time.Second
	for n := time.Duration(1); sleep(ctx, time.Until(w.began.Add(n*step))); n++ {
		log, err := w.cluster.Marks(ctx, w.partition)
		if err != nil {
			return err
		}
		for _, c := range w.consumers {
			if !c.advance(time.Since(w.began), step, log) {
				continue
			}
			if err := w.commit(ctx, c); err != nil {
				return err
			}
		}
	}
	return nil
}

// advance consumes for one step and reports whether the group commits.
func (c *consumer) advance(since, step time.Duration, log model.Marks) bool {
	current := c.at(since)
	if current.speed == 0 || c.offset < float64(log.Start) && !current.resets {
		return false
	}
	offset := max(c.offset, float64(log.Start))
	limit := float64(log.End) - current.minLag.Seconds()*perSecond
	c.offset = max(offset, min(offset+current.speed*perSecond*step.Seconds(), limit))
	return true
}

func (w *workload) commit(ctx context.Context, c *consumer) error {
	return w.cluster.Commit(ctx, c.group, w.partition.Topic, 0, model.Offset(c.offset))
}

// sleep waits for d. It returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return ctx.Err() == nil
	}
}
