package fakebroker

import (
	"context"
	"errors"
	"strconv"
	"time"

	"kafka-retention-exporter/model"
)

// startRetention starts a broker's two tasks that delete segments: LogManager.cleanupLogs for
// uncompacted topics and LogCleaner for compacted ones. It does not compact.
func (c *Cluster) startRetention(ctx context.Context) {
	deletes := func(p model.Policy) bool { return !p.Compacts() }
	backoff, err := strconv.ParseInt(c.brokerConfigs[keyCleanerBackoff], 10, 64)
	if err != nil || backoff <= 0 {
		backoff = defaultBackoff.Milliseconds()
	}
	c.stopped.Go(func() { c.retentionLoop(ctx, c.options.CheckInterval, c.options.CheckTiming, deletes) })
	c.stopped.Go(func() { c.retentionLoop(ctx, model.Millis(backoff).Duration(), 0, model.Policy.Compacts) })
}

// retentionLoop runs checks at a fixed rate until ctx ends. Missed checks are skipped.
func (c *Cluster) retentionLoop(ctx context.Context, every, timing time.Duration, matches func(model.Policy) bool) {
	for {
		wait := time.NewTimer(untilNext(time.Now(), every, timing))
		select {
		case <-ctx.Done():
			wait.Stop()
			return
		case <-wait.C:
		}
		if err := c.checkRetention(ctx, matches); err != nil && ctx.Err() == nil {
			c.recordError(err)
		}
	}
}

// untilNext returns the time until the next t > now with t % every == phase.
func untilNext(now time.Time, every, timing time.Duration) time.Duration {
	into := (time.Duration(now.UnixNano()) - timing) % every
	if into < 0 {
		into += every
	}
	return every - into
}

func (c *Cluster) recordError(err error) {
	_ = c.mu.lock(context.Background())
	defer c.mu.unlock()
	if c.failed == nil {
		c.failed = err
	}
}

// checkRetention applies retention to the models whose policy matches, and deletes the same records
// from kfake.
func (c *Cluster) checkRetention(ctx context.Context, matches func(model.Policy) bool) error {
	if err := c.lock(ctx); err != nil {
		return err
	}
	defer c.mu.unlock()
	if err := c.syncAll(ctx); err != nil {
		return err
	}
	var failures []error
	for key, r := range c.logs {
		if !matches(r.log.Settings().Policy) {
			continue
		}
		from, now := r.log.Start(), model.InstantOf(time.Now())
		r.log.CheckRetention(now)
		if to := r.log.Start(); to != from {
			failures = append(failures, c.advanceStart(key, r, Change{From: from, To: to, At: now}))
		}
	}
	return errors.Join(failures...)
}
