package kafka

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Key names a partition.
type Key struct {
	Topic     string
	Partition int32
}

// Sample holds a partition's offsets at some time between Sent and Got.
type Sample struct {
	Sent, Got  time.Time
	TopicID    [16]byte // read just before the offsets; zero before Kafka 2.8
	Start, End int64    // log start offset, high watermark
}

// Change is a log start offset change that happened between After and Before.
type Change struct {
	From, To      int64
	After, Before time.Time
	Recreated     bool // the topic was recreated: From and To belong to different logs
}

// Truth samples log start offsets and high watermarks with its own client. Failed reads leave a
// gap, which widens the time window of the next Change.
type Truth struct {
	client  *kgo.Client
	keys    []Key
	stop    context.CancelFunc
	stopped chan struct{}

	mu     sync.Mutex
	series map[Key][]Sample
}

// WatchTruth samples the partitions every interval until Stop or the end of the test. Topics may be
// created, deleted and recreated meanwhile.
func WatchTruth(t testing.TB, seeds []string, interval time.Duration, keys ...Key) *Truth {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(seeds...), kgo.RequestRetries(0))
	if err != nil {
		t.Fatalf("watch log starts: create client: %v", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	tr := &Truth{client: client, keys: slices.Clone(keys), stop: cancel, stopped: make(chan struct{}), series: map[Key][]Sample{}}
	go tr.run(ctx, interval)
	t.Cleanup(tr.Stop)
	return tr
}

// Truth is WatchTruth on this cluster.
func (c *Cluster) Truth(interval time.Duration, keys ...Key) *Truth {
	c.t.Helper()
	return WatchTruth(c.t, c.Addresses(), interval, keys...)
}

// Stop ends sampling and keeps the samples. It is idempotent.
func (tr *Truth) Stop() {
	tr.stop()
	<-tr.stopped
}

// Samples returns a partition's samples, oldest first.
func (tr *Truth) Samples(k Key) []Sample {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return slices.Clone(tr.series[k])
}

// Last returns a partition's newest sample; ok is false if there is none.
func (tr *Truth) Last(k Key) (s Sample, ok bool) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if n := len(tr.series[k]); n > 0 {
		return tr.series[k][n-1], true
	}
	return Sample{}, false
}

// Changes returns a partition's log start changes, oldest first.
func (tr *Truth) Changes(k Key) []Change {
	var all []Change
	var last Sample
	for i, s := range tr.Samples(k) {
		recreated := s.TopicID != last.TopicID || s.End < last.End
		if i > 0 && (recreated || s.Start != last.Start) {
			all = append(all, Change{From: last.Start, To: s.Start, After: last.Sent, Before: s.Got, Recreated: recreated})
		}
		last = s
	}
	return all
}

// Passed returns the first change that moved the log start past offset; ok is false if there is
// none. Recreating the topic does not count.
func (tr *Truth) Passed(k Key, offset int64) (c Change, ok bool) {
	for _, c := range tr.Changes(k) {
		if !c.Recreated && c.From <= offset && c.To > offset {
			return c, true
		}
	}
	return Change{}, false
}

// AwaitSamples waits until every partition has a sample that was requested after the call. Changes before the first
// sample are not detected.
func (tr *Truth) AwaitSamples(ctx context.Context) error {
	called := time.Now()
	lacksNewSample := func(k Key) bool {
		last, _ := tr.Last(k)
		return last.Sent.Before(called)
	}
	return await(ctx, fmt.Sprintf("a sample of %v", tr.keys), func(context.Context) (bool, error) {
		return !slices.ContainsFunc(tr.keys, lacksNewSample), nil
	})
}

// AwaitChange waits for a past or future change that satisfies ok.
func (tr *Truth) AwaitChange(ctx context.Context, k Key, ok func(Change) bool) (found Change, err error) {
	err = await(ctx, fmt.Sprintf("log start of %s/%d to move", k.Topic, k.Partition), func(context.Context) (bool, error) {
		changes := tr.Changes(k)
		i := slices.IndexFunc(changes, ok)
		if i < 0 {
			return false, fmt.Errorf("changes so far: %+v", changes)
		}
		found = changes[i]
		return true, nil
	})
	return found, err
}

// run samples at every tick. Slow responses make it skip ticks.
func (tr *Truth) run(ctx context.Context, interval time.Duration) {
	defer close(tr.stopped)
	defer tr.client.Close()
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		tr.sample(ctx)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}
