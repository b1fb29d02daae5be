package predictor

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"

	"kafka-retention-exporter/internal/partmap"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/audit"
	"kafka-retention-exporter/predictor/internal/calibration"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/losstime"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// Config configures a Predictor.
type Config struct {
	Poll           model.Millis // poll interval; 30 s unless positive
	ClockTolerance model.Millis // subtracted from every floor; 0 if negative
	// BackgroundLookups, if positive, limits the mean number of timestamp lookups per poll that map logs on which no
	// record is at risk. Beyond that, this many logs on which a group lags are mapped at a time. It has no effect on a
	// cluster with at most that many partitions.
	BackgroundLookups int
	// PackReports saves most of a Report's memory. Its forecasts and outlooks can then be read only through its methods.
	PackReports bool
}

const defaultPoll = 30_000

// Predictor turns polls into forecasts. It has no clock, does no I/O and is used from one goroutine.
type Predictor struct {
	cfg        Config
	snapshot   *model.Snapshot
	partitions partmap.Map[partition]
	pairs      pairs
	groups     *expiry.Groups
	saved      savedState
	losses     lossRecords
	turns      turns

	required  requirements
	firstPoll model.Instant          // when it began
	compared  map[model.PairKey]bool // see compareOnce

	// These describe the last poll.
	partlyCommitted []groupTopic        // where a group has offsets on only some partitions
	deletedNow      map[groupTopic]bool // where an offset has just been deleted
	siblings        map[string]siblings // by topic; filled on demand

	// Shared by all partitions.
	timings  checktime.Brokers
	settings logstate.SettingsCache
	errors   calibration.Pool
	auditor  *audit.Auditor
	score    *score

	lookups    lookupQueue
	index      index
	forecaster forecaster
}

// partition joins the model of a log with the record of its forecasts.
type partition struct {
	key           model.PartitionKey
	state         logstate.Partition
	samples       audit.Samples
	errors        calibration.Errors
	lookups       lookupStatus
	rank          int                       // in index.sorted
	failoverStart model.Maybe[model.Offset] // as of the last poll
}

// subject returns the zero Subject for nil.
func (p *partition) subject() audit.Subject {
	if p == nil {
		return audit.Subject{}
	}
	return audit.Subject{State: &p.state, Samples: &p.samples, Errors: &p.errors}
}

// New returns an empty predictor.
func New(cfg Config) *Predictor {
	cfg.Poll, cfg.ClockTolerance = cmp.Or(max(0, cfg.Poll), defaultPoll), max(0, cfg.ClockTolerance)
	s, groups, waiting := &score{}, expiry.NewGroups(), turns{}
	return &Predictor{
		cfg: cfg, groups: groups, turns: waiting, saved: newSavedState(0),
		compared: map[model.PairKey]bool{}, deletedNow: map[groupTopic]bool{}, siblings: map[string]siblings{},
		timings: checktime.Brokers{}, settings: logstate.SettingsCache{}, errors: calibration.Pool{},
		auditor: audit.New(s, cfg.ClockTolerance), score: s,
		forecaster: forecaster{
			estimator: losstime.New(cfg.ClockTolerance), lastingSurge: losstime.NewForLastingSurge(cfg.ClockTolerance), groups: groups, turns: waiting,
		},
	}
}

// Observe takes one poll. Logs come first, so that each committed offset is compared with a log start read before it.
func (p *Predictor) Observe(s *model.Snapshot) {
	switch old := p.snapshot; {
	case old == nil:
	case old.ClusterID != "" && s.ClusterID != "" && s.ClusterID != old.ClusterID:
		*p = *New(p.cfg) // a standby cluster took over; its different offsets are no loss
	case s.Started < old.Started:
		p.forgetTimes()
	}
	previous := p.snapshot
	if previous == nil {
		p.firstPoll = s.Started
	}
	clear(p.siblings)
	s = p.withUnreadableSources(s)
	p.snapshot, p.lookups.planned, p.index.described = s, false, false
	p.settings.Trim(len(s.Topics))
	p.losses.trim(s.At)
	p.observePartitions(s, previous)
	p.auditor.Explain(s, func(key model.PartitionKey) audit.Subject { return p.partitions.Get(key).subject() })
	p.observeDeletedTopics(s)
	earlier := len(p.losses.all)
	for _, m := range p.required.offsets {
		p.recallCommit(m)
	}
	p.groups.Observe(s, p.cfg.Poll, p.pairs.commits)
	p.observePairs(s)
	if gone := p.groups.ForgetGone(s.At); len(gone) > 0 {
		maps.DeleteFunc(p.saved.pairs, func(key model.PairKey, _ PairMemory) bool { return gone[key.Group] })
	}
	p.restoreWithoutOffsets(s)
	p.retireReplacedGroups(s)
	p.completePositions()
	p.losses.renumberFrom(earlier)
	p.losses.markRewound(&p.pairs)
	if p.pairs.anyWithoutOffset() {
		p.pairs.deleteFunc(p.dropWithGroup)
	}
	maps.DeleteFunc(p.timings, func(id model.BrokerID, _ *checktime.Timing) bool { return !has(s.Brokers, id) })
}

// dropWithGroup reports whether to drop a pair. It outlives its committed offset, so that its counters do not restart,
// but not its group. An expired offset waits in p.saved, to show what the group skips if it returns.
func (p *Predictor) dropWithGroup(key model.PairKey, q *pairstate.Pair) bool {
	if p.groups.Get(key.Group) != nil {
		return false
	}
	if q.Expired() && !retired(q) && q.Consumer().SeenReading() && p.groups.Gone(key.Group) {
		p.saved.pairs[key] = savePair(key, q, p.saved.at)
	}
	return true
}

// forgetTimes drops all that was dated by a clock that has since been set back.
func (p *Predictor) forgetTimes() {
	for _, part := range p.partitions.All() {
		part.state.Log().ForgetTimes()
		part.samples = audit.Samples{}
	}
	for _, q := range p.pairs.all {
		q.Consumer().ForgetTimes()
	}
	clear(p.timings)
}

// observePartitions goes by key, and so reads memory sequentially. Partitions with a deletion follow, shuffled
// with the poll time as the seed, because the pool keeps only the last of their forecast errors.
func (p *Predictor) observePartitions(s, previous *model.Snapshot) {
	var advanced []*partition
	known := 0
	for _, part := range p.partitions.All() {
		f, polled := s.Partitions[part.key]
		if !polled {
			continue
		}
		known++
		if start, _ := f.LogStart.Get(); start > part.state.Log().Start() {
			advanced = append(advanced, part)
		} else {
			p.observePartition(part, &f, previous)
		}
	}
	for _, i := range rand.New(rand.NewPCG(uint64(s.At), 0)).Perm(len(advanced)) {
		p.observePartition(advanced[i], new(s.Partitions[advanced[i].key]), previous)
	}
	if known < len(s.Partitions) {
		added := slices.DeleteFunc(slices.Collect(maps.Keys(s.Partitions)), func(key model.PartitionKey) bool { return p.partitions.Get(key) != nil })
		slices.SortFunc(added, model.PartitionKey.Compare)
		for _, key := range added {
			f := s.Partitions[key]
			p.observePartition(p.addPartition(key), &f, previous)
		}
	}
}

func (p *Predictor) addPartition(key model.PartitionKey) *partition {
	part := &partition{key: key, state: logstate.New(p.cfg.Poll), errors: p.errors.NewErrors()}
	p.partitions.Put(key, part)
	p.index.stale = true
	return part
}

// restorePartition starts a partition from its checkpoint, if it has one. That can only be checked against a
// high watermark, so it is repeated until a poll has one.
func (p *Predictor) restorePartition(part *partition, f *model.Partition) {
	c, saved := p.saved.partitions[part.key]
	if !saved {
		return
	}
	part.state, part.errors = logstate.New(p.cfg.Poll), p.errors.NewErrors()
	sameTopic := part.state.Restore(&c, f)
	if sameTopic {
		part.errors.Restore(&c)
	}
	if _, hasEnd := f.End.Get(); hasEnd || !sameTopic {
		delete(p.saved.partitions, part.key)
	}
}

func (p *Predictor) observePartition(part *partition, f *model.Partition, previous *model.Snapshot) {
	p.restorePartition(part, f)
	if part.state.ObserveTopic(f.TopicID) {
		part.samples, part.errors = audit.Samples{}, p.errors.NewErrors()
	}
	if previous != nil {
		p.auditor.BeforePoll(part.subject(), f, previous.At, p.snapshot.At)
	}
	advance := part.state.Observe(p.snapshot, f, p.timings, p.settings)
	p.auditor.AfterPoll(part.subject(), p.snapshot, previous, f, advance)
	part.failoverStart = failoverStart(p.snapshot, f, p.cfg.Poll)
}

func (p *Predictor) observePairs(s *model.Snapshot) {
	var activity pairstate.GroupActivity
	var keys []model.PartitionKey
	var backlogs []backlog
	p.pairs.withOffset, p.partlyCommitted = 0, p.partlyCommitted[:0]
	clear(p.turns)
	for _, listing := range p.groups.Listed {
		g := listing.Group
		poll := pairstate.Poll{Snapshot: s, Group: g, PreviousRead: listing.PreviousRead, Absence: listing.Absence}
		keys = slices.AppendSeq(keys[:0], maps.Keys(g.Offsets))
		slices.SortFunc(keys, model.PartitionKey.Compare) // to read and allocate memory sequentially
		for from, to := 0, 0; from < len(keys); from = to {
			for to < len(keys) && keys[to].Topic == keys[from].Topic {
				to++
			}
			backlogs = p.observeTopicOfGroup(&poll, keys[from:to], &activity, backlogs[:0])
			p.turns.observe(backlogs, s.Started)
		}
		activity.Apply(g)
	}
	if p.pairs.anyWithoutOffset() {
		p.pairs.deleteFunc(p.observeMissingOffset)
	}
}

// observeTopicOfGroup takes a group's offsets on some partitions of one topic. It appends their backlogs to a list.
func (p *Predictor) observeTopicOfGroup(poll *pairstate.Poll, keys []model.PartitionKey, activity *pairstate.GroupActivity, backlogs []backlog) []backlog {
	g := poll.Group
	on := groupTopic{g.Name, keys[0].Topic}
	required := p.required.holds(on)
	if len(keys) < int(p.snapshot.Topics[on.topic].Partitions) {
		p.partlyCommitted = append(p.partlyCommitted, on)
	}
	for _, poll.Key = range keys {
		part := p.partitions.Get(poll.Key)
		if part == nil {
			continue
		}
		key := on.on(part)
		q := p.pair(key)
		q.SetRequired(required)
		poll.Partition, poll.Commit, poll.Retired = &part.state, g.Offsets[poll.Key], retired(q)
		part.state.DateAppends()
		if old := part.state.Replaced(q.Offset().Topic); old != nil {
			p.excuseRecomputed(key, q, old.End)
		}
		p.losses.record(key, g, q.Observe(poll))
		activity.Add(q, poll)
		if q.HasOffset() {
			p.pairs.withOffset++
		}
		if b, behind := backlogOf(q, part.state.Log()); behind && !pairstate.ConsumersLeft(g) {
			backlogs = append(backlogs, b)
		}
	}
	return backlogs
}

// observeMissingOffset updates a pair if the poll has no offset for it, and reports whether to drop it.
func (p *Predictor) observeMissingOffset(key model.PairKey, q *pairstate.Pair) (drop bool) {
	if has(p.snapshot.Groups[key.Group].Offsets, key.PartitionKey) {
		return false
	}
	drop = !removedEarlier(q.Offset(), p.snapshot.At, p.cfg.Poll) && p.countRecreation(key, q)
	p.observeNoOffset(key, q)
	return drop
}

// observeNoOffset also decides, when an offset is first missing, whether it expired or was deleted.
func (p *Predictor) observeNoOffset(key model.PairKey, q *pairstate.Pair) {
	q.SetRequired(p.required.holds(groupTopicOf(key)))
	if o := q.Offset(); o.Known && !o.Removed {
		var written model.Maybe[model.Instant] // weak evidence, so it counts only if polls saw the offset go
		removedUnseen := p.snapshot.At.Sub(o.ReadAt) > 2*removedEarlierPolls*p.cfg.Poll
		// An operator can move an offset past recent records without postponing its expiry.
		inDoubt := q.Required() && !q.LastCommit().HasEpoch()
		if part := p.partitions.Get(key.PartitionKey); part != nil && part.state.ID() == o.Topic && !removedUnseen && !inDoubt {
			written = part.state.Log().WrittenBefore(o.Value)
		}
		if p.groups.CannotExpire(key.Group, q.LastCommit().On(key.Topic), written, p.snapshot.At) {
			q.LastCommit().MarkDeleted()
			p.deletedNow[groupTopicOf(key)] = true
		}
	}
	q.ObserveNoOffset()
}

// pair returns a pair, restoring or creating it if necessary.
func (p *Predictor) pair(key model.PairKey) *pairstate.Pair {
	q := p.pairs.get(key)
	if q == nil {
		q = p.saved.takePair(key)
		p.pairs.add(key, q)
	}
	return q
}

func has[K comparable, V any](m map[K]V, key K) bool {
	_, ok := m[key]
	return ok
}
