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

// AwaitRecordTimes is RecordTimes for callers that can wait for tiered topics. It returns when every
// question is answered or has failed, or when ctx ends. It keeps to the same budget and blocks no poll.
func (c *Collector) AwaitRecordTimes(ctx context.Context, now func() model.Instant, questions []model.TimeQuestion) (answers []model.TimeAnswer, found []model.Problem) {
	topics, open := c.last.Load().Topics, slices.Clone(questions)
	ask := func() {
		got, more := c.RecordTimes(ctx, now, open)
		answers, found = append(answers, got...), append(found, more...)
		open = slices.DeleteFunc(unanswered(open, got), func(q model.TimeQuestion) bool { return !mayReadRemote(topics[q.Key.Topic]) })
	}
	// A partition that was busy with an earlier lookup needs another turn.
	for before := -1; len(answers) > before && len(open) > 0 && ctx.Err() == nil; {
		before = len(answers)
		if ask(); len(open) > 0 {
			c.remote.await(ctx, open, (*remoteQueue).progressing)
			ask()
		}
	}
	return answers, found
}

func unanswered(questions []model.TimeQuestion, answers []model.TimeAnswer) []model.TimeQuestion {
	answered := make(map[model.TimeQuestion]bool, len(answers))
	for _, a := range answers {
		answered[a.TimeQuestion] = true
	}
	return slices.DeleteFunc(questions, func(q model.TimeQuestion) bool { return answered[q] })
}

// splitRemote separates the questions that may read remote storage from the others.
func (p *poll) splitRemote(questions []model.TimeQuestion) (local []model.TimeQuestion, remote []remoteLookup) {
	local = make([]model.TimeQuestion, 0, len(questions))
	for _, q := range questions {
		if part := p.before.Partitions[q.Key]; p.online(&part) && mayReadRemote(p.before.Topics[q.Key.Topic]) {
			remote = append(remote, remoteLookup{TimeQuestion: q, log: leaderLogOf(&part), now: p.now})
		} else {
			local = append(local, q)
		}
	}
	return local, remote
}

// askRemote submits lookups and returns the answers that are ready for their partitions, which may be
// those of earlier lookups.
func (p *poll) askRemote(lookups []remoteLookup) []model.TimeAnswer {
	if len(lookups) == 0 {
		return nil
	}
	m, remote := &p.c.memory, p.c.remote
	questions := make([]model.TimeQuestion, len(lookups))
	for i, l := range lookups {
		questions[i] = l.TimeQuestion
	}
	remote.submit(lookups)

	began := time.Now()
	ctx, cancel := context.WithTimeout(p.ctx, remoteWait-m.remoteWaited)
	defer cancel()
	remote.await(ctx, questions, (*remoteQueue).nearlyDone)
	m.remoteWaited += time.Since(began)

	answers, found := remote.collect(questions)
	for _, one := range found {
		p.problems.addCause(one.Stage, one.Cause, one.Detail, about{broker: p.peers[one.Broker], topic: one.Topic, count: one.Count})
	}
	for _, a := range answers {
		if a.At == timeOldest {
			m.remoteOldest[a.Key] = model.ReadAt(a.Stamped, a.Asked)
		}
	}
	return answers
}
