package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// attemptTimeout bounds each attempt, so that an unresponsive broker cannot use up the whole wait.
const attemptTimeout = 2 * time.Second

// await calls try until it is done, returns a permanentError, or ctx ends. The error includes what
// was awaited and the last attempt's error.
func await(ctx context.Context, what string, try func(context.Context) (done bool, err error)) error {
	for {
		once, cancel := context.WithTimeout(ctx, attemptTimeout)
		done, err := try(once)
		cancel()
		if done {
			return nil
		}
		if fatal := new(permanentError); errors.As(err, &fatal) {
			return fmt.Errorf("wait for %s: %w", what, fatal.reason)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: %w", what, errors.Join(ctx.Err(), err))
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// permanentError stops await from retrying.
type permanentError struct{ reason error }

func (e *permanentError) Error() string { return e.reason.Error() }

// AwaitReady waits until every running broker itself lists every running broker.
func (c *Cluster) AwaitReady(ctx context.Context) error {
	return c.each(func(b *Broker) error { return c.awaitBroker(ctx, b) })
}

// awaitBroker waits until b lists all running brokers. It sends raw Metadata requests to bypass the
// client's cache. If b exits, the error includes its console log.
func (c *Cluster) awaitBroker(ctx context.Context, b *Broker) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(b.Address()))
	if err != nil {
		return fmt.Errorf("wait for broker %d: %w", b.id, err)
	}
	defer cl.Close()
	return await(ctx, "broker "+strconv.Itoa(b.id), func(ctx context.Context) (bool, error) {
		if err := b.exited(); err != nil {
			return false, &permanentError{err}
		}
		req := kmsg.NewPtrMetadataRequest()
		req.Topics = []kmsg.MetadataRequestTopic{} // brokers only
		resp, err := cl.SeedBrokers()[0].Request(ctx, req)
		if err != nil {
			return false, err
		}
		var known []int
		for _, m := range resp.(*kmsg.MetadataResponse).Brokers {
			known = append(known, int(m.NodeID))
		}
		for _, other := range c.brokers {
			if other.Running() && !slices.Contains(known, other.id) {
				return false, fmt.Errorf("it knows brokers %v only", known)
			}
		}
		return true, nil
	})
}
