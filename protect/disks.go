package protect

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/topicconfig"
)

// fileSystem is the storage that one or more log dirs share.
type fileSystem struct {
	LogDir                          // The first log dir supplies the file system's name, size and free space.
	replicas map[string][]disks.Log // The map lists the replicas on this file system, by topic.
	// reserved has, by topic, how many more bytes the topic's logs may take here while its retention stays raised.
	reserved map[string]model.Bytes
}

// diskBudget is the disk space that all topics with a raised retention share during one call of Decide.
type diskBudget struct {
	in      *Input
	topics  []*topic
	systems []*fileSystem
}

// newDiskBudget groups the log dirs into file systems, and updates each topic's produce rates. For each extended topic, it
// reserves the space for further growth, and puts the space that the extension already takes into the status.
func newDiskBudget(in *Input, topics []*topic) *diskBudget {
	d := &diskBudget{in: in, topics: topics}
	for _, dirs := range disks.ByFileSystem(in.LogDirs) {
		fs := &fileSystem{LogDir: dirs[0], replicas: map[string][]disks.Log{}, reserved: map[string]model.Bytes{}}
		for _, dir := range dirs {
			for key, size := range dir.Sizes {
				fs.replicas[key.Topic] = append(fs.replicas[key.Topic], disks.LogOf(in.Snapshot, in.Report, key, dir.Broker, size))
			}
		}
		d.systems = append(d.systems, fs)
	}
	for _, t := range topics {
		d.updateRates(t)
		if t.extended {
			d.reserve(t, t.presentLimits, t.record.End)
			t.out.Status.ExtraBytes = d.extraBytes(t)
		}
	}
	return d
}

func (fs *fileSystem) String() string {
	return fmt.Sprintf("broker %d (%s)", fs.Broker, human.Escape(fs.Path))
}

// meanRate returns a replica's size divided by the age of its oldest record, or by shortest if that is longer, in bytes per
// second. If that age is unknown, it returns the replica's present rate, or 0.
func meanRate(r disks.Log, shortest model.Millis) float64 {
	if r.Age <= 0 {
		return r.Rate.Or(0)
	}
	return float64(r.Size) / max(r.Age, shortest).Duration().Seconds()
}

// sustainedRate tracks a partition's highest produce rate while the topic's retention is raised. Time is divided into
// measuring periods, and the bytes written in one are averaged over at least its full length, so that one large batch
// does not count as a lasting rate. The first period begins when the log is first seen with records, and each further
// period at the first reading after the previous one has passed. In the zero value, no period has begun.
//
// Invariant: peak never falls.
type sustainedRate struct {
	peak        float64       // This is the highest produce rate so far, in bytes per second.
	periodStart model.Instant // The present period of measuring the rate began at this time.
	startLogEnd model.Offset  // The partition had this log end offset at periodStart.
}

// updateRates updates the highest sustained produce rate of each of the topic's partitions, in t.out.Observations.
func (d *diskBudget) updateRates(t *topic) {
	rates := map[int32]sustainedRate{}
	maps.Copy(rates, t.out.Observations.rates)
	for _, fs := range d.systems {
		for _, r := range fs.replicas[t.name] {
			rates[r.Key.Partition] = d.nextRate(rates[r.Key.Partition], r)
		}
	}
	t.out.Observations.rates = rates
}

// nextRate returns a partition's highest sustained produce rate, updated with one more reading of a replica. The peak
// rises to the log's mean rate, or to the rate in the present measuring period, if either is higher. A period lasts as
// long as the default lead time (how long before a possible loss protect acts), which Lead returns for 0.
func (d *diskBudget) nextRate(rate sustainedRate, r disks.Log) sustainedRate {
	outlook, _ := d.in.Report.Outlook(r.Key)
	period := d.in.Lead(forecastWithLifetime(outlook.Lifetime), 0)
	rate.peak = max(rate.peak, meanRate(r, period))
	partition := d.in.Snapshot.Partitions.Get(r.Key)
	logStart, _ := partition.LogStart.Get()
	logEnd, _ := partition.End.Get()
	if logEnd <= logStart {
		return rate
	}
	elapsed := d.in.Now.Sub(rate.periodStart)
	if rate.periodStart != 0 {
		// The new offsets are converted to bytes by the log's mean size per offset.
		written := float64(logEnd-rate.startLogEnd) * float64(r.Size) / float64(logEnd-logStart)
		rate.peak = max(rate.peak, written/max(period, elapsed).Duration().Seconds())
	}
	if elapsed >= period {
		rate.periodStart = d.in.Now
		rate.startLogEnd = logEnd
	}
	return rate
}

// expectedRate returns the bytes per second by which a log is assumed to grow. While records keep arriving, that is no less than
// the rate that a plan assumes, or than its mean rate, which exceeds the peak if the log is younger than a measuring period.
func (d *diskBudget) expectedRate(t *topic, r disks.Log) float64 {
	peak := t.out.Observations.rates[r.Key.Partition].peak
	if isQuiet := d.in.Report.WriteRate(r.Key) == model.Known(0.0); isQuiet {
		return peak
	}
	return max(peak, r.Rate.Or(0), meanRate(r, 0))
}

// growth returns how much a topic's logs on a file system can grow if the topic has the given retention limits until
// end. Each log grows at its expected rate until the limits hold its size steady, but at most until
// the first retention check after end has removed its files.
func (d *diskBudget) growth(fs *fileSystem, t *topic, limits topicconfig.Limits, end model.Instant) (sum model.Bytes) {
	for _, r := range fs.replicas[t.name] {
		rate := d.expectedRate(t, r)
		untilFilesRemoved := max(0, end.Sub(d.in.Now)) + r.CheckInterval + t.settings.FileDeleteDelay
		growth := model.Saturate[model.Bytes](rate * untilFilesRemoved.Duration().Seconds())
		r.Settings, r.Rate = limits.Apply(t.settings), model.Known(rate)
		if untilSteady, limited := r.Growth(); limited {
			growth = min(growth, untilSteady)
		}
		sum = model.Sum(sum, growth)
	}
	return sum
}

// freedByRestore estimates the space that a restore of a topic would free on a file system: the bytes by which its logs
// exceed their usual size under the original limits.
func (d *diskBudget) freedByRestore(fs *fileSystem, t *topic) (sum model.Bytes) {
	for _, r := range fs.replicas[t.name] {
		// The mean rate rests on the age of the oldest record, which includes any delay of its timestamp.
		usual := disks.Log{Settings: t.restoredLimits.Apply(t.settings), Rate: model.Known(meanRate(r, 0)), CheckInterval: r.CheckInterval}
		if steady, limited := usual.Steady(); limited {
			sum += max(0, r.Size-steady.Mean)
		}
	}
	return sum
}

// extraBytes estimates how many bytes all replicas of a topic hold beyond what its original retention would keep. The
// result is unknown if the topic's settings or the size of any replica is unknown.
func (d *diskBudget) extraBytes(t *topic) model.Maybe[model.Bytes] {
	var sum model.Bytes
	for _, fs := range d.systems {
		sum += d.freedByRestore(fs, t)
	}
	return model.MaybeOf(sum, settingsKnown(t.settings) && d.unmeasuredBroker(t) == "")
}

// reserve sets aside, on each file system, the space by which a topic can grow under the given limits until end. It
// replaces the topic's earlier reservation.
func (d *diskBudget) reserve(t *topic, limits topicconfig.Limits, end model.Instant) {
	for _, fs := range d.systems {
		fs.reserved[t.name] = d.growth(fs, t, limits, end)
	}
}

// unmeasuredBroker names, for a message, a broker that has not reported the size of its replica of a topic. It returns
// "some brokers" if a partition's replicas are unknown, and "" if all sizes are known.
func (d *diskBudget) unmeasuredBroker(t *topic) string {
	measured := map[int32][]model.BrokerID{}
	for _, fs := range d.systems {
		for _, r := range fs.replicas[t.name] {
			measured[r.Key.Partition] = append(measured[r.Key.Partition], r.Broker)
		}
	}
	for i := range d.in.Snapshot.Topics[t.name].Partitions {
		key := model.PartitionKey{Topic: t.name, Partition: i}
		brokers := d.in.Snapshot.Partitions.Get(key).Replicas
		if len(brokers) == 0 {
			return "some brokers"
		}
		for _, broker := range brokers {
			if !slices.Contains(measured[i], broker) {
				return fmt.Sprintf("broker %d", broker)
			}
		}
	}
	return ""
}

// whyNoBudget says in a clause why a topic's disk budget cannot be calculated. It returns "" if it can be.
func (d *diskBudget) whyNoBudget(t *topic) string {
	broker := d.unmeasuredBroker(t)
	switch {
	case broker == "":
		return ""
	case d.in.LogDirsErr != nil:
		return "the disk space of " + broker + " cannot be read: " + d.in.LogDirsErr.Error()
	}
	return "the disk space of " + broker + " cannot be read"
}

// fileSystemTooSmall names a file system that would fall below min_free if a topic had the given limits until end, and
// the other extensions used their reserved space. It returns "" if the topic fits everywhere.
func (d *diskBudget) fileSystemTooSmall(t *topic, limits topicconfig.Limits, end model.Instant) string {
	for _, fs := range d.systems {
		if len(fs.replicas[t.name]) == 0 {
			continue
		}
		needed := d.growth(fs, t, limits, end)
		for name, reserved := range fs.reserved {
			if name != t.name {
				needed = model.Sum(needed, reserved)
			}
		}
		if float64(fs.Usable-needed) < d.in.Policy.MinFree*float64(fs.Total) {
			return fs.String()
		}
	}
	return ""
}

// minShareFreed is the least that ending a raised retention must free to justify losing records. It is a share of the
// shortfall, which is half of the policy's min_free minus the file system's free space.
const minShareFreed = 0.1

// restoreForSpace handles each file system that has less than min_free. Its extended topics report that. Below half of
// min_free, it decides to restore the original retention of the topic for which that frees the most, unless even that
// would free too little.
func (d *diskBudget) restoreForSpace() {
	for _, fs := range d.systems {
		free, candidates := d.freeSpaceAndExtensions(fs)
		minFree := d.in.Policy.MinFree * float64(fs.Total)
		if len(candidates) == 0 || float64(free) >= minFree {
			continue
		}
		for _, t := range candidates {
			t.lowFileSystem = fs.String()
		}
		largest := slices.MaxFunc(candidates, func(a, b *topic) int {
			return cmp.Compare(d.freedByRestore(fs, a), d.freedByRestore(fs, b))
		})
		freed, shortfall := d.freedByRestore(fs, largest), minFree/2-float64(free)
		if shortfall > 0 && float64(freed) >= minShareFreed*shortfall {
			largest.restore(LowDiskSpace, fs.String()+" has less than half of min_free")
			largest.out.Intent.Freed = freed
		}
	}
}

// freeSpaceAndExtensions returns the space that a file system will have free once the restores that are already decided
// or made have taken effect, and the extended topics there that could still be restored.
func (d *diskBudget) freeSpaceAndExtensions(fs *fileSystem) (free model.Bytes, extended []*topic) {
	free = fs.Usable
	for _, t := range d.topics {
		if len(fs.replicas[t.name]) == 0 {
			continue
		}
		timeToDelete := fs.replicas[t.name][0].CheckInterval + t.settings.FileDeleteDelay + 2*d.in.Interval
		switch {
		case t.out.Intent != nil: // This decision restores the original retention, because raises are decided later.
			free += d.freedByRestore(fs, t)
		case t.extended && t.actualConfig != nil:
			extended = append(extended, t)
		case d.in.Now <= t.record.At.Add(timeToDelete):
			free += t.record.Freed // The broker may not have deleted the segments yet after a recent restore.
		}
	}
	return free, extended
}
