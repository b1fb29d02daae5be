package collector

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/model"
)

// remoteLookup is a timestamp lookup that may read remote storage.
type remoteLookup struct {
	model.TimestampLookup
	log  leaderLog
	now  func() model.Instant
	sent bool // from then on the fields above do not change

	result model.Maybe[model.LookupResult]
}

// leaderLog identifies the log that a lookup targets. Results for another one are discarded.
type leaderLog struct {
	topic  model.TopicID
	leader model.BrokerID
	epoch  int32
}

func leaderLogOf(p *model.Partition) leaderLog { return leaderLog{p.TopicID, p.Leader, p.LeaderEpoch} }

// remoteLookups runs lookups in the background, within a budget per broker (remoteQueue), and keeps
// the results until they are collected. A partition has at most one lookup. It is safe for
// concurrent use.
type remoteLookups struct {
	client  *remoteClient
	ctx     context.Context
	cancel  context.CancelFunc
	workers sync.WaitGroup

	mu       sync.Mutex
	lookups  map[model.PartitionKey]*remoteLookup
	queues   map[model.BrokerID]*remoteQueue
	pauses   map[model.PartitionKey]backoff // so that one broken partition does not keep its broker paused
	problems problems
	changed  chan struct{} // closed and replaced after each request
}

func newRemoteLookups(client *remoteClient) *remoteLookups {
	ctx, cancel := context.WithCancel(context.Background())
	return &remoteLookups{
		client: client, ctx: ctx, cancel: cancel,
		lookups: map[model.PartitionKey]*remoteLookup{},
		queues:  map[model.BrokerID]*remoteQueue{},
		pauses:  map[model.PartitionKey]backoff{},
		changed: make(chan struct{}),
	}
}

func (r *remoteLookups) close() {
	r.mu.Lock()
	r.cancel()
	r.mu.Unlock()
	r.workers.Wait()
	r.client.close()
}

// submit queues lookups. Each replaces an unsent lookup of its partition, and is dropped if the
// partition is paused, has a lookup in flight or has an uncollected result.
func (r *remoteLookups) submit(lookups []remoteLookup) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, l := range lookups {
		switch old := r.lookups[l.Key]; {
		case r.ctx.Err() != nil || r.pauses[l.Key].active():
		case old == nil:
			r.enqueue(&l)
		case !old.sent:
			old.At = l.At
		}
	}
}

func (r *remoteLookups) enqueue(l *remoteLookup) {
	q := r.queues[l.log.leader]
	if q == nil {
		q = &remoteQueue{broker: l.log.leader}
		r.queues[q.broker] = q
	}
	r.lookups[l.Key], q.waiting = l, append(q.waiting, l)
	if !q.served {
		q.served = true
		r.workers.Go(func() { r.serve(q) })
	}
}

// serve sends a queue's lookups until it is empty.
func (r *remoteLookups) serve(q *remoteQueue) {
	for more := true; more; {
		batch := r.nextBatch(q)
		results, err := r.client.lookUp(r.ctx, q.broker, batch)

		r.mu.Lock()
		r.record(q, batch, results, err)
		more = len(q.waiting) > 0 && r.ctx.Err() == nil
		q.served = more
		close(r.changed)
		r.changed = make(chan struct{})
		r.mu.Unlock()
	}
}

// nextBatch waits until the budget allows a request.
func (r *remoteLookups) nextBatch(q *remoteQueue) []*remoteLookup {
	r.mu.Lock()
	size, delay := q.reserve()
	r.mu.Unlock()
	if delay > 0 {
		select {
		case <-r.ctx.Done():
			return nil
		case <-time.After(delay):
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return q.pop(size)
}

// record stores the outcome of one request and adjusts the back-offs.
func (r *remoteLookups) record(q *remoteQueue, batch []*remoteLookup, results []offsetResult, err error) {
	var pause backoff
	for _, l := range batch {
		where := scope{broker: &brokerClient{id: q.broker}, topic: l.Key.Topic}
		i := slices.IndexFunc(results, func(a offsetResult) bool { return a.key == l.Key })
		switch {
		case err != nil:
			r.problems.add(model.StageTimes, err, where)
		case i < 0:
			r.problems.addCause(model.StageTimes, causeMissing, detailMissingPartitions, where)
		case results[i].code != 0:
			r.problems.addCode(model.StageTimes, results[i].code, where)
		default:
			l.result = model.Known(model.LookupResult{TimestampLookup: l.TimestampLookup, OffsetAndTimestamp: recordOf(results[i]), Asked: results[i].read})
			delete(r.pauses, l.Key)
			continue
		}
		if r.lookups[l.Key] == l {
			delete(r.lookups, l.Key)
			r.pauses[l.Key] = r.pauses[l.Key].failed(firstPartitionPause, longestPartitionPause)
		}
		if i < 0 || !rejectedBeforeReading(results[i].code) {
			pause = q.pause.failed(firstBrokerPause, longestBrokerPause)
		}
	}
	q.pause = pause
}

// rejectedBeforeReading reports whether an error code says nothing about the health of remote storage.
func rejectedBeforeReading(code int16) bool {
	return code == kerr.NotLeaderForPartition.Code || code == kerr.UnknownTopicOrPartition.Code || code == kerr.TopicAuthorizationFailed.Code
}

// await blocks until ctx ends or none of the partitions has a pending lookup in a queue for which
// shouldWait is true.
func (r *remoteLookups) await(ctx context.Context, queries []model.TimestampLookup, shouldWait func(*remoteQueue) bool) {
	for ctx.Err() == nil {
		r.mu.Lock()
		changed := r.changed
		expected := slices.ContainsFunc(queries, func(q model.TimestampLookup) bool {
			l := r.lookups[q.Key]
			return l != nil && !l.result.IsKnown() && shouldWait(r.queues[l.log.leader])
		})
		r.mu.Unlock()
		if !expected {
			return
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
}

// collect removes and returns the finished results for the given partitions, and all problems.
func (r *remoteLookups) collect(queries []model.TimestampLookup) (results []model.LookupResult, found []model.Problem) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, q := range queries {
		if l := r.lookups[q.Key]; l != nil {
			if a, ok := l.result.Get(); ok {
				results = append(results, a)
				delete(r.lookups, q.Key)
			}
		}
	}
	found, r.problems = r.problems.list(), problems{}
	return results, found
}

// prune drops the lookups and results of logs that were deleted or changed their leader.
func (r *remoteLookups) prune(s *model.Snapshot) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.lookups, func(key model.PartitionKey, l *remoteLookup) bool {
		part, ok := s.Partitions.Lookup(key)
		return !ok || leaderLogOf(&part) != l.log
	})
	for key := range r.pauses {
		if !s.Partitions.Has(key) {
			delete(r.pauses, key)
		}
	}
	for id, q := range r.queues {
		q.waiting = slices.DeleteFunc(q.waiting, func(l *remoteLookup) bool { return r.lookups[l.Key] != l })
		if _, ok := s.Brokers[id]; !ok && !q.served {
			delete(r.queues, id)
		}
	}
}
