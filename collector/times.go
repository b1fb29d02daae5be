package collector

import (
	"context"
	"slices"

	"kafka-retention-exporter/model"
)

// RecordTimes performs timestamp lookups on the leaders known from the last poll. Each round is one
// ListOffsets per leader. Several lookups on one partition take as many rounds, since a request
// cannot name it twice. The call takes at most twice BrokerDeadline, and each broker at most
// BrokerDeadline. Failed lookups have no result and are reported as problems.
//
// Lookups on tiered topics run in the background within a budget per broker, and may call now after
// RecordTimes has returned. A slow one yields neither a result nor a problem: the next call for
// that partition returns its result.
func (c *Collector) RecordTimes(ctx context.Context, now func() model.Instant, queries []model.TimeQuestion) ([]model.TimeAnswer, []model.Problem) {
	c.polling.Lock()
	defer c.polling.Unlock()
	p := newPoll(ctx, c, now)
	defer p.cancel()
	results := slices.Grow([]model.TimeAnswer(nil), len(queries))
	for _, round := range rounds(queries) {
		local, remote := p.splitRemote(round)
		results = p.lookUpLocal(results, local)
		results = append(results, p.lookUpRemote(remote)...)
	}
	return results, p.listProblems()
}

// lookUpLocal sends one round and appends to results.
func (p *poll) lookUpLocal(results []model.TimeAnswer, round []model.TimeQuestion) []model.TimeAnswer {
	for _, o := range fanOut(p, p.timesWork(round), requestOffsets) {
		if o.err != nil {
			p.problems.add(model.StageTimes, o.err, scope{broker: o.broker, count: len(o.work.queries)})
			continue
		}
		for _, a := range o.result {
			if a.code == 0 {
				if i, requested := slices.BinarySearchFunc(round, a.key, byPartition); requested {
					results = append(results, model.TimeAnswer{TimeQuestion: round[i], Stamped: recordOf(a), Asked: a.read})
				}
				continue
			}
			p.c.state.metadataDue = p.c.state.metadataDue || retryFor(a.code) == retryMoved
			p.problems.addCode(model.StageTimes, a.code, scope{broker: o.broker, topic: a.key.Topic})
		}
		if missing := len(o.work.queries) - len(o.result); missing > 0 {
			p.problems.addCause(model.StageTimes, causeMissing, detailMissingPartitions, scope{broker: o.broker, count: missing})
		}
	}
	return results
}

func byPartition(q model.TimeQuestion, key model.PartitionKey) int { return q.Key.Compare(key) }

func (p *poll) timesWork(round []model.TimeQuestion) map[model.BrokerID]offsetWork {
	work := map[model.BrokerID]offsetWork{}
	for _, q := range round {
		part := p.parts.Get(q.Key)
		if !p.online(part) {
			p.leaderless[model.StageTimes]++
			continue
		}
		p.addQuery(work, part.Leader, offsetQuery{q.Key, int64(q.At)}, len(round))
	}
	return work
}

// rounds splits lookups into the fewest batches that name each partition at most once, each sorted
// by partition.
func rounds(queries []model.TimeQuestion) (out [][]model.TimeQuestion) {
	rest := slices.Clone(queries)
	slices.SortStableFunc(rest, func(a, b model.TimeQuestion) int { return a.Key.Compare(b.Key) })
	for len(rest) > 0 {
		var more []model.TimeQuestion
		round := rest[:0]
		for _, q := range rest {
			if n := len(round); n > 0 && round[n-1].Key == q.Key {
				more = append(more, q)
				continue
			}
			round = append(round, q)
		}
		out, rest = append(out, round), more
	}
	return out
}
