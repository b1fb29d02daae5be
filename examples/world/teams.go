package world

// This file has what the report of the status page is about: two owners, a dead group and a topic that nobody reads.

import (
	"context"
	"errors"
	"os"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

// The dead group has left a few records of an old topic unread. The report lists it after 15 minutes.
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
	records := make([]fakebroker.Record, 100)
	for i := range records {
		records[i] = fakebroker.Record{Timestamp: model.InstantOf(time.Now()), Value: make([]byte, recordSize)}
	}
	for _, topic := range []string{oldTopic, unreadTopic} {
		if err := cluster.CreateTopic(ctx, topic, 1, map[string]string{"retention.ms": millis(7 * 24 * time.Hour)}); err != nil {
			return err
		}
		if _, err := cluster.Produce(ctx, topic, 0, records...); err != nil {
			return err
		}
	}
	return cluster.Commit(ctx, deadGroup, oldTopic, 0, 40)
}
