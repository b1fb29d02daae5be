// Package world is the simulated cluster behind the examples: in-process brokers (test/helpers/fakebroker)
// that apply Kafka's retention rules on a short time scale, one topic, five consumer groups and an
// exporter.
//
// The exporter is the real one and knows only the brokers' addresses. The groups repeat their
// behaviour until the run ends.
package world

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

// World is a cluster with its groups and an exporter.
type World struct {
	cluster  *fakebroker.Cluster
	exporter *exporterServer
	workload *workload
	// further has the parts that run beside the workload.
	further       []func(context.Context) error
	overridesFile string
}

// Begin starts the cluster and writes its initial records. The caller must call Run next, which
// serves the exporter on listener and releases everything.
func Begin(ctx context.Context, listener net.Listener, logger *slog.Logger) (*World, error) {
	return begin(ctx, listener, logger, setup{brokers: 3, groups: scripts()})
}

// setup is what differs between worlds.
type setup struct {
	brokers int
	groups  []script
	rules   *policy.Policy // nil without protect
	// overridesFile is empty, or the name of a temporary file that the World removes.
	overridesFile string
}

func begin(ctx context.Context, listener net.Listener, logger *slog.Logger, s setup) (*World, error) {
	cluster, err := fakebroker.Start(ctx, fakebroker.Options{Brokers: s.brokers, CheckInterval: CheckInterval})
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	exporter, err := newExporter(cluster.Addresses(), listener, logger, s)
	if err != nil {
		return nil, errors.Join(err, listener.Close(), cluster.Close())
	}
	w := &World{cluster: cluster, exporter: exporter, overridesFile: s.overridesFile, workload: newWorkload(cluster, orders, s.groups, time.Now())}
	if err := w.workload.prepare(ctx); err != nil {
		return nil, errors.Join(err, listener.Close(), w.close())
	}
	return w, nil
}

// URL returns the exporter's address for a local browser.
func (w *World) URL() string { return w.exporter.url() }

// Passed returns when the log start offset moved past o. ok is false if it has not.
func (w *World) Passed(o model.Offset) (at model.Instant, ok bool) {
	change, ok := w.cluster.Passed(orders, o)
	return change.At, ok
}

// Run runs the workload, the exporter and parts concurrently, until ctx ends or one of them fails.
func (w *World) Run(ctx context.Context, parts ...func(context.Context) error) error {
	err := runAll(ctx, append(slices.Concat(parts, w.further), w.exporter.run, w.workload.produce, w.workload.consume)...)
	return errors.Join(err, w.close())
}

func (w *World) close() error {
	w.exporter.close()
	if w.overridesFile == "" {
		return w.cluster.Close()
	}
	return errors.Join(w.cluster.Close(), os.Remove(w.overridesFile))
}

// runAll runs the parts concurrently. The first error cancels the others and is returned. The end
// of parent is not an error.
func runAll(parent context.Context, parts ...func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(parent)
	defer cancel(nil)
	var all sync.WaitGroup
	for _, part := range parts {
		all.Go(func() {
			if err := part(ctx); err != nil && ctx.Err() == nil {
				cancel(err)
			}
		})
	}
	all.Wait()
	if parent.Err() != nil {
		return nil
	}
	return context.Cause(ctx)
}
