package brokers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	// fullSpeed is a rate at which any backlog is read within a few seconds.
	fullSpeed = 100 * normalRate
	// overSeveralPolls is a rate for a group that returns without a usable offset. If it read its whole backlog between
	// two polls, it might as well have skipped it, and would page.
	overSeveralPolls = 15 * normalRate
)

// protocol is how a consumer gets its partitions.
type protocol int

const (
	classic protocol = iota
	kip848
	assign // it takes all partitions itself, and commits without joining the group
)

// consumer is the only one of a group on one topic. It is expected to read every offset from 0, and commits only on the
// partitions where it has read a record.
type consumer struct {
	l        *topic
	group    string
	protocol protocol
	rate     atomic.Int64 // records per second
	leave    func()       // returns when it has committed and left
	// result is for the report.
	result string

	mu        sync.Mutex
	received  map[place]bool
	repeated  int             // counts the records that it had received before
	positions map[int32]int64 // after the last record received
	// oldest is the highest age at which it received a record.
	oldest time.Duration
}

type place struct {
	partition int32
	offset    int64
}

func (l *topic) consume(group string) *consumer { return l.consumeWith(group, classic, fullSpeed) }

func (l *topic) consumeAt(group string, rate int64) *consumer {
	return l.consumeWith(group, classic, rate)
}

func (l *topic) consumeWith(group string, p protocol, rate int64) *consumer {
	c := &consumer{l: l, group: l.s.name(group), protocol: p, received: map[place]bool{}, positions: map[int32]int64{}}
	c.rate.Store(rate)
	l.s.consumers = append(l.s.consumers, c)
	c.join()
	return c
}

func (c *consumer) join() { c.joinOr(kgo.NewOffset().AtStart()) }

// joinOr takes auto.offset.reset. It fetches one batch at a time, so that no buffer hides a deletion.
func (c *consumer) joinOr(reset kgo.Offset) {
	s := c.l.s
	client, err := kgo.NewClient(append(c.subscription(reset),
		kgo.SeedBrokers(s.kafka.Addresses()...), kgo.ConsumeResetOffset(reset), kgo.FetchMaxPartitionBytes(1))...)
	s.kafka.Must(err)
	c.leave = s.everyTick(func(ctx context.Context) { c.readOneTick(ctx, client) }, client.Close)
}

func (c *consumer) subscription(reset kgo.Offset) []kgo.Opt {
	member := []kgo.Opt{kgo.ConsumerGroup(c.group), kgo.ConsumeTopics(c.l.name), kgo.DisableAutoCommit()}
	switch c.protocol {
	case kip848:
		return append(member, kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer()))
	case assign:
		from := map[int32]kgo.Offset{}
		for partition := range c.l.partitions {
			from[partition] = reset
		}
		for partition, commit := range c.committed() {
			from[partition] = kgo.NewOffset().At(commit.At)
		}
		return []kgo.Opt{kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{c.l.name: from})}
	default:
		return member
	}
}

// readOneTick ignores errors. They are timeouts, losses that missed counts, or failed commits that a later one covers.
func (c *consumer) readOneTick(ctx context.Context, client *kgo.Client) {
	polling, cancel := context.WithTimeout(ctx, tick*4/5)
	defer cancel()
	last := map[int32]*kgo.Record{}
	for left := perTick(c.rate.Load()); left > 0 && polling.Err() == nil; {
		for _, r := range client.PollRecords(polling, left).Records() {
			c.receive(r)
			last[r.Partition] = r
			left--
		}
	}
	if len(last) > 0 {
		committing, done := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer done()
		_ = c.commit(committing, client, slices.Collect(maps.Values(last)))
	}
}

func (c *consumer) commit(ctx context.Context, client *kgo.Client, last []*kgo.Record) error {
	if c.protocol != assign {
		return client.CommitRecords(ctx, last...)
	}
	var offsets kadm.Offsets
	for _, r := range last {
		offsets.AddOffset(r.Topic, r.Partition, r.Offset+1, r.LeaderEpoch)
	}
	return kadm.NewClient(client).CommitAllOffsets(ctx, c.group, offsets)
}

func (c *consumer) receive(r *kgo.Record) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := place{r.Partition, r.Offset}
	if c.received[at] {
		c.repeated++
	}
	c.received[at], c.positions[r.Partition], c.oldest = true, r.Offset+1, max(c.oldest, time.Since(r.Timestamp))
}

// next is its position on partition 0.
func (c *consumer) next() int64 { return c.nextOn(0) }

func (c *consumer) nextOn(partition int32) int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.positions[partition]
}

// catchUp waits until it has reached the present log ends, and returns them.
func (c *consumer) catchUp() map[int32]kadm.ListedOffset {
	c.l.s.t.Helper()
	ends := c.l.ends()
	for partition, end := range ends {
		c.l.s.await(fmt.Sprintf("%s has caught up on %s/%d", c.group, c.l.name, partition), func() bool { return c.nextOn(partition) >= end.Offset })
	}
	return ends
}

// missed lets it catch up, and counts the earlier records that it never received.
func (c *consumer) missed() (n int64) {
	c.l.s.t.Helper()
	ends := c.catchUp()
	c.mu.Lock()
	defer c.mu.Unlock()
	var written int64
	for partition, end := range ends {
		written += end.Offset
		for offset := range end.Offset {
			if !c.received[place{partition, offset}] {
				n++
			}
		}
	}
	c.result = fmt.Sprintf("%s missed %d of %d on %s, read %d twice, and read records up to %.0f s old",
		c.group, n, written, c.l.name, c.repeated, c.oldest.Seconds())
	return n
}

// wantReadTwice counts up to now, so it follows a check that lets the consumer catch up.
func (c *consumer) wantReadTwice(want int) {
	c.l.s.t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.repeated != want {
		c.l.s.t.Errorf("%s read %d records of %s twice, want %d", c.group, c.repeated, c.l.name, want)
	}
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
