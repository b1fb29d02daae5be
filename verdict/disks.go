package verdict

// This file estimates the disk space that a raise takes, and keeps all raises together within diskShare of each disk's free space.

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
)

// disk is a file system of the brokers. All sizes are in bytes.
type disk struct {
	host          string
	total, usable model.Bytes
	// room is what raises may still take. waiting counts the topics that have yet to get their share, and wanted is what they ask for.
	room, wanted float64
	waiting      int
}

// share returns how much a waiting topic may take, if it asks for own. It gets all that the others do not want, and at least an
// equal part.
func (d *disk) share(own float64) float64 {
	return max(0, d.room/float64(d.waiting), d.room-(d.wanted-own))
}

// logDir is a log dir of a broker. Its disk is nil if the broker does not report its free space.
type logDir struct {
	broker   model.BrokerID
	replicas map[model.PartitionKey]model.Bytes
	disk     *disk
}

// logDirsOf returns the log dirs of all brokers. Kafka reports the space of the whole file system for each, so those on one host
// with the same total and free space share a disk.
func logDirsOf(s *model.Snapshot) (dirs []logDir) {
	var disks []*disk
	for _, id := range slices.Sorted(maps.Keys(s.Brokers)) {
		broker := s.Brokers[id]
		host := broker.Address[:max(0, strings.LastIndex(broker.Address, ":"))]
		firstOwn := len(disks)
		for _, path := range slices.Sorted(maps.Keys(broker.Dirs)) {
			volume := broker.Dirs[path]
			dir := logDir{broker: id, replicas: volume.Replicas}
			if usable, known := volume.Usable.Get(); known {
				total, _ := volume.Total.Get()
				for i, d := range disks {
					isOnHost := i >= firstOwn || host != "" && d.host == host
					if isOnHost && d.total == total && math.Abs(float64(d.usable-usable)) <= freeSpaceTolerance*float64(total) {
						dir.disk = d
					}
				}
				if dir.disk == nil {
					dir.disk = &disk{host: host, total: total, usable: usable, room: diskShare * float64(usable)}
					disks = append(disks, dir.disk)
				}
			}
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// replica is one log of a topic. Its disk is nil if the free space there is unknown.
type replica struct {
	disk *disk
	size model.Bytes
	rate model.Maybe[float64] // rate is in bytes per second.
	// delay is how old the timestamps of its records are on arrival, by which retention.ms deletes them sooner.
	delay model.Millis
	// local has the limits of a tiered topic's local log, and is model.SameAsTotal for those that follow the topic's.
	local topicconfig.Limits
}

// steadySize returns how many bytes the replica keeps on its disk under some limits. It is +Inf if they set no bound.
func (r replica) steadySize(limits topicconfig.Limits) float64 {
	for _, k := range topicconfig.Keys() {
		if local := r.local.Get(k); local != model.SameAsTotal {
			limits = limits.With(k, local)
		}
	}
	size := math.Inf(1)
	if rate, known := r.rate.Get(); known && limits.Age >= 0 {
		size = rate * max(0, limits.Age-r.delay).Duration().Seconds()
	}
	if limits.Size >= 0 {
		size = min(size, float64(limits.Size))
	}
	return size
}

// growth returns by how much a log grows from one size to another, or 0 if that is unknown or has no bound.
func growth(from, to float64) float64 {
	if math.IsInf(to, 1) {
		return 0
	}
	return max(0, to-from)
}

// topicLogs are the replicas of a topic, and its present limits.
type topicLogs struct {
	limits   topicconfig.Limits
	replicas []replica
	// hasGrown is set once a poll has seen records arrive on some partition.
	hasGrown bool
}

// logsOf returns the replicas of a topic that has some limits.
func (e *evaluation) logsOf(name string, limits topicconfig.Limits, dirs []logDir) topicLogs {
	topic, logs := e.snapshot.Topics[name], topicLogs{limits: limits}
	for n := range topic.Partitions {
		key := model.PartitionKey{Topic: name, Partition: n}
		partition := e.snapshot.Partitions.Get(key)
		outlook, _ := e.report.Outlook(key)
		logs.hasGrown = logs.hasGrown || outlook.Rose.IsKnown()
		ofLeader, _ := partition.Size.Get()
		add := func(d *disk, size model.Bytes) {
			// A follower that is catching up is smaller than its leader, but grows to the same size.
			rate := byteRateOf(outlook, &partition, cmp.Or(ofLeader.Bytes, size), limits, e.now)
			logs.replicas = append(logs.replicas, replica{d, size, rate, outlook.Delay.Or(0), localLimits(topic, partition.Leader)})
		}
		unlisted := slices.Clone(partition.Replicas)
		for _, dir := range dirs {
			if size, isListed := dir.replicas[key]; isListed {
				add(dir.disk, size)
				unlisted = slices.DeleteFunc(unlisted, func(id model.BrokerID) bool { return id == dir.broker })
			}
		}
		for _, id := range unlisted {
			add(fullestDiskOf(id, dirs), ofLeader.Bytes)
		}
	}
	return logs
}

// fullestDiskOf returns the disk of a broker with the least free space, on which a replica that no log dir lists is assumed to be.
func fullestDiskOf(broker model.BrokerID, dirs []logDir) (fullest *disk) {
	for _, dir := range dirs {
		if dir.broker == broker && dir.disk != nil && (fullest == nil || dir.disk.usable < fullest.usable) {
			fullest = dir.disk
		}
	}
	return fullest
}

// localLimits returns the limits of a topic's local log that stay as they are in a raise.
func localLimits(topic model.Topic, leader model.BrokerID) topicconfig.Limits {
	settings, _ := topic.Settings[leader].Get()
	if !settings.Tiered || settings.RemoteCopyDisabled {
		return topicconfig.Limits{Age: model.SameAsTotal, Size: model.SameAsTotal}
	}
	return topicconfig.Limits{Age: settings.LocalRetentionMs, Size: settings.LocalRetentionBytes}
}

// byteRateOf returns how many bytes a log of some size gets each second. Until a poll has seen records arrive, that is its size
// over the age of its oldest record if that is old enough, or else over a retention.ms that is its only limit.
func byteRateOf(outlook forecast.Outlook, p *model.Partition, size model.Bytes, limits topicconfig.Limits, now model.Instant) model.Maybe[float64] {
	if surge, surges := outlook.Surge.Get(); surges {
		return model.Known(surge.ByteRate)
	}
	if outlook.Rose.IsKnown() && outlook.ByteRate.IsKnown() {
		return outlook.ByteRate
	}
	oldest, _ := p.Oldest.Get()
	age, hasAge := model.RecordAge(oldest.Timestamp, now)
	if oldest.Found && hasAge && age >= minAgeForRate {
		return model.Known(float64(size) / age.Duration().Seconds())
	}
	return cmp.Or(outlook.ByteRate, model.MaybeOf(float64(size)/limits.Age.Duration().Seconds(), limits.Age > 0 && limits.Size < 0))
}

// highestRate returns the bytes per second of the replica that grows fastest.
func (l topicLogs) highestRate() (rate float64) {
	for _, r := range l.replicas {
		rate = max(rate, r.rate.Or(0))
	}
	return rate
}

// disksAreKnown reports whether the free space is known for every replica.
func (l topicLogs) disksAreKnown() bool {
	return len(l.replicas) > 0 && !slices.ContainsFunc(l.replicas, func(r replica) bool { return r.disk == nil })
}

// reserve takes from the disks what the logs will still grow by under their limits after a raise, which may be zero.
func (l topicLogs) reserve(raised topicconfig.Limits) {
	for _, r := range l.replicas {
		if r.disk != nil {
			r.disk.room -= growth(float64(r.size), r.steadySize(l.limits.After(raised)))
		}
	}
}

// cost is what a raise takes of each disk, in bytes. The key nil stands for those whose free space is unknown.
type cost map[*disk]float64

// costOf returns how much more the logs keep after a raise than under their present limits.
func (l topicLogs) costOf(raised topicconfig.Limits) cost {
	c := cost{}
	for _, r := range l.replicas {
		c[r.disk] += growth(r.steadySize(l.limits), r.steadySize(l.limits.After(raised)))
	}
	return c
}

// statedCost returns the total cost of a raise for people to read, or 0 if it is unknown. Old timestamps or a purge can make
// a rate that was not observed wrong a hundredfold. Such a rate limits a raise, but is not stated.
func (l topicLogs) statedCost(raised topicconfig.Limits) model.Bytes {
	if needsRate := raised.Age != 0; needsRate && !l.hasGrown {
		return 0
	}
	return model.Saturate[model.Bytes](l.costOf(raised).total())
}

// ExtraDisk returns what all replicas of a topic need in addition after a raise of its present limits, or 0 if that is unknown.
// It is the estimate of [Raise.ExtraDisk].
func ExtraDisk(s *model.Snapshot, report *forecast.Report, topic string, present, raised topicconfig.Limits) model.Bytes {
	if present.After(raised) == present {
		return 0
	}
	e := evaluation{snapshot: s, report: report, now: report.At}
	return e.logsOf(topic, present, nil).statedCost(raised)
}

func (c cost) total() (sum float64) {
	for _, bytes := range c {
		sum += math.Round(bytes) // Whole numbers have the same sum in any order.
	}
	return sum
}

// fits reports whether no disk is asked for more than it allows.
func (c cost) fits(allowed func(*disk) float64) bool {
	for d, bytes := range c {
		if d != nil && bytes > max(0, allowed(d)) {
			return false
		}
	}
	return true
}

// request makes a topic wait for its share of the disks.
func (c cost) request() {
	for d, bytes := range c {
		if d != nil {
			d.waiting, d.wanted = d.waiting+1, d.wanted+bytes
		}
	}
}

// settle ends the wait of a topic that has asked for c, and has been granted that much.
func (c cost) settle(granted cost) {
	for d, bytes := range c {
		if d != nil {
			d.waiting, d.wanted, d.room = d.waiting-1, d.wanted-bytes, d.room-granted[d]
		}
	}
}

// shrink returns the highest round limits below the wanted ones that fit into what each disk allows. It returns zero if those gain
// too little, so that a second run does not spend what rounding has left.
func (l topicLogs) shrink(wanted topicconfig.Limits, allowed func(*disk) float64) topicconfig.Limits {
	fits, exceeds := 0.0, 1.0
	for range shrinkSteps {
		if share := (fits + exceeds) / 2; l.costOf(l.limits.PartOfRaise(wanted, share)).fits(allowed) {
			fits = share
		} else {
			exceeds = share
		}
	}
	shrunk := l.limits.PartOfRaise(wanted, fits)
	gains := func(k topicconfig.Key) bool {
		return float64(shrunk.Get(k)) >= leastGain*float64(max(1, l.limits.Get(k)))
	}
	if !gains(topicconfig.RetentionMs) && !gains(topicconfig.RetentionBytes) {
		return topicconfig.Limits{}
	}
	return shrunk
}
