package disks

import (
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/topicconfig"
)

// All raises together take at most usableShare of a disk's free space. A raise that must shrink is found in shrinkSteps bisections,
// and is dropped unless it multiplies a limit by leastGain.
const (
	usableShare = 0.8
	shrinkSteps = 40
	leastGain   = 1.1
)

// disk is a file system of the brokers. All sizes are in bytes.
type disk struct {
	dirs []LogDir
	// room is what raises may still take. waiting counts the topics that have yet to get their share, and wanted is what they ask for.
	room, wanted float64
	waiting      int
}

// Budget is the free space that the raises of one poll share. Each topic requests a raise, and then each is granted one.
type Budget []*disk

// NewBudget returns the budget of the brokers that report their free space.
func NewBudget(s *model.Snapshot) (budget Budget) {
	var dirs []LogDir
	for _, id := range slices.Sorted(maps.Keys(s.Brokers)) {
		broker := s.Brokers[id]
		host := broker.Address[:max(0, strings.LastIndex(broker.Address, ":"))]
		for _, path := range slices.Sorted(maps.Keys(broker.Dirs)) {
			volume := broker.Dirs[path]
			total, _ := volume.Total.Get()
			if usable, known := volume.Usable.Get(); known {
				dirs = append(dirs, LogDir{Broker: id, Host: host, Path: path, Total: total, Usable: usable, Sizes: volume.Replicas})
			}
		}
	}
	for _, shared := range ByFileSystem(dirs) {
		budget = append(budget, &disk{dirs: shared, room: usableShare * float64(shared[0].Usable)})
	}
	return budget
}

// fullestOf returns the disk of a broker with the least free space, on which a replica that no log dir lists is assumed to be.
func (b Budget) fullestOf(broker model.BrokerID) (fullest *disk) {
	for _, d := range b {
		isOfBroker := slices.ContainsFunc(d.dirs, func(dir LogDir) bool { return dir.Broker == broker })
		if isOfBroker && (fullest == nil || d.dirs[0].Usable < fullest.dirs[0].Usable) {
			fullest = d
		}
	}
	return fullest
}

// replica is a log and its disk, which is nil if the free space there is unknown.
type replica struct {
	Log
	disk *disk
}

// under returns the log as it would be with other limits.
func (r replica) under(limits topicconfig.Limits) Log {
	r.Settings = limits.Apply(r.Settings)
	return r.Log
}

// growthUnder returns how much more disk space the log takes at its steady size under some limits. It is 0 if no limit bounds
// that size, or if the broker never removes the files, because no raise then changes what the log takes.
func (r replica) growthUnder(limits topicconfig.Limits) model.Bytes {
	if r.Settings.FileDeleteDelay >= model.UnlimitedAge {
		return 0
	}
	growth, _ := r.under(limits).Growth()
	return growth
}

// Topic has the replicas of a topic in a budget. In the raises that its methods take, a limit of 0 stays as it is.
type Topic struct {
	limits    topicconfig.Limits
	replicas  []replica
	hasGrown  bool              // hasGrown is set once a poll has seen records arrive on some partition.
	hasRate   bool              // hasRate is set if the rate to plan with is known.
	isBatch   bool              // isBatch is that of Rate.
	hasSizes  bool              // hasSizes is set if a leader has reported the size of its log.
	lacksSize bool              // lacksSize is set if some partition is forecast by offsets. The free space of its disks counts as unknown.
	requested map[*disk]float64 // requested is the cost of the raise that it waits for.
}

// Topic returns the replicas of a topic that has some limits at present.
func (b Budget) Topic(s *model.Snapshot, report *forecast.Report, traffic TrafficOf, name string, limits topicconfig.Limits) *Topic {
	replicasOfFirst := s.Partitions.Get(model.PartitionKey{Topic: name}).Replicas
	t := &Topic{limits: limits, replicas: make([]replica, 0, int(s.Topics[name].Partitions)*len(replicasOfFirst))}
	rates := traffic.Rates(s, report, name)
	for n := range s.Topics[name].Partitions {
		key := model.PartitionKey{Topic: name, Partition: n}
		partition := s.Partitions.Get(key)
		partition.Key = key // The snapshot may lack the partition.
		outlook, _ := report.Outlook(key)
		t.hasGrown = t.hasGrown || outlook.Rose.IsKnown()
		t.hasRate, t.isBatch = t.hasRate || rates[n].Planned.IsKnown(), rates[n].isBatch
		settings, _ := s.Topics[name].Settings[partition.Leader].Get()
		if outlook.Basis.Has(logs.Offsets) && !hasOwnLocalLimit(settings) { // Any size that the brokers have given is out of date, or only that of a part.
			t.replicas = append(t.replicas, replica{Key: key, Settings: model.DefaultSettings()})
			t.lacksSize = true
			continue
		}
		add := func(broker model.BrokerID, size model.Bytes, d *disk) {
			log := logOf(s, &partition, &outlook, report.At, broker, size)
			t.replicas = append(t.replicas, replica{log.plannedWith(rates[n], &outlook), d})
		}
		unlisted := slices.Clone(partition.Replicas)
		for _, d := range b {
			for _, dir := range d.dirs {
				if size, isListed := dir.Sizes[key]; isListed {
					add(dir.Broker, size, d)
					unlisted = slices.DeleteFunc(unlisted, func(id model.BrokerID) bool { return id == dir.Broker })
				}
			}
		}
		ofLeader, hasSize := partition.Size.Get()
		t.hasSizes = t.hasSizes || hasSize
		for _, id := range unlisted {
			add(id, ofLeader.Bytes, b.fullestOf(id))
		}
	}
	return t
}

// hasOwnLocalLimit reports whether a log is tiered, and a limit that no raise changes bounds its part on the disk.
func hasOwnLocalLimit(s model.Settings) bool {
	return s.Tiered && !s.RemoteCopyDisabled && (s.LocalRetentionMs >= 0 || s.LocalRetentionBytes >= 0)
}

// LacksSize reports whether the size of some log is unknown, and so what a raise costs.
func (t *Topic) LacksSize() bool { return t.lacksSize }

// HighestRate returns the bytes per second of the replica that grows fastest.
func (t *Topic) HighestRate() (rate float64) {
	for _, r := range t.replicas {
		rate = max(rate, r.Rate.Or(0))
	}
	return rate
}

// FreeSpaceIsKnown reports whether the free space is known for every replica.
func (t *Topic) FreeSpaceIsKnown() bool {
	return len(t.replicas) > 0 && !slices.ContainsFunc(t.replicas, func(r replica) bool { return r.disk == nil })
}

// Extra returns how much more all replicas keep after a raise than under the present limits. One without a bound counts as 0.
func (t *Topic) Extra(raised topicconfig.Limits) (sum model.Bytes) {
	for _, r := range t.replicas {
		if before, bounded := r.under(t.limits).Steady(); bounded {
			after, _ := r.under(t.limits.After(raised)).Steady()
			sum = model.Sum(sum, max(0, after.Least-before.Least))
		}
	}
	return sum
}

// Excess estimates how much less disk space all replicas take once they have shrunk to the topic's limits.
func (t *Topic) Excess() model.Maybe[model.Bytes] {
	var excess, size model.Bytes
	for _, r := range t.replicas {
		size = model.Sum(size, r.Size)
		if steady, bounded := r.under(t.limits).Steady(); bounded {
			excess = model.Sum(excess, max(0, r.Size-steady.Mean))
		}
	}
	return model.MaybeOf(excess, (size > 0 || t.hasSizes) && !t.lacksSize)
}

// StatedExtra returns Extra for people to read, or 0 if it is unknown. Old timestamps or a purge can make a rate that was not
// observed wrong a hundredfold. Such a rate limits a raise, but is not stated.
func (t *Topic) StatedExtra(raised topicconfig.Limits) model.Bytes {
	if needsRate := raised.Age != 0; needsRate && !(t.hasGrown && t.hasRate) || t.lacksSize {
		return 0
	}
	return t.Extra(raised)
}

// Reserve takes from the disks what the logs will still grow by after a raise, which may be zero.
func (t *Topic) Reserve(raised topicconfig.Limits) {
	for _, r := range t.replicas {
		if r.disk != nil {
			r.disk.room -= float64(r.growthUnder(t.limits.After(raised)))
		}
	}
}

// ReserveFor takes from the disks what the logs will grow by in some time, up to their present limits. A topic that has
// got only one batch takes nothing.
func (t *Topic) ReserveFor(time model.Millis) {
	for _, r := range t.replicas {
		if r.disk != nil && !t.isBatch {
			r.disk.room -= min(float64(r.growthUnder(t.limits)), r.mostWritten(time))
		}
	}
}

// cost returns how many bytes a raise adds to the growth of the logs on each disk whose free space is known.
func (t *Topic) cost(raised topicconfig.Limits) map[*disk]float64 {
	cost := map[*disk]float64{}
	for _, r := range t.replicas {
		if r.disk != nil {
			before, after := r.growthUnder(t.limits), r.growthUnder(t.limits.After(raised))
			cost[r.disk] += float64(max(0, after-before))
		}
	}
	return cost
}

// Request makes the topic wait for its share of the disks.
func (t *Topic) Request(raised topicconfig.Limits) {
	t.requested = t.cost(raised)
	for d, bytes := range t.requested {
		d.waiting++
		d.wanted += bytes
	}
}

// Fits reports whether a raise fits into the topic's share of each disk. That is all the room that other topics do not wait for,
// and at least an equal part.
func (t *Topic) Fits(raised topicconfig.Limits) bool {
	for d, bytes := range t.cost(raised) {
		wantedByOthers := d.wanted - t.requested[d]
		if bytes > max(0, d.room-wantedByOthers, d.room/float64(max(1, d.waiting))) {
			return false
		}
	}
	return true
}

// Grant ends the topic's wait, and takes the cost of a raise from the disks.
func (t *Topic) Grant(raised topicconfig.Limits) {
	for d, bytes := range t.cost(raised) {
		d.waiting--
		d.wanted -= t.requested[d]
		d.room -= bytes
	}
}

// Shrink returns the highest round limits below the wanted ones that fit. It returns zero if those gain too little, so that a
// second run does not spend what rounding has left.
func (t *Topic) Shrink(wanted topicconfig.Limits) topicconfig.Limits {
	fits, exceeds := 0.0, 1.0
	for range shrinkSteps {
		if share := (fits + exceeds) / 2; t.Fits(t.limits.PartOfRaise(wanted, share)) {
			fits = share
		} else {
			exceeds = share
		}
	}
	shrunk := t.limits.PartOfRaise(wanted, fits)
	for _, k := range topicconfig.Keys() {
		if float64(shrunk.Get(k)) >= leastGain*float64(max(1, t.limits.Get(k))) {
			return shrunk
		}
	}
	return topicconfig.Limits{}
}
