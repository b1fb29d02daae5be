package collector

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/partmap"
)

// topology holds what Metadata shows: the live brokers, and the watched topics and partitions. It decides
// when to refresh them and when a topic counts as deleted.
type topology struct {
	config   *Config
	client   *kgo.Client
	brokers  *brokerInfo
	shard    *sharding
	consumed func() map[string]bool       // returns the topics that watched groups consume
	onRemove func(topics map[string]bool) // drops the other owners' state of topics
	isSlow   func(model.BrokerID) bool    // reports whether a broker was slow or failed in the last poll

	readAt  time.Time
	invalid bool // refresh in the next poll
	failed  bool // the last refresh failed

	clusterID       string
	live            []brokerAddress
	topics          map[string]*model.Topic // snapshots share their Settings: replace, never modify
	parts           partmap.Map[partition]
	internal        internalTopics
	otherShard      map[string]model.TopicID // topics that the shard does not need
	partitionCounts map[string]int           // of all topics; nil without external sources

	missing   map[string]int  // consecutive polls whose metadata omitted the topic
	denied    map[string]bool // the leader returned TOPIC_AUTHORIZATION_FAILED
	unknown   map[string]bool // consumed by a group, but not in topics
	unknownAt time.Time       // when unknown was last cleared; early refreshes do not postpone that

	// Of the current poll.
	reads           int
	unknownToLeader map[string]bool // a leader returned UNKNOWN_TOPIC_OR_PARTITION
	omitted         map[string]bool // by metadata
	removed         map[string]bool // awaiting sweepRemovedTopics
}

func newTopology(config *Config, client *kgo.Client, brokers *brokerInfo, shard *sharding) *topology {
	return &topology{
		config: config, client: client, brokers: brokers, shard: shard,
		topics: map[string]*model.Topic{}, otherShard: map[string]model.TopicID{},
		missing: map[string]int{}, denied: map[string]bool{}, unknown: map[string]bool{},
	}
}

func (top *topology) beginPoll() {
	top.reads = 0
	top.unknownToLeader, top.omitted, top.removed = map[string]bool{}, map[string]bool{}, map[string]bool{}
}

func (top *topology) copyTo(s *model.Snapshot) {
	s.ClusterID = top.clusterID
	for name := range top.otherShard {
		if top.topics[name] == nil { // A topic that the shard no longer needs can stay in both for a poll.
			s.TopicsOfOtherShards++
		}
	}
	s.Topics = make(map[string]model.Topic, len(top.topics))
	for name, t := range top.topics {
		s.Topics[name] = *t
	}
	partitions := make([]model.Partition, len(top.parts.All()))
	for i, part := range top.parts.All() {
		partitions[i] = part.Partition
	}
	s.Partitions = model.PartitionsOf(partitions...)
	top.internal.copyTo(s)
}

func (top *topology) prune(s *model.Snapshot) {
	retainKeys(top.missing, s.Topics)
	retainKeys(top.denied, s.Topics)
}

// addressOf returns the host:port of a live broker, or "" if the metadata does not list it.
func (top *topology) addressOf(id model.BrokerID) string {
	i := slices.IndexFunc(top.live, func(b brokerAddress) bool { return b.id == id })
	if i < 0 {
		return ""
	}
	return net.JoinHostPort(top.live[i].host, strconv.Itoa(int(top.live[i].port)))
}

// invalidate schedules a refresh for the next poll.
func (top *topology) invalidate() { top.invalid = true }

// refreshed reports whether metadata was read in this poll.
func (top *topology) refreshed() bool { return top.reads > 0 }

func (top *topology) refreshIfDue(p *poll) {
	if top.invalid || due(top.readAt, top.config.MetadataEvery) {
		top.refresh(p)
	}
}

// planRefresh schedules a metadata refresh for the next poll if a broker failed or a partition has
// no leader.
func (top *topology) planRefresh(p *poll) {
	for _, b := range p.brokers {
		top.invalid = top.invalid || b.failed != nil
	}
	for _, part := range top.parts.All() {
		top.invalid = top.invalid || !p.online(part)
	}
}

// maxMetadataReads per poll: the scheduled one, and one after a sign that leaders or topics
// changed.
const maxMetadataReads = 2

// usualMetadataAttempts limits the brokers tried for metadata while the cluster is reachable.
const usualMetadataAttempts = 4

// refresh refreshes brokers and topics. A failed read removes nothing.
func (top *topology) refresh(p *poll) {
	if top.reads >= maxMetadataReads {
		return
	}
	m, err := top.request(p)
	top.failed = err != nil
	if err != nil {
		top.invalid = true
		for _, one := range unjoin(err) {
			p.problems.add(model.StageMetadata, one, scope{})
		}
		return
	}
	top.reads++
	top.readAt, top.invalid = time.Now(), false
	top.clusterID = cmp.Or(m.clusterID, top.clusterID)
	top.live = m.brokers
	top.brokers.noteCluster(top.clusterID, m.brokers[0].host)
	p.brokers = top.brokers.clients(top.live, p.brokers, p.waits)
	top.shard.countPartitions(m.topics)
	top.applyTopics(p, m.topics)
	top.internal.applyMetadata(p, top.config, m.topics)
	top.countPartitions(m.topics)
	if due(top.unknownAt, top.config.MetadataEvery) {
		clear(top.unknown)
		top.unknownAt = top.readAt
	}
}

// request hedges the request so that an unresponsive broker does not block it: kgo sends each
// attempt to another broker or bootstrap address. After a failure it tries all of them, since only
// a bootstrap address leads to replaced brokers.
func (top *topology) request(p *poll) (metadata, error) {
	began, lastAnswer := time.Now(), top.brokers.monitor.LastAnswer
	ctx, cancel := p.waits.limit(p.ctx, top.config.BrokerDeadline, lastAnswer)
	defer cancel()
	attempts := len(top.config.Brokers) + len(p.brokers) + 1
	if p.before.Reached && !top.failed {
		attempts = min(attempts, usualMetadataAttempts)
	} else if err := top.client.UpdateSeedBrokers(top.config.Brokers...); err != nil { // drops their old connections
		return metadata{}, fmt.Errorf("reset the bootstrap addresses: %w", err)
	}
	known, first := top.live, brokerToAsk(top.live, top.isSlow)
	var routine atomic.Bool // cleared by the first attempt
	routine.Store(p.before.Reached && !top.invalid && len(known) > 0)
	attempt := func(ctx context.Context) (m metadata, err error) {
		if routine.Swap(false) {
			m, err = refreshMetadata(ctx, top.client, first, known)
		} else {
			m, err = discoverMetadata(ctx, top.client)
		}
		return m, causeOr(ctx, err)
	}
	// Once every broker has the request, another would only queue behind it. Brokers that answer nothing may have been replaced.
	isWorthHedging := func(started int) bool {
		hasAskedAll := started >= cmp.Or(len(known), len(top.config.Brokers))
		isAnswering := p.before.Reached && !top.failed || hasAnsweredSince(began, lastAnswer())
		return !hasAskedAll || !isAnswering || !top.config.hasLongWait()
	}
	return hedge(ctx, attempts, top.config.BrokerDeadline/time.Duration(max(attempts, usualMetadataAttempts)), isWorthHedging, attempt)
}

// brokerToAsk returns a random broker, and one that was not slow if there is any.
func brokerToAsk(live []brokerAddress, isSlow func(model.BrokerID) bool) model.BrokerID {
	candidates := slices.DeleteFunc(slices.Clone(live), func(b brokerAddress) bool { return isSlow(b.id) })
	if len(candidates) == 0 {
		candidates = live
	}
	if len(candidates) == 0 {
		return 0
	}
	return candidates[rand.N(len(candidates))].id
}

// hedge makes up to n attempts. It starts the next when one fails, or after headStart if isWorthIt agrees. It returns
// the first success, or all errors joined.
func hedge[R any](ctx context.Context, n int, headStart time.Duration, isWorthIt func(started int) bool, attempt func(context.Context) (R, error)) (R, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		value R
		err   error
	}
	results := make(chan result, n)
	start := func() {
		value, err := attempt(ctx)
		results <- result{value, err}
	}
	var failures []error
	wait := time.NewTimer(headStart)
	defer wait.Stop()
	started := 1
	go start()
	for len(failures) < n {
		select {
		case r := <-results:
			if r.err == nil {
				return r.value, nil
			}
			failures = append(failures, r.err)
		case <-wait.C:
			if !isWorthIt(started) {
				continue
			}
		}
		if started < n && ctx.Err() == nil {
			started++
			go start()
			wait.Reset(headStart)
		}
		if len(failures) == started {
			break
		}
	}
	var none R
	return none, errors.Join(failures...)
}

// unjoin reverses errors.Join.
func unjoin(err error) []error {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return joined.Unwrap()
	}
	return []error{err}
}

// countPartitions records the partition count of every topic. The snapshot cannot serve for this:
// filters, shards and sidecars leave out partitions that exist.
func (top *topology) countPartitions(topics topicList) {
	if len(top.config.Positions) == 0 {
		return
	}
	counts := make(map[string]int, len(topics))
	for _, t := range topics {
		counts[*t.Topic] = len(t.Partitions)
		if t.ErrorCode != 0 { // reported as a metadata problem
			counts[*t.Topic] = math.MaxInt
		}
	}
	top.partitionCounts = counts
}

// exists reports whether metadata lists a partition, watched or not. It serves external sources only.
func (top *topology) exists(key model.PartitionKey) bool {
	return top.parts.Get(key) != nil || int(key.Partition) < top.partitionCounts[key.Topic]
}
