package collector

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
)

// brokerClient sends one poll's requests to one broker. They share a time budget; see waits. Once one has timed out or the
// connection fails, further requests fail at once. It is not safe for concurrent use.
type brokerClient struct {
	id             model.BrokerID
	client         *kgo.Broker
	monitor        *kafkaconn.Monitor
	versions       platform.Versions
	waits          waits
	budget         time.Duration // It is negative if the broker has needed the long wait.
	isolated       bool          // send raw requests over the second connection
	failed         error         // why the broker is skipped
	isolatedFailed bool          // one of its isolated copies failed

	lastResponse model.Read[struct{}]
}

func (b *brokerClient) responded() bool { return b.lastResponse != model.Read[struct{}]{} }

func (b *brokerClient) lastAnswer() time.Time { return b.monitor.AnswersOf(b.id).Last }

// send sends one raw request; see sendAll for at. The caller checks the error codes in the response.
func send[R kmsg.Response](ctx context.Context, b *brokerClient, now func() model.Instant, request kmsg.Request) (response R, at model.Instant, err error) {
	responses, at, err := sendAll[R](ctx, b, now, []kmsg.Request{request})
	if err != nil {
		return response, at, err
	}
	return responses[0], at, nil
}

// maxInFlight limits the pipelined requests of sendAll.
const maxInFlight = 16

// sendAll pipelines one or more raw requests of one API. It returns the responses in request order, or the
// first error. It also returns when the first of the answered requests was sent, so each response is at least that new.
func sendAll[R kmsg.Response](ctx context.Context, b *brokerClient, now func() model.Instant, requests []kmsg.Request) ([]R, model.Instant, error) {
	responses := make([]R, len(requests))
	sentAt := make([]model.Instant, len(requests))
	err := b.call(ctx, now, kmsg.Key(requests[0].Key()), func(ctx context.Context) error {
		group, ctx := errgroup.WithContext(ctx)
		group.SetLimit(maxInFlight)
		for i, request := range requests {
			group.Go(func() error {
				response, at, err := b.roundTrip(ctx, now, request)
				if err != nil {
					return err
				}
				sentAt[i] = at
				var ok bool
				if responses[i], ok = response.(R); !ok {
					return fmt.Errorf("unexpected response type %T", response)
				}
				return nil
			})
		}
		return group.Wait()
	})
	if err != nil {
		return nil, 0, err
	}
	return responses, slices.Min(sentAt), nil
}

// call runs exchange within the broker's budget and records the outcome. exchange must return an error only
// if there was no usable response.
func (b *brokerClient) call(ctx context.Context, now func() model.Instant, api kmsg.Key, exchange func(context.Context) error) error {
	if b.failed != nil {
		return b.failed
	}
	started := time.Now()
	ctx, cancel := b.waits.limit(ctx, b.budget, b.lastAnswer)
	defer cancel()
	err := causeOr(ctx, exchange(ctx))
	b.budget -= time.Since(started)
	switch {
	case err == nil:
		b.lastResponse = model.ReadAt(struct{}{}, now())
		return nil
	case errors.Is(err, context.DeadlineExceeded) && b.monitor.IsThrottled(b.id):
		err = fmt.Errorf("%w: %w", kafkaconn.ErrThrottled, err)
	case errors.Is(err, context.DeadlineExceeded):
		err = fmt.Errorf("%s was not answered in time: %w", api.Name(), err)
	case strings.Contains(err.Error(), "broker is too old"):
		// kgo's unexported error for an API missing from ApiVersions, as on managed services.
		err = fmt.Errorf("the broker does not support %s: %w", api.Name(), kerr.UnsupportedVersion)
	}
	if !kafkaconn.IsRequestError(err) {
		b.failed = err
	}
	return err
}

// roundTrip retries once on a broken connection, as left by a broker restart or connections.max.idle.ms.
func (b *brokerClient) roundTrip(ctx context.Context, now func() model.Instant, request kmsg.Request) (response kmsg.Response, sentAt model.Instant, err error) {
	if b.isolated {
		request = slowRequest{request}
	}
	sentAt = now()
	response, err = b.client.Request(ctx, request)
	if err != nil && ctx.Err() == nil && kgo.IsRetryableBrokerErr(err) {
		sentAt = now()
		response, err = b.client.Request(ctx, request)
	}
	return response, sentAt, err
}

// slowRequest makes kgo use its separate connection for requests with a timeout. The encoding is
// unchanged.
type slowRequest struct{ kmsg.Request }

var _ kmsg.TimeoutRequest = slowRequest{}

// Timeout implements kmsg.TimeoutRequest.
func (slowRequest) Timeout() int32 { return 0 }

// brokerResult is one broker's result in a step of the poll.
type brokerResult[W, R any] struct {
	broker *brokerClient
	work   W
	result R
	err    error // applies to the whole request
}

// fanOut runs step concurrently for each broker in work and waits for all of them, which preserves
// the read order of poll.run. A broker that failed earlier in the poll fails at once. The caller
// merges the results, so steps need no locks.
func fanOut[W, R any](p *poll, work map[model.BrokerID]W, step func(context.Context, *brokerClient, func() model.Instant, W) (R, error)) []brokerResult[W, R] {
	return fanOutTo(p, p.brokers, work, step)
}

// fanOutIsolated is fanOut for secondary requests. A broker with a hung disk may block these while it
// still serves offsets.
func fanOutIsolated[W, R any](p *poll, work map[model.BrokerID]W, step func(context.Context, *brokerClient, func() model.Instant, W) (R, error)) []brokerResult[W, R] {
	isolated := p.isolatedBrokers()
	defer p.noteIsolatedFailures(isolated)
	return fanOutTo(p, isolated, work, step)
}

// isolatedBrokers returns copies of the broker clients with their own time budget and failure state. Their
// raw requests use a second connection, since a broker serves each connection in order. ListOffsets is the exception: kgo always
// sends it on the normal connection, which it keeps open when that request is cancelled.
func (p *poll) isolatedBrokers() map[model.BrokerID]*brokerClient {
	isolated := make(map[model.BrokerID]*brokerClient, len(p.brokers))
	for id, b := range p.brokers {
		isolated[id] = &brokerClient{
			id: id, client: b.client, monitor: b.monitor, versions: b.versions, failed: b.failed, waits: b.waits, budget: p.budget, isolated: true,
		}
	}
	return isolated
}

func (p *poll) noteIsolatedFailures(isolated map[model.BrokerID]*brokerClient) {
	for id, b := range isolated {
		p.brokers[id].isolatedFailed = p.brokers[id].isolatedFailed || b.failed != nil
	}
}

// fanOutTo is fanOut with the given broker clients.
func fanOutTo[W, R any](p *poll, brokers map[model.BrokerID]*brokerClient, work map[model.BrokerID]W, step func(context.Context, *brokerClient, func() model.Instant, W) (R, error)) []brokerResult[W, R] {
	return startFanOut(p, brokers, work, step)()
}

// startFanOut is fanOutTo without the wait. Nothing else may use those broker clients until await has returned.
func startFanOut[W, R any](p *poll, brokers map[model.BrokerID]*brokerClient, work map[model.BrokerID]W, step func(context.Context, *brokerClient, func() model.Instant, W) (R, error)) (await func() []brokerResult[W, R]) {
	out := make([]brokerResult[W, R], 0, len(work))
	for _, id := range slices.Sorted(maps.Keys(work)) {
		if b := brokers[id]; b != nil {
			out = append(out, brokerResult[W, R]{broker: b, work: work[id]})
		}
	}
	var wg sync.WaitGroup
	for i := range out {
		wg.Go(func() {
			o := &out[i]
			if o.err = o.broker.failed; o.err == nil {
				o.result, o.err = step(p.ctx, o.broker, p.now, o.work)
			}
		})
	}
	return func() []brokerResult[W, R] {
		p.await(&wg)
		return out
	}
}

// await waits for the requests of a step, and meanwhile takes the samples that are due. The last one ends within the long wait.
func (p *poll) await(requests *sync.WaitGroup) {
	if p.takeSample == nil {
		requests.Wait()
		return
	}
	done := make(chan struct{})
	go func() { requests.Wait(); close(done) }()
	for {
		select {
		case <-done:
			return
		case <-time.After(p.budget / 2):
			if time.Until(p.waits.longUntil) >= p.budget {
				p.takeSample()
			}
		}
	}
}
