package fakebroker

import (
	"context"
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
)

// Change is one log start advance.
type Change struct {
	From, To model.Offset
	At       model.Instant // time of the retention check or DeleteRecords
}

// advanceStart applies a change to kfake and records it.
func (c *Cluster) advanceStart(key model.PartitionKey, r *replica, change Change) error {
	if err := c.fake.DeleteRecords(key.Topic, key.Partition, int64(change.To)); err != nil {
		return fmt.Errorf("move log start of %s/%d to %d: %w", key.Topic, key.Partition, change.To, err)
	}
	r.changes = append(r.changes, change)
	return nil
}

// Changes returns a partition's log start advances, oldest first. Recreating the topic resets them.
func (c *Cluster) Changes(key model.PartitionKey) []Change {
	_ = c.mu.lock(context.Background())
	defer c.mu.unlock()
	r := c.logs[key]
	if r == nil {
		return nil
	}
	return slices.Clone(r.changes)
}

// Passed returns the change that deleted the record at offset o; ok is false if there is none.
func (c *Cluster) Passed(key model.PartitionKey, o model.Offset) (change Change, ok bool) {
	changes := c.Changes(key)
	i := slices.IndexFunc(changes, func(one Change) bool { return one.To > o })
	if i < 0 {
		return Change{}, false
	}
	return changes[i], true
}

// Segments returns a partition's current segments, the active one last.
func (c *Cluster) Segments(ctx context.Context, key model.PartitionKey) ([]model.Segment, error) {
	log, err := c.inspect(ctx, key)
	if err != nil {
		return nil, err
	}
	return log.segments, nil
}

// Marks returns a partition's current log start offset, high watermark and log end offset.
func (c *Cluster) Marks(ctx context.Context, key model.PartitionKey) (model.Marks, error) {
	log, err := c.inspect(ctx, key)
	return log.marks, err
}

type view struct {
	segments []model.Segment
	marks    model.Marks
}

func (c *Cluster) inspect(ctx context.Context, key model.PartitionKey) (view, error) {
	if err := c.lock(ctx); err != nil {
		return view{}, err
	}
	defer c.mu.unlock()
	if err := c.syncTopic(ctx, key.Topic); err != nil {
		return view{}, err
	}
	r := c.logs[key]
	if r == nil {
		return view{}, fmt.Errorf("inspect %s/%d: %w", key.Topic, key.Partition, errNoPartition)
	}
	return view{slices.Clone(r.log.Segments()), r.log.Marks()}, nil
}
