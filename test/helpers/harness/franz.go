package harness

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// franzHost runs franz-go consumers in the test's process.
type franzHost struct {
	t       *testing.T
	brokers []string
	running sync.WaitGroup

	mu      sync.Mutex
	members map[string]*franzMember
	seen    []Gap
}

type franzMember struct {
	rate atomic.Int64
	stop context.CancelFunc
}

func startFranzHost(t *testing.T, brokers []string) *franzHost {
	h := &franzHost{t: t, brokers: brokers, members: map[string]*franzMember{}}
	t.Cleanup(h.running.Wait)
	return h
}

func (h *franzHost) Start(c Consumer) {
	ctx, cancel := context.WithCancel(h.t.Context())
	m := &franzMember{stop: cancel}
	m.rate.Store(int64(c.Rate))
	h.mu.Lock()
	defer h.mu.Unlock()
	h.members[c.Group] = m
	h.running.Go(func() {
		if err := h.consume(ctx, c, &m.rate); ctx.Err() == nil {
			h.t.Errorf("%s: %v", c.Group, err)
		}
	})
}

func (h *franzHost) options(c Consumer) []kgo.Opt {
	reset, commit := kgo.NewOffset().AtStart(), kgo.AutoCommitInterval(c.CommitEvery)
	if c.reset == Latest {
		reset = kgo.NewOffset().AtEnd()
	}
	if c.CommitEvery == ManualCommit {
		commit = kgo.DisableAutoCommit()
	}
	return []kgo.Opt{
		kgo.SeedBrokers(h.brokers...), kgo.ConsumerGroup(c.Group), kgo.ConsumeTopics(c.Topic), kgo.ConsumeResetOffset(reset),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMaxPartitionBytes(int32(c.Buffer)), commit,
	}
}

// consume reads until the context ends or the client fails.
func (h *franzHost) consume(ctx context.Context, c Consumer, rate *atomic.Int64) error {
	cl, err := kgo.NewClient(h.options(c)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for next := c.first; ctx.Err() == nil; {
		fetches := cl.PollRecords(ctx, 10)
		if err := fatalError(fetches); err != nil {
			return err
		}
		records := fetches.Records()
		for _, r := range records {
			sequence := int64(binary.BigEndian.Uint64(r.Value))
			if sequence > next {
				h.mu.Lock()
				h.seen = append(h.seen, Gap{Group: c.Group, From: next, To: sequence, At: time.Now()})
				h.mu.Unlock()
			}
			next = max(next, sequence+1)
		}
		if limit := rate.Load(); limit != Unlimited {
			time.Sleep(time.Duration(len(records)) * time.Second / time.Duration(limit))
		}
		if c.CommitEvery == ManualCommit {
			if err := cl.CommitRecords(ctx, records...); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

// fatalError returns the first error that the client does not recover from. After a lost group session, as when the
// coordinator is killed, it joins again by itself.
func fatalError(fetches kgo.Fetches) error {
	for _, failed := range fetches.Errors() {
		if _, rejoins := errors.AsType[*kgo.ErrGroupSession](failed.Err); !rejoins {
			return failed.Err
		}
	}
	return nil
}

func (h *franzHost) SetRate(group string, rate int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.members[group].rate.Store(int64(rate))
}

func (h *franzHost) Stop(group string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.members[group].stop()
}

func (h *franzHost) Gaps() []Gap {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.seen)
}
