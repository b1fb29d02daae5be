package raised_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/habits"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/unread"
)

const (
	minute = model.Millis(60_000)
	hour   = 60 * minute
	day    = 24 * hour
	epoch  = model.Instant(1_800_000_000_000)

	recordSize = 1000
	alter      = `kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name orders `
)

var orders = model.PartitionKey{Topic: "orders"}

// cluster has one partition on two brokers, which gets a record a minute since the epoch and deletes none. It inherits
// a retention.ms of 10 hours. The group billing keeps up until it is stopped.
type cluster struct {
	t        *testing.T
	now      model.Instant
	interval model.Millis
	id       model.TopicID
	settings [2]model.Settings // by broker; the first leads
	stopped  map[string]model.Offset
	edit     func(*model.Snapshot)
	input    raised.Input // the settings, and the fields about protect
	readers  unread.Requirements

	predictor    *predictor.Predictor
	tracker      raised.Tracker
	habits       habits.History
	judge        verdict.Judge
	verdicts     []verdict.Verdict
	raises, kept []raised.Raise
	last         lowering.Poll
	changes      int
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, now: epoch.Add(8 * hour), interval: minute, id: model.TopicID{1}, stopped: map[string]model.Offset{}}
	c.predictor = predictor.New(predictor.Config{Poll: c.interval})
	c.configure(func(s *model.Settings) {
		*s = model.Settings{
			Policy: model.PolicyDelete, RetentionMs: 10 * hour, RetentionBytes: -1, SegmentMs: 10 * minute, SegmentBytes: 1 << 30,
			SegmentIndexBytes: 10 << 20, IndexIntervalBytes: 4096, TimestampType: model.CreateTime,
			RetentionMsSource: model.SourceStatic, RetentionBytesSource: model.SourceDefault,
		}
	})
	return c
}

// atRisk returns a cluster on which billing is eight hours behind.
func atRisk(t *testing.T, prepare ...func(*cluster)) *cluster {
	c := newCluster(t)
	for _, f := range prepare {
		f(c)
	}
	c.stopped["billing"] = 0
	c.run(10 * minute)
	return c
}

func (c *cluster) configure(change func(*model.Settings)) {
	change(&c.settings[0])
	change(&c.settings[1])
}

func (c *cluster) setAge(age model.Millis) {
	c.configure(func(s *model.Settings) { s.RetentionMs, s.RetentionMsSource = age, model.SourceTopic })
}

func (c *cluster) inheritAge(age model.Millis) {
	c.configure(func(s *model.Settings) { s.RetentionMs, s.RetentionMsSource = age, model.SourceStatic })
}

func (c *cluster) setSize(size model.Bytes) {
	c.configure(func(s *model.Settings) { s.RetentionBytes, s.RetentionBytesSource = size, model.SourceTopic })
}

func (c *cluster) end() model.Offset { return model.Offset(c.now.Sub(epoch) / minute) }

func (c *cluster) catchUp() { clear(c.stopped) }

func (c *cluster) snapshot() *model.Snapshot {
	s := &model.Snapshot{Started: c.now, At: c.now, Reached: true, Brokers: map[model.BrokerID]model.Broker{}, Groups: map[string]model.Group{}}
	topic := model.Topic{Name: orders.Topic, ID: c.id, Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{}}
	for id := range model.BrokerID(2) {
		s.Brokers[id] = model.Broker{ID: id, Up: true, Settings: model.ReadAt(model.BrokerSettings{CheckInterval: 5 * minute, OffsetsRetention: 365 * day}, c.now)}
		topic.Settings[id] = model.ReadAt(c.settings[id], c.now)
	}
	s.Topics = map[string]model.Topic{orders.Topic: topic}
	s.Partitions = model.PartitionsOf(model.Partition{
		Key: orders, TopicID: c.id, LeaderKnown: true, Replicas: []model.BrokerID{0, 1}, ISR: []model.BrokerID{0, 1},
		LogStart: model.ReadAt[model.Offset](0, c.now), End: model.ReadAt(c.end(), c.now), Oldest: model.ReadAt(model.OffsetAndTimestamp{Timestamp: epoch, Found: true}, c.now),
		Size: model.ReadAt(model.SizeRead{Bytes: recordSize * model.Bytes(c.end()), EndBefore: c.end(), EndAfter: c.end(), Still: true}, c.now),
	})
	offsets := map[string]model.Offset{"billing": c.end()}
	maps.Copy(offsets, c.stopped)
	for name, offset := range offsets {
		g := model.Group{Name: name, Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer", OffsetsRead: model.ReadAt(struct{}{}, c.now)}
		if _, stopped := c.stopped[name]; stopped {
			g.State = "Empty"
		}
		g.Offsets = model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{orders: model.ReadAt(model.Commit{Offset: offset}, c.now)})
		s.Groups[name] = g
	}
	if c.edit != nil {
		c.edit(s)
	}
	return s
}

func (c *cluster) poll() {
	c.now = c.now.Add(c.interval)
	s := c.snapshot()
	c.predictor.Observe(s, predictor.Rules{})
	for range 50 {
		var answers []model.LookupResult
		for _, q := range c.predictor.Lookups(10) {
			offset := model.Offset(max(0, (q.At.Sub(epoch)+minute-1)/minute))
			found := model.OffsetAndTimestamp{Offset: offset, Timestamp: epoch.Add(model.Millis(offset) * minute), Found: offset < c.end()}
			answers = append(answers, model.LookupResult{TimestampLookup: q, OffsetAndTimestamp: found, Asked: c.now})
		}
		if answers == nil {
			break
		}
		c.predictor.Learn(answers)
	}
	in := c.input
	in.Poll = lowering.Poll{Snapshot: s, Report: c.predictor.Report(c.now), Predictor: c.predictor, Readers: &c.readers, Interval: c.interval}
	c.last = in.Poll
	var changed bool
	update := c.habits.Update(s, in.Report, c.interval)
	c.verdicts = c.judge.Evaluate(verdict.Input{Snapshot: s, Report: in.Report, Judged: update.Add})
	c.habits = update.Finish(func(group, topic string) unread.Requirement { return c.readers.Of(s, group, topic) })
	in.Habits = c.habits
	if c.raises, c.kept, changed = c.tracker.Update(&in); changed {
		c.changes++
	}
	c.tracker.NoteRisks(&in.Poll, c.verdicts)
}

func (c *cluster) run(d model.Millis) {
	for until := c.now.Add(d); c.now < until; {
		c.poll()
	}
}

// restart keeps only what the tracker saves.
func (c *cluster) restart() {
	saved := c.tracker.Save()
	c.tracker, c.verdicts, c.predictor = raised.Tracker{}, nil, predictor.New(predictor.Config{Poll: c.interval})
	c.tracker.Restore(saved)
}

// want polls once, and expects a raise with that command, which is empty unless it is safe.
func (c *cluster) want(command string, phrases ...string) {
	c.t.Helper()
	c.poll()
	if len(c.raises) != 1 {
		c.t.Fatalf("the raises are %+v, want one", c.raises)
	}
	r := c.raises[0]
	if command != "" {
		command = alter + command
	}
	if r.Command.String() != command || r.Safe != (command != "") || r.Safe != (r.Strimzi != "") || r.Safe != strings.HasSuffix(r.Message, ":") {
		c.t.Errorf("got %+v\nwant the command %q", r, command)
	}
	if r.Settling != strings.Contains(r.Message, "would lose no records now") || r.Unknown != strings.Contains(r.Message, "is unknown: ") {
		c.t.Errorf("the fields contradict the message: %+v", r)
	}
	for _, phrase := range phrases {
		if !strings.Contains(r.Message, phrase) {
			c.t.Errorf("%q lacks %q", r.Message, phrase)
		}
	}
}

// restore polls once, and returns what the command rollback gets for the one raise.
func (c *cluster) restore(acceptLoss ...string) raised.Restore {
	c.t.Helper()
	c.poll()
	all := slices.Concat(c.raises, c.kept)
	if len(all) != 1 {
		c.t.Fatalf("the raises are %+v, want one", all)
	}
	return all[0].Restore(c.last.Snapshot, c.last.Report, disks.NewBudget(c.last.Snapshot), acceptLoss)
}

// recover lets all groups catch up, and then is like want.
func (c *cluster) recover(command string, phrases ...string) {
	c.t.Helper()
	c.catchUp()
	c.run(20 * minute)
	c.want(command, phrases...)
}

// wantNone expects no raise in the next polls.
func (c *cluster) wantNone() {
	c.t.Helper()
	for range 3 {
		if c.poll(); len(c.raises) > 0 {
			c.t.Fatalf("the raises are %+v, want none", c.raises)
		}
	}
}
