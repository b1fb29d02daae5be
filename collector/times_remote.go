package collector

import (
	"context"
	"slices"
	"time"

	"kafka-retention-exporter/model"
)

// remoteWait is the total time that a poll and the RecordTimes calls after it wait for remote lookups.
// It lets a few lagging partitions make several lookups per poll. Long queues are not waited for.
const remoteWait = 250 * time.Millisecond

// mayReadRemote reports whether a timestamp lookup may read remote storage: the topic is tiered, or its
// settings are unknown.
func mayReadRemote(t model.Topic) bool {
	for _, read := range t.Settings {
		if s, _ := read.Get(); s.Tiered {
			return true
		}
	}
	return len(t.Settings) == 0
}

// AwaitRecordTimes is RecordTimes for callers that can wait for tiered topics. It returns when
// every lookup has finished or failed, or when ctx ends. It keeps to the same budget and blocks no
// poll.
func (c *Collector) AwaitRecordTimes(ctx context.Context, now func() model.Instant, queries []model.TimeQuestion) (results []model.TimeAnswer, found []model.Problem) {
	topics, open := c.last.Load().Topics, slices.Clone(queries)
	lookUp := func() {
		got, more := c.RecordTimes(ctx, now, open)
		results, found = append(results, got...), append(found, more...)
		open = slices.DeleteFunc(pendingLookups(open, got), func(q model.TimeQuestion) bool { return !mayReadRemote(topics[q.Key.Topic]) })
	}
	// A partition that was busy with an earlier lookup needs another turn.
	for before := -1; len(results) > before && len(open) > 0 && ctx.Err() == nil; {
		before = len(results)
		if lookUp(); len(open) > 0 {
			c.remote.await(ctx, open, (*remoteQueue).progressing)
			lookUp()
		}
	}
	return results, found
}

func pendingLookups(queries []model.TimeQuestion, results []model.TimeAnswer) []model.TimeQuestion {
	done := make(map[model.TimeQuestion]bool, len(results))
	for _, a := range results {
		done[a.TimeQuestion] = true
	}
	return slices.DeleteFunc(queries, func(q model.TimeQuestion) bool { return done[q] })
}

// splitRemote separates the lookups that may read remote storage from the others. It overwrites queries.
func (p *poll) splitRemote(queries []model.TimeQuestion) (local []model.TimeQuestion, remote []remoteLookup) {
	local = queries[:0]
	for _, q := range queries {
		if part := p.parts.Get(q.Key); p.online(part) && mayReadRemote(p.before.Topics[q.Key.Topic]) {
			remote = append(remote, remoteLookup{TimeQuestion: q, log: leaderLogOf(&part.Partition), now: p.now})
		} else {
			local = append(local, q)
		}
	}
	return local, remote
}

// lookUpRemote submits lookups and returns the results that are ready for their partitions, which may
// be those of earlier lookups.
func (p *poll) lookUpRemote(lookups []remoteLookup) []model.TimeAnswer {
	if len(lookups) == 0 {
		return nil
	}
	st, remote := &p.c.state, p.c.remote
	queries := make([]model.TimeQuestion, len(lookups))
	for i, l := range lookups {
		queries[i] = l.TimeQuestion
	}
	remote.submit(lookups)

	began := time.Now()
	ctx, cancel := context.WithTimeout(p.ctx, remoteWait-st.remoteWaited)
	defer cancel()
	remote.await(ctx, queries, (*remoteQueue).nearlyDone)
	st.remoteWaited += time.Since(began)

	results, found := remote.collect(queries)
	for _, one := range found {
		p.problems.addCause(one.Stage, one.Cause, one.Detail, scope{broker: p.brokers[one.Broker], topic: one.Topic, count: one.Count})
	}
	for _, a := range results {
		if a.At == timeOldest {
			st.remoteOldest[a.Key] = model.ReadAt(a.Stamped, a.Asked)
		}
	}
	return results
}
