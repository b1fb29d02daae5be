package logs

import (
	"maps"
	"math/rand/v2"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/partmap"
	"kafka-retention-exporter/predictor/internal/calibration"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/logs/audit"
)

// Config configures a Set. predictor.Config describes the fields.
type Config struct {
	Poll, ClockTolerance model.Millis
	BackgroundLookups    int
}

// Set holds the polled partitions of a cluster.
//
// Invariant: after Observe, partitions holds exactly the partitions of snapshot, and each has its Rank.
type Set struct {
	cfg        Config
	snapshot   *model.Snapshot // snapshot is the last poll, or nil before the first.
	partitions partmap.Map[Partition]
	order      *Order // order is nil from a change of the partitions until Observe has ranked them.
	// saved has the checkpoints from the state file and those of deleted topics, until a poll finds their partitions.
	saved   map[model.PartitionKey]checkpoint.Partition
	lookups lookupQueue
	// previousStarts has the result of PreviousStart for the logs whose start may have risen in the last poll.
	previousStarts map[*Partition]model.Offset

	// All partitions share the following fields.
	timings  checktime.Brokers
	settings logstate.SettingsCache
	errors   calibration.Pool
	auditor  *audit.Auditor
}

// Partition holds what the predictor knows about one partition: the model of its log, and how accurate its past
// forecasts were. It is created when a poll first lists the partition, and removed by the first poll that lacks it.
// If the topic is re-created, State, samples and errors start over.
type Partition struct {
	Key     model.PartitionKey
	State   logstate.Partition
	samples audit.Samples
	errors  calibration.Errors
	lookups lookupStatus
	Rank    int // Rank is the partition's position in Set.All.
	// failoverStart is the highest log start offset among the in-sync replicas, as of the last poll. It is -1 if
	// unknown, because a model.Maybe would move the struct into a larger size class.
	failoverStart model.Offset
}

// subject returns the parts of the partition that are needed to compare its past forecasts with actual deletions. A nil
// partition gives the zero Subject.
func (p *Partition) subject() audit.Subject {
	if p == nil {
		return audit.Subject{}
	}
	return audit.Subject{State: &p.State, Samples: &p.samples, Errors: &p.errors}
}

// NewSet returns a set without partitions.
func NewSet(cfg Config) *Set {
	return &Set{
		cfg:      cfg,
		saved:    map[model.PartitionKey]checkpoint.Partition{},
		timings:  checktime.Brokers{},
		settings: logstate.SettingsCache{},
		errors:   calibration.Pool{},
		auditor:  audit.New(cfg.ClockTolerance),
	}
}

// Get returns a partition, or nil if the last poll lacked it.
func (ls *Set) Get(key model.PartitionKey) *Partition { return ls.partitions.Get(key) }

// Topic returns the partitions of a topic in order.
func (ls *Set) Topic(name string) []*Partition { return ls.partitions.Topic(name) }

// All returns the partitions in key order.
func (ls *Set) All() []*Partition { return ls.partitions.All() }

// PreviousStart returns a partition's log start offset before the last poll, or the present one if that is unknown.
func (ls *Set) PreviousStart(part *Partition) model.Offset {
	start, isKnown := ls.previousStarts[part]
	return model.MaybeOf(start, isKnown).Or(part.State.Log().Start())
}

// Order returns the ranks of the partitions.
func (ls *Set) Order() *Order { return ls.order }

// Timing returns what is known of when a broker runs its retention checks, or nil.
func (ls *Set) Timing(broker model.BrokerID) *checktime.Timing { return ls.timings[broker] }

// Auditor returns what compares the forecasts with the deletions that follow.
func (ls *Set) Auditor() *audit.Auditor { return ls.auditor }

// Observe updates the partitions with one poll. It removes those that the poll lacks, and returns them.
func (ls *Set) Observe(s *model.Snapshot) (removed map[model.PartitionKey]*Partition) {
	previous := ls.snapshot
	ls.snapshot, ls.previousStarts = s, map[*Partition]model.Offset{}
	ls.lookups.forgetPlan()
	ls.settings.Trim(len(s.Topics))
	ls.observePartitions(s, previous)
	ls.auditor.ExplainViolations(s, func(key model.PartitionKey) audit.Subject { return ls.Get(key).subject() })
	maps.DeleteFunc(ls.timings, func(id model.BrokerID, _ *checktime.Timing) bool {
		_, exists := s.Brokers[id]
		return !exists
	})

	if pollLacksSome := len(ls.All()) > s.Partitions.Len(); pollLacksSome {
		removed, ls.order = map[model.PartitionKey]*Partition{}, nil
		ls.partitions.DeleteFunc(func(part *Partition) bool {
			if !s.Partitions.Has(part.Key) {
				removed[part.Key] = part
			}
			return removed[part.Key] != nil
		})
	}
	if ls.order == nil {
		keys := make([]model.PartitionKey, len(ls.All()))
		for rank, part := range ls.All() {
			part.Rank, keys[rank] = rank, part.Key
		}
		ls.order = NewOrder(keys)
	}
	return removed
}

// ForgetTimes drops the histories that are dated by the exporter's clock, after that clock was set back.
func (ls *Set) ForgetTimes() {
	for _, part := range ls.All() {
		part.State.Log().ForgetPollHistory()
		part.samples = audit.Samples{}
	}
	clear(ls.timings)
}

// observePartitions updates every polled partition, and adds the new ones. It visits them in key order, which reads
// memory sequentially.
//
// Partitions whose log start offset has advanced are updated later, in a random order that is seeded with the poll time.
// Each of them adds forecast errors to a shared pool that keeps only the newest, so a fixed order would bias the pool.
func (ls *Set) observePartitions(s, previous *model.Snapshot) {
	var advanced []*Partition
	known := 0
	for _, part := range ls.partitions.All() {
		polled, ok := s.Partitions.Lookup(part.Key)
		if !ok {
			continue
		}
		known++
		if start, _ := polled.LogStart.Get(); start > part.State.Log().Start() {
			advanced = append(advanced, part)
			if before, isKnown := part.State.Log().StartRead().Get(); isKnown {
				ls.previousStarts[part] = before
			}
		} else {
			ls.observePartition(part, &polled, previous)
		}
	}
	random := rand.New(rand.NewPCG(uint64(s.At), 0))
	for _, i := range random.Perm(len(advanced)) {
		polled := s.Partitions.Get(advanced[i].Key)
		ls.observePartition(advanced[i], &polled, previous)
	}
	if known < s.Partitions.Len() {
		ls.observeNewPartitions(s, previous)
	}
}

// observeNewPartitions adds and updates, in key order, the polled partitions that the predictor does not have yet.
func (ls *Set) observeNewPartitions(s, previous *model.Snapshot) {
	var added []model.PartitionKey
	for key := range s.Partitions.All {
		if ls.partitions.Get(key) == nil {
			added = append(added, key)
		}
	}
	slices.SortFunc(added, model.PartitionKey.Compare)
	for _, key := range added {
		polled := s.Partitions.Get(key)
		ls.observePartition(ls.addPartition(key), &polled, previous)
	}
}

func (ls *Set) addPartition(key model.PartitionKey) *Partition {
	part := &Partition{Key: key, State: logstate.New(ls.cfg.Poll), errors: ls.errors.NewErrors()}
	ls.partitions.Put(key, part)
	ls.order = nil
	return part
}

// restorePartition starts a partition from its checkpoint, if it has one. A checkpoint can only be validated against a
// high watermark, so it is kept, and restored again at each poll, until a poll has read the high watermark.
func (ls *Set) restorePartition(part *Partition, polled *model.Partition) {
	saved, ok := ls.saved[part.Key]
	if !ok {
		return
	}
	part.State = logstate.New(ls.cfg.Poll)
	part.errors = ls.errors.NewErrors()
	upgradePartition(&saved)
	sameTopic := part.State.Restore(&saved, polled)
	if sameTopic {
		ls.previousStarts[part] = saved.Start
		part.errors.Restore(&saved)
	}
	if _, hasEnd := polled.End.Get(); hasEnd || !sameTopic {
		delete(ls.saved, part.Key)
	}
}

// observePartition updates one partition with what the poll read of it, and lets the auditor compare earlier forecasts
// with any deletion. previous is the poll before, or nil at the first poll.
func (ls *Set) observePartition(part *Partition, polled *model.Partition, previous *model.Snapshot) {
	ls.restorePartition(part, polled)
	recreated := part.State.ObserveTopic(polled.TopicID)
	if recreated {
		part.samples = audit.Samples{}
		part.errors = ls.errors.NewErrors()
	}
	if previous != nil {
		ls.auditor.BeforePoll(part.subject(), polled, previous.At, ls.snapshot.At)
	}
	advance := part.State.Observe(ls.snapshot, polled, ls.timings, ls.settings)
	ls.auditor.AfterPoll(part.subject(), ls.snapshot, previous, polled, advance)
	part.failoverStart = failoverStart(ls.snapshot, polled, ls.cfg.Poll).Or(-1)
}

// failoverStart returns the highest log start offset among the in-sync replicas. Each replica applies retention to its
// own segments, and a new leader keeps its own log start offset, so a failover can raise that offset to this value. The
// result is unknown unless all in-sync followers have responded recently.
func failoverStart(s *model.Snapshot, polled *model.Partition, poll model.Millis) model.Maybe[model.Offset] {
	highest, known := polled.LogStart.Get()
	if !known || !polled.LeaderKnown || len(polled.ISR) == 0 {
		return model.Maybe[model.Offset]{}
	}
	for _, id := range polled.ISR {
		if id == polled.Leader {
			continue
		}
		start, read := polled.FollowerLogStart[id].Get()
		_, responds := s.Brokers[id].LastAnswer.FreshSince(s.Started.Add(-silentPolls * poll))
		if !read || !responds {
			return model.Maybe[model.Offset]{}
		}
		highest = max(highest, start)
	}
	return model.Known(highest)
}
