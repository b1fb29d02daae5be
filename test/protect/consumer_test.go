package protect

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// fullSpeed is a rate at which any backlog is read within a few seconds.
const fullSpeed = 100 * normalRate

// consumer is the only member of a group on one topic. It is expected to read every offset from 0.
type consumer struct {
	l     *topic
	group string
	rate  atomic.Int64 // records per second
	leave func()       // returns when it has committed and left
	// result is for the report.
	result string

	mu       sync.Mutex
	received map[int64]bool
	position int64 // after the last record received
	// oldest is the highest age at which it received a record.
	oldest time.Duration
}

func (l *topic) consume(group string) *consumer { return l.consumeAt(group, fullSpeed) }

func (l *topic) consumeAt(group string, rate int64) *consumer {
	c := &consumer{l: l, group: l.s.name(group), received: map[int64]bool{}}
	c.rate.Store(rate)
	l.s.consumers = append(l.s.consumers, c)
	c.join()
	return c
}

func (c *consumer) join() { c.joinOr(kgo.NewOffset().AtStart()) }

// joinOr takes auto.offset.reset. It fetches one batch at a time, so that no buffer hides a deletion.
func (c *consumer) joinOr(reset kgo.Offset) {
	s := c.l.s
	client, err := kgo.NewClient(kgo.SeedBrokers(s.kafka.Addresses()...), kgo.ConsumerGroup(c.group), kgo.ConsumeTopics(c.l.name),
		kgo.ConsumeResetOffset(reset), kgo.FetchMaxPartitionBytes(1), kgo.DisableAutoCommit())
	s.kafka.Must(err)
	c.leave = s.everyTick(func(ctx context.Context) { c.readOneTick(ctx, client) }, client.Close)
}

// readOneTick ignores errors. They are timeouts, losses that missed counts, or failed commits that a later one covers.
func (c *consumer) readOneTick(ctx context.Context, client *kgo.Client) {
	polling, cancel := context.WithTimeout(ctx, tick*4/5)
	defer cancel()
	var last *kgo.Record
	for left := perTick(c.rate.Load()); left > 0 && polling.Err() == nil; {
		for _, last = range client.PollRecords(polling, left).Records() {
			c.receive(last)
			left--
		}
	}
	if last != nil {
		committing, done := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer done()
		_ = client.CommitRecords(committing, last)
	}
}

func (c *consumer) receive(r *kgo.Record) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.received[r.Offset], c.position, c.oldest = true, r.Offset+1, max(c.oldest, time.Since(r.Timestamp))
}

func (c *consumer) next() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.position
}

// missed waits until it has reached the present log end, and counts the earlier records that it never received.
func (c *consumer) missed() (n int64) {
	c.l.s.t.Helper()
	end := c.l.end()
	c.l.s.await(c.group+" has caught up on "+c.l.name, func() bool { return c.next() >= end })
	c.mu.Lock()
	defer c.mu.Unlock()
	for offset := range end {
		if !c.received[offset] {
			n++
		}
	}
	c.result = fmt.Sprintf("%s missed %d of %d on %s, and read records up to %.0f s old", c.group, n, end, c.l.name, c.oldest.Seconds())
	return n
}

func (c *consumer) wantNothingMissed() {
	c.l.s.t.Helper()
	if n := c.missed(); n > 0 {
		c.l.s.t.Errorf("%s missed %d records of %s", c.group, n, c.l.name)
	}
}

// wantSaved also checks that it read records which the original retention would have deleted.
func (c *consumer) wantSaved() {
	c.l.s.t.Helper()
	c.wantNothingMissed()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.oldest < 100*time.Second {
		c.l.s.t.Errorf("%s was never at risk: its oldest record was %v old", c.group, c.oldest)
	}
}

// wantLoss lets a stopped group return, and checks that it misses records.
func (c *consumer) wantLoss() {
	c.l.s.t.Helper()
	c.join()
	if c.missed() == 0 {
		c.l.s.t.Errorf("%s missed nothing of %s", c.group, c.l.name)
	}
}

// awaitLoss waits from some time on until a stopped group's next record is deleted. It returns when the record was last seen.
func (c *consumer) awaitLoss(from second) (lastSeen second) {
	s := c.l.s
	s.t.Helper()
	s.sleepUntil(from)
	s.await(c.group+" loses records of "+c.l.name, func() bool {
		asked := s.now()
		lost := c.l.start() > c.next()
		if !lost {
			lastSeen = asked
		}
		return lost
	})
	if lastSeen == 0 {
		s.t.Fatalf("%s lost records of %s before %.0f s", c.group, c.l.name, from)
	}
	s.t.Logf("%s lost records of %s at %.0f", c.group, c.l.name, lastSeen)
	return lastSeen
}
