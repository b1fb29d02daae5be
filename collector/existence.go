package collector

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/model"
)

// existence is what a broker says about a topic that is named to it. A list of all topics cannot tell these apart, because
// it omits a topic that is denied just like one that does not exist.
type existence uint8

const (
	topicUnanswered existence = iota
	topicExists
	topicAbsent
	topicDenied // A broker denies a topic whether or not it exists.
)

// askExistence asks a broker about some topics. It uses ListOffsets, because Metadata can create a topic that it names.
func askExistence(ctx context.Context, b *brokerClient, now func() model.Instant, topics []string) (map[string]existence, error) {
	if len(topics) == 0 {
		return nil, nil
	}
	work := &offsetWork{replica: replicaConsumer}
	for _, topic := range slices.Compact(slices.Sorted(slices.Values(topics))) {
		work.add(model.PartitionKey{Topic: topic}, timeLatest)
	}
	response, err := requestOffsets(ctx, b, now, work)
	answers := map[string]existence{}
	for a := range response.all {
		switch a.code {
		case 0, kerr.NotLeaderForPartition.Code, kerr.LeaderNotAvailable.Code, kerr.OffsetNotAvailable.Code:
			answers[a.key.Topic] = topicExists
		case kerr.UnknownTopicOrPartition.Code:
			answers[a.key.Topic] = topicAbsent
		case kerr.TopicAuthorizationFailed.Code:
			answers[a.key.Topic] = topicDenied
		}
	}
	return answers, err
}

// askAllBrokers returns the answer of each live broker about some topics.
func (p *poll) askAllBrokers(topics []string) (answers []map[string]existence) {
	if len(topics) == 0 {
		return nil
	}
	work := map[model.BrokerID][]string{}
	for id := range p.brokers {
		work[id] = topics
	}
	for _, o := range fanOutIsolated(p, work, askExistence) {
		answers = append(answers, o.result)
	}
	return answers
}

// LacksTopic reports whether every live broker says that a topic does not exist. One is not enough, because a broker that
// has just started knows no topics. The result is false for a topic that the filters exclude or an ACL hides.
func (c *Collector) LacksTopic(ctx context.Context, now func() model.Instant, topic string) bool {
	c.polling.Lock()
	defer c.polling.Unlock()
	if !c.topology.includes(topic) {
		return false
	}
	p := newPoll(ctx, c, now, c.config.waitsOfLookups(ctx, c.previousPoll))
	defer p.cancel()
	answers := p.askAllBrokers([]string{topic})
	isInDoubt := slices.ContainsFunc(answers, func(answer map[string]existence) bool { return answer[topic] != topicAbsent })
	return len(answers) > 0 && !isInDoubt
}
