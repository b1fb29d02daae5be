package disturbed

import (
	"math/rand/v2"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

const (
	poll    = 30 * time.Second
	polls   = 60
	step    = 5 * time.Second // between two batches, and between two commits
	perStep = 10              // records in a batch
	brokers = 3

	checkInterval = 97 * time.Second

	// Both topics keep records for this long, and are full when the exporters start.
	lifetime    = 30 * time.Minute
	segmentTime = 4 * time.Minute
	perMinute   = perStep * model.Offset(time.Minute/step)
)

// consumer is a group with one member that reads partition 0 of a topic.
type consumer struct {
	name, topic string
	behind      time.Duration // at the start
	perStep     model.Offset
	latest      bool // auto.offset.reset
	share       bool
	crashes     bool // its member may exit between ListGroups and DescribeGroups
	runs        func(since time.Duration) bool

	member    bool
	committed model.Offset
	missed    []gap
}

// gap is a range of offsets that a consumer did not read.
type gap struct {
	at       time.Duration
	from, to model.Offset
}

func always(time.Duration) bool { return true }

// consumers draws the groups of a topic.
func consumers(topic string, random *rand.Rand) []*consumer {
	between := func(from, to time.Duration) time.Duration { return from + time.Duration(random.Int64N(int64(to-from))) }
	minutes := func(from, to time.Duration) time.Duration { return between(from*time.Minute, to*time.Minute) }
	stops, crashes, resumes, up := minutes(2, 6), minutes(4, 12), minutes(20, 25), between(40*time.Second, 70*time.Second)
	all := []*consumer{
		{name: "healthy", perStep: 10 * perStep, runs: always},
		{name: "catching-up", behind: minutes(20, 24), perStep: 12, runs: always},
		{name: "slow-latest", behind: minutes(18, 26), perStep: 3, latest: true, runs: always},
		{name: "slow-earliest", behind: minutes(18, 26), perStep: 2, runs: always},
		{name: "slow-share", behind: minutes(18, 26), perStep: 2, share: true, runs: always},
		{name: "stopped", behind: minutes(12, 20), perStep: perStep, runs: func(d time.Duration) bool { return d < stops }},
		{name: "resumes", behind: minutes(20, 24), perStep: 8, latest: true, runs: func(d time.Duration) bool { return d < stops || d > resumes }},
		{name: "crash-loop", behind: minutes(14, 20), crashes: true, runs: func(d time.Duration) bool { return d < crashes && d%(up+poll) < up }},
	}
	for _, c := range all {
		c.name, c.topic = c.name+"@"+topic, topic
	}
	return all
}

// advance reads for one step from the log [start, end).
func (c *consumer) advance(since time.Duration, start, end model.Offset) {
	c.member = c.runs(since)
	if !c.member || c.perStep == 0 {
		return
	}
	if c.committed < start {
		to := start
		if c.latest {
			to = end - perStep
		}
		c.missed, c.committed = append(c.missed, gap{since, c.committed, to}), to
	}
	c.committed = min(c.committed+c.perStep, end)
}

// scenario is a cluster with producers and consumers. The seed decides all that they do.
type scenario struct {
	t       *testing.T
	cluster *fakebroker.Cluster
	began   time.Time
	// firstPoll shifts the polls against batches, commits and retention checks.
	firstPoll time.Duration

	mu     sync.Mutex
	groups map[string]*consumer
	ends   map[string]model.Offset
}

var topics = []string{"by-time", "by-size"}

func (s *scenario) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func newScenario(t *testing.T, seed uint64) *scenario {
	random := rand.New(rand.NewPCG(seed, 0))
	s := &scenario{t: t, began: time.Now(), groups: map[string]*consumer{}, ends: map[string]model.Offset{}}
	// No poll, sample or retention check coincides with a batch, so their order is the same in every run.
	s.firstPoll = time.Duration(random.IntN(30))*time.Second + 300*time.Millisecond
	var err error
	s.cluster, err = fakebroker.Start(t.Context(), fakebroker.Options{
		Brokers: brokers, Network: &kfake.VirtualNetwork{},
		CheckInterval: checkInterval, CheckTiming: time.Duration(random.Int64N(int64(checkInterval))).Truncate(time.Second) + 600*time.Millisecond,
	})
	s.must(err)
	segment := strconv.FormatInt(segmentTime.Milliseconds(), 10)
	s.must(s.cluster.CreateTopic(t.Context(), "by-time", 1, map[string]string{"segment.ms": segment, "retention.ms": strconv.FormatInt(lifetime.Milliseconds(), 10)}))
	s.must(s.cluster.CreateTopic(t.Context(), "by-size", 1, map[string]string{"segment.ms": segment, "retention.bytes": strconv.Itoa(batchBytes * int(lifetime/step))}))
	for i, topic := range topics {
		s.must(s.cluster.Kfake().MoveTopicPartition(topic, 0, int32(i)))
		for ago := lifetime; ago > 0; ago -= step {
			s.produce(topic, s.began.Add(-ago))
		}
		for _, c := range consumers(topic, random) {
			c.committed, c.member = s.ends[topic]-model.Offset(c.behind.Minutes()*float64(perMinute)), true
			s.must(s.cluster.Commit(t.Context(), c.name, topic, 0, c.committed))
			s.groups[c.name] = c
		}
	}
	return s
}

// batchBytes is the size of perStep empty records with their batch header.
const batchBytes = 61 + 7*perStep

func (s *scenario) produce(topic string, at time.Time) {
	records := make([]fakebroker.Record, perStep)
	for i := range records {
		records[i].Timestamp = model.InstantOf(at)
	}
	first, err := s.cluster.Produce(s.t.Context(), topic, 0, records...)
	s.must(err)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ends[topic] = first + perStep
}

// run plays the scenario until after the last poll, and calls each after every step.
func (s *scenario) run(each func()) {
	for since := time.Duration(0); since <= (polls+1)*poll; since += step {
		s.sleepUntil(since)
		for _, topic := range topics {
			s.produce(topic, time.Now())
			s.consume(topic, since)
		}
		each()
	}
}

func (s *scenario) sleepUntil(since time.Duration) { time.Sleep(time.Until(s.began.Add(since))) }

func (s *scenario) consume(topic string, since time.Duration) {
	start := model.Offset(s.cluster.Kfake().PartitionInfo(topic, 0).LogStartOffset)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.groups {
		if c.topic == topic {
			c.advance(since, start, s.ends[topic])
		}
	}
}

// showConsumers puts their members and offsets into a coordinator's response. The cluster has only their first commit.
// If exiting is true, members that crash have just done so.
func (s *scenario) showConsumers(response kmsg.Response, exiting bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch r := response.(type) {
	case *kmsg.ListGroupsResponse:
		for i := range r.Groups {
			g, c := &r.Groups[i], s.groups[r.Groups[i].Group]
			g.GroupState, g.ProtocolType = c.state(), "consumer"
			if c.share {
				g.GroupType, g.ProtocolType = "share", "share"
			}
		}
	case *kmsg.DescribeGroupsResponse:
		for i := range r.Groups {
			if c := s.groups[r.Groups[i].Group]; !c.crashes || !exiting {
				c.describe(&r.Groups[i])
			}
		}
	case *kmsg.OffsetFetchResponse:
		for _, g := range r.Groups {
			for _, topic := range g.Topics {
				topic.Partitions[0].Offset = int64(s.groups[g.Group].committed)
			}
		}
	case *kmsg.DescribeShareGroupOffsetsResponse:
		for i := range r.Groups {
			if g, c := &r.Groups[i], s.groups[r.Groups[i].GroupID]; g.ErrorCode != notCoordinator {
				g.ErrorCode, g.Topics = 0, []kmsg.DescribeShareGroupOffsetsResponseGroupTopic{{
					Topic:      c.topic,
					Partitions: []kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{{StartOffset: int64(c.committed), Lag: int64(s.ends[c.topic] - c.committed)}},
				}}
			}
		}
	}
}

func (c *consumer) state() string {
	if c.member {
		return "Stable"
	}
	return "Empty"
}

func (c *consumer) describe(g *kmsg.DescribeGroupsResponseGroup) {
	g.State, g.ProtocolType = c.state(), "consumer"
	if c.member {
		subscription := kmsg.ConsumerMemberMetadata{Topics: []string{c.topic}}
		assignment := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: c.topic, Partitions: []int32{0}}}}
		g.Members = []kmsg.DescribeGroupsResponseGroupMember{{MemberID: "m", ProtocolMetadata: subscription.AppendTo(nil), MemberAssignment: assignment.AppendTo(nil)}}
	}
}
