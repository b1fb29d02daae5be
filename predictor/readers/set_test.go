package readers_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/readers"
)

const (
	poll             = model.Millis(30_000)
	offsetsRetention = 20 * poll
)

// cluster has the group billing on the two partitions of the topic orders. Tests set its fields and then poll.
type cluster struct {
	logs    *logs.Set
	readers *readers.Set
	rules   readers.Rules
	now     model.Instant

	topicID    model.TopicID
	start, end model.Offset
	state      string                 // The group is not listed if this is empty.
	offsets    map[int32]model.Offset // The key is a partition.
}

// newCluster returns a cluster on which polls have seen the group read both partitions up to offset 50.
func newCluster() *cluster {
	c := &cluster{now: 1_700_000_000_000, topicID: model.TopicID{1}, end: 100, state: "Stable"}
	c.restart()
	for _, offset := range []model.Offset{30, 40, 50} {
		c.offsets = map[int32]model.Offset{0: offset, 1: offset}
		c.pollFor(poll)
	}
	return c
}

// restart replaces the sets by new ones, which load what the old ones save.
func (c *cluster) restart() {
	oldLogs, oldReaders := c.logs, c.readers
	c.logs = logs.NewSet(logs.Config{Poll: poll})
	c.readers = readers.NewSet(c.logs, poll, losses.MaxRecords)
	if oldLogs == nil {
		return
	}
	c.logs.Restore(oldLogs.Save())
	groups, pairs := oldReaders.Save()
	topicIDs := map[model.PartitionKey]model.TopicID{{Topic: "orders"}: c.topicID, {Topic: "orders", Partition: 1}: c.topicID}
	c.readers.Restore(c.now, groups, pairs, oldReaders.LossList().Copy(), topicIDs)
}

func (c *cluster) pollFor(period model.Millis) {
	for range period / poll {
		c.now = c.now.Add(poll)
		s := c.snapshot()
		c.readers.Observe(s, c.rules, c.logs.Observe(s))
		index := c.readers.NewIndex()
		for i := range index.Entries {
			index.Entries[i].RememberExpiry(c.now)
		}
	}
}

func (c *cluster) snapshot() *model.Snapshot {
	broker := model.BrokerSettings{CheckInterval: poll, OffsetsRetention: offsetsRetention, OffsetsCheck: poll}
	settings := map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(model.DefaultSettings(), c.now)}
	s := &model.Snapshot{
		Started: c.now, At: c.now, Reached: true,
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true, Settings: model.ReadAt(broker, c.now)}},
		Topics:  map[string]model.Topic{"orders": {Name: "orders", Partitions: 2, ID: c.topicID, Settings: settings}},
		Groups:  map[string]model.Group{},
	}
	g := model.Group{
		Name: "billing", Kind: model.KindClassic, State: c.state, ProtocolType: "consumer",
		OffsetsRead: model.ReadAt(struct{}{}, c.now), Offsets: &model.Offsets{},
	}
	var partitions []model.Partition
	for n := range int32(2) {
		key := model.PartitionKey{Topic: "orders", Partition: n}
		partitions = append(partitions, model.Partition{
			Key: key, TopicID: c.topicID, Leader: 1, LeaderKnown: true, LogStart: model.ReadAt(c.start, c.now), End: model.ReadAt(c.end, c.now),
		})
		if offset, committed := c.offsets[n]; committed {
			g.Offsets.Put(key, model.ReadAt(model.Commit{Offset: offset}, c.now))
		}
	}
	s.Partitions = model.PartitionsOf(partitions...)
	if c.state != "" {
		s.Groups[g.Name] = g
	}
	return s
}

// expire stops the group, and removes it once its offsets are due.
func (c *cluster) expire() {
	c.state = "Empty"
	c.pollFor(offsetsRetention + poll)
	c.state, c.offsets = "", nil
	c.pollFor(2 * poll)
}

// position is what the readers know of the group on partition 1.
type position struct {
	kind   string
	offset model.Offset
	lost   int64
}

func (c *cluster) position() position {
	for e := range c.readers.Index().On(c.logs.Topic("orders")[1]) {
		if e.Pair != nil {
			return positionOf(e.Pair)
		}
	}
	return position{kind: "none"}
}

func positionOf(pair *pairstate.Pair) position {
	p := position{offset: pair.Offset().Value, lost: pair.Losses().Lost}
	switch {
	case pair.HasOffset():
		p.kind = "committed"
	case pair.Expired():
		p.kind = "expired"
	case pair.Assumed():
		p.kind = "assumed"
	default:
		p.kind, p.offset = "none", 0
	}
	return p
}

func TestPositionFollowsTheOffsetAndSurvivesARestart(t *testing.T) {
	for name, test := range map[string]struct {
		happen func(*cluster)
		want   position
	}{
		"a commit moves it": {
			func(c *cluster) { c.offsets[1] = 70 },
			position{kind: "committed", offset: 70},
		},
		"retention passes it": {
			func(c *cluster) { c.start = 80 },
			position{kind: "committed", offset: 50, lost: 30},
		},
		"an expiry keeps it": {
			(*cluster).expire,
			position{kind: "expired", offset: 50},
		},
		"a commit after an expiry replaces it": {
			func(c *cluster) {
				c.expire()
				c.state, c.offsets = "Stable", map[int32]model.Offset{0: 50, 1: 51}
			},
			position{kind: "committed", offset: 51},
		},
		"an early removal is a deletion, which ends it": {
			func(c *cluster) {
				c.state = "Empty"
				c.pollFor(2 * poll)
				c.state, c.offsets = "", nil
			},
			position{kind: "none"},
		},
		"a required group goes on at the log end after a deletion of one offset": {
			func(c *cluster) {
				c.rules.IsRequired = func(string, string) bool { return true }
				c.state = "Empty"
				c.pollFor(2 * poll)
				delete(c.offsets, 1)
			},
			position{kind: "assumed", offset: 100},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster()
			test.happen(c)
			c.pollFor(3 * poll)
			if got := c.position(); got != test.want {
				t.Errorf("the position is %+v, want %+v", got, test.want)
			}
			c.restart()
			c.pollFor(poll)
			if got := c.position(); got != test.want {
				t.Errorf("after a restart the position is %+v, want %+v", got, test.want)
			}
		})
	}
}

func TestWhatRetentionDeletesAfterAnExpiryIsListed(t *testing.T) {
	c := newCluster()
	c.expire()
	c.start = 80
	c.pollFor(offsetsRetention)
	records := c.readers.Losses(c.now)
	if len(records) != 2 {
		t.Fatalf("there are %d loss records, want one for each partition", len(records))
	}
	for _, r := range records {
		if want := (losses.OffsetRange{From: 50, To: 80}); r.Deleted != want || !r.Expired {
			t.Errorf("partition %d has lost %v (after an expiry: %t), want %v", r.Partition, r.Deleted, r.Expired, want)
		}
	}
}
