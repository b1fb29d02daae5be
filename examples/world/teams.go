package world

// This file has what the report of the status page is about: two owners, a dead group and a topic that nobody reads.

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

// The dead group has left a few records of an old topic unread. They are over three days old, so the report calls it dead after an hour.
const (
	deadGroup   = "old-billing"
	oldTopic    = "orders-v1"
	unreadTopic = "clicks"
)

const overrides = `overrides:
  - {group: [billing, audit, ` + deadGroup + `], owner: finance}
  - {topic: ` + unreadTopic + `, owner: data}
  - {group: '.*', owner: data}
`

// writeOverrides returns the name of a new overrides file, which the caller must remove.
func writeOverrides() (name string, _ error) {
	file, err := os.CreateTemp("", "overrides-*.yml")
	if err != nil {
		return "", err
	}
	_, err = file.WriteString(overrides)
	return file.Name(), errors.Join(err, file.Close())
}

// addLeftovers creates both topics with some records, and the dead group.
func addLeftovers(ctx context.Context, cluster *fakebroker.Cluster) error {
	const day = 24 * time.Hour
	for _, topic := range []struct {
		name           string
		age, retention time.Duration
	}{{oldTopic, 3*day + time.Hour, 30 * day}, {unreadTopic, 0, 7 * day}} {
		record := fakebroker.Record{Timestamp: model.InstantOf(time.Now().Add(-topic.age)), Value: make([]byte, recordSize)}
		if err := cluster.CreateTopic(ctx, topic.name, 1, map[string]string{"retention.ms": millis(topic.retention)}); err != nil {
			return err
		}
		if _, err := cluster.Produce(ctx, topic.name, 0, slices.Repeat([]fakebroker.Record{record}, 100)...); err != nil {
			return err
		}
	}
	return cluster.Commit(ctx, deadGroup, oldTopic, 0, 40)
}
