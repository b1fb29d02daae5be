package main

import (
	"fmt"
	"time"
)

// size describes a cluster in which every group reads TopicsPerGroup adjacent topics.
type size struct{ Topics, PartitionsPerTopic, Groups, TopicsPerGroup int }

func (s size) partitions() int  { return s.Topics * s.PartitionsPerTopic }
func (s size) groupTopics() int { return s.Groups * s.TopicsPerGroup }
func (s size) pairs() int       { return s.groupTopics() * s.PartitionsPerTopic }

// String returns partitions x groups x partitions per group.
func (s size) String() string {
	return fmt.Sprintf("%dx%dx%d", s.partitions(), s.Groups, s.TopicsPerGroup*s.PartitionsPerTopic)
}

// defaultInterval is the default of --poll.interval.
const defaultInterval = 30 * time.Second

// scenario sets the size and length of a run on a real broker.
type scenario struct {
	size
	interval                               time.Duration // of polls, scrapes and rule evaluations
	startupPolls, calmPolls, incidentPolls int
	keepUpPolls                            int

	// These are nil for the default configs and for calmLag.
	topicConfigs map[string]*string
	lag          func(group int) int64
}

// slotsPerInterval is the number of contenders.
const slotsPerInterval = 3

// slot is one contender's share of the interval.
func (s scenario) slot() time.Duration { return s.interval / slotsPerInterval }

// fullScenario has five calm minutes, which cover every periodic read but that of non-urgent sizes.
func fullScenario() scenario {
	return scenario{size: shapes[0].size, interval: defaultInterval, startupPolls: 10, calmPolls: 10, incidentPolls: 5, keepUpPolls: 40}
}

// quickScenario ends its calm phase over two minutes after the first polls. For that long, the
// rules keep an alert pending for the forecasts that those polls lack.
func quickScenario() scenario {
	return scenario{size: size{20, 10, 10, 2}, interval: 9 * time.Second, startupPolls: 5, calmPolls: 13, incidentPolls: 2, keepUpPolls: 4}
}
