package collector

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/collector/committed"
	"kafka-retention-exporter/collector/compacted"
	"kafka-retention-exporter/model"
)

// startCommitTimes reads new records of __consumer_offsets in the background, for at most BrokerDeadline.
// wait is nil if no read was started.
func (p *poll) startCommitTimes() (wait func() error) {
	st := &p.c.state
	if p.c.offsetsTopic == nil || st.commitsDenied != nil && !due(st.commitsDeniedAt, p.c.config.ConfigsEvery) {
		return nil
	}
	ctx, cancel := context.WithTimeout(p.ctx, p.c.config.BrokerDeadline)
	done := make(chan error, 1)
	sink := compacted.Sink{Wanted: p.offsetsPartitions().Keeps, Take: st.commits.Take, Forget: st.commits.Forget}
	go func() {
		err := p.c.offsetsTopic.Read(ctx, sink)
		if isTopicDenied(err) {
			p.c.offsetsTopic.Reset(sink)
		}
		done <- err
	}()
	return func() error {
		defer cancel()
		return <-done
	}
}

// offsetsPartitions returns the partitions of __consumer_offsets that may hold commits of the shard's groups.
func (p *poll) offsetsPartitions() model.Portion {
	for id := range p.brokers {
		if p.vendor(id).OwnGroupHash {
			return model.Portion{}
		}
	}
	return p.shard
}

func isTopicDenied(err error) bool { return errors.Is(err, kerr.TopicAuthorizationFailed) }

// awaitCommitTimes must run before committed offsets are read. An authorization error is reported in
// every poll and retried after ConfigsEvery.
func (p *poll) awaitCommitTimes(wait func() error) {
	st := &p.c.state
	err := st.commitsDenied
	if wait != nil {
		p.hasCommitTimes = true
		err, st.commitsDenied = wait(), nil
		if isTopicDenied(err) {
			st.commitsDenied, st.commitsDeniedAt = err, time.Now()
		}
	}
	if err != nil {
		p.problems.add(model.StageOffsets, fmt.Errorf("read commit times: %w", err), scope{topic: committed.Topic})
	}
}

// withCommitTime adds the commit time to c and the pair's commit history to g, if they are known.
func (p *poll) withCommitTime(g *model.Group, key model.PartitionKey, c model.Commit) model.Commit {
	if !p.hasCommitTimes || g.Kind == model.KindShare {
		return c
	}
	log, pair := p.c.state.commits, model.PairKey{Group: g.Name, PartitionKey: key}
	if history := log.Earlier(pair, p.c.offsetsTopic.Current); history != nil {
		if g.Earlier == nil {
			g.Earlier = map[model.PartitionKey][]model.Passed{}
		}
		g.Earlier[key] = history
	}
	return log.Times(pair, c, p.c.offsetsTopic.Current)
}
