package collector

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector/committed"
	"kafka-retention-exporter/collector/compacted"
	"kafka-retention-exporter/model"
)

// commitTimes follows __consumer_offsets for the times of commits.
type commitTimes struct {
	config  *Config
	brokers *brokerInfo
	shard   *sharding

	topic    *compacted.Topic // nil without Config.OffsetsTopic
	log      *committed.Log
	current  bool  // the topic was read in this poll
	denied   error // the last authorization error
	deniedAt time.Time
}

func newCommitTimes(config *Config, client *kgo.Client, brokers *brokerInfo, shard *sharding) *commitTimes {
	ct := &commitTimes{config: config, brokers: brokers, shard: shard}
	if config.OffsetsTopic {
		ct.topic = compacted.NewTopic(client, committed.Topic)
		ct.log = committed.NewLog(func(group, topic string) bool { return config.watchesGroup(group) && config.watchesTopic(topic, false) })
	}
	return ct
}

func (ct *commitTimes) beginPoll() { ct.current = false }

// start reads new records of __consumer_offsets in the background, for at most BrokerDeadline.
// wait is nil if no read was started.
func (ct *commitTimes) start(p *poll) (wait func() error) {
	if ct.topic == nil || ct.denied != nil && !due(ct.deniedAt, ct.config.ConfigsEvery) {
		return nil
	}
	ctx, cancel := context.WithTimeout(p.ctx, ct.config.BrokerDeadline)
	done := make(chan error, 1)
	sink := compacted.Sink{Wanted: ct.offsetsPartitions(p).Keeps, Take: ct.log.Take, Forget: ct.log.Forget}
	go func() {
		err := ct.topic.Read(ctx, sink)
		if isTopicDenied(err) {
			ct.topic.Reset(sink)
		}
		done <- err
	}()
	return func() error {
		defer cancel()
		return <-done
	}
}

// offsetsPartitions returns the partitions of __consumer_offsets that may hold commits of the shard's groups.
func (ct *commitTimes) offsetsPartitions(p *poll) model.Shard {
	for id := range p.brokers {
		if ct.brokers.vendor(id).OwnGroupHash {
			return model.Shard{}
		}
	}
	return ct.shard.owned
}

func isTopicDenied(err error) bool { return errors.Is(err, kerr.TopicAuthorizationFailed) }

// await must run before committed offsets are read. An authorization error is reported in
// every poll and retried after ConfigsEvery.
func (ct *commitTimes) await(p *poll, wait func() error) {
	err := ct.denied
	if wait != nil {
		ct.current = true
		err, ct.denied = wait(), nil
		if isTopicDenied(err) {
			ct.denied, ct.deniedAt = err, time.Now()
		}
	}
	if err != nil {
		p.problems.add(model.StageOffsets, fmt.Errorf("read commit times: %w", err), scope{topic: committed.Topic})
	}
}

// addTo adds the commit time to c and the pair's commit history to g, if they are known.
func (ct *commitTimes) addTo(g *model.Group, key model.PartitionKey, c model.Commit) model.Commit {
	if !ct.current || g.Kind == model.KindShare {
		return c
	}
	log, pair := ct.log, model.PairKey{Group: g.Name, PartitionKey: key}
	if history := log.Earlier(pair, ct.topic.Current); history != nil {
		if g.Earlier == nil {
			g.Earlier = map[model.PartitionKey][]model.Passed{}
		}
		g.Earlier[key] = history
	}
	return log.Times(pair, c, ct.topic.Current)
}
