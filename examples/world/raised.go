package world

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"time"

	"kafka-retention-exporter/model"
)

// A second topic has an incident that ends well. An operator raises its retention after raiseAfter, and its group then catches up.
const (
	raisedTopic = "payments"
	raiseAfter  = 8 * time.Second
)

// BeginWithRaise is like [Begin], with a second topic whose retention can be rolled back after about half a minute.
// It also has two owners, a dead group and a topic that nobody reads.
func BeginWithRaise(ctx context.Context, listener net.Listener, logger *slog.Logger) (*World, error) {
	overridesFile, err := writeOverrides()
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	w, err := begin(ctx, listener, logger, setup{brokers: 3, groups: scripts(), overridesFile: overridesFile})
	if err != nil {
		return nil, errors.Join(err, os.Remove(overridesFile))
	}
	ledger := script{group: "ledger", initialLag: 35 * time.Second, phases: []phase{
		{duration: raiseAfter + 4*time.Second, speed: 0},
		{duration: 1000 * time.Hour, speed: fast},
	}}
	payments := newWorkload(w.cluster, model.PartitionKey{Topic: raisedTopic}, []script{ledger}, time.Now())
	if err := errors.Join(payments.prepare(ctx), addLeftovers(ctx, w.cluster)); err != nil {
		return nil, errors.Join(err, listener.Close(), w.close())
	}
	raise := func(ctx context.Context) error {
		if !sleep(ctx, raiseAfter) {
			return nil
		}
		return w.cluster.SetConfig(ctx, raisedTopic, "retention.ms", millis(10*Retention))
	}
	w.further = []func(context.Context) error{payments.produce, payments.consume, raise}
	return w, nil
}
