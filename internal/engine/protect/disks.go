package protect

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// sameSpace is the share of a file system by which two reads of its free space may differ.
const sameSpace = 1e-4

// fileSystem is the storage of one or more log dirs.
type fileSystem struct {
	LogDir                      // the first
	logs   map[string][]replica // by topic
	// reserved is what each topic's extension may still take.
	reserved map[string]model.Bytes
}

type replica struct {
	model.PartitionKey
	broker model.BrokerID
	size   model.Bytes
}

// disks is the disk budget of all extensions.
type disks struct {
	in      *Input
	topics  []*topic
	systems []*fileSystem
}

func newDisks(in *Input, topics []*topic) *disks {
	d := &disks{in: in, topics: topics}
	for _, dir := range in.LogDirs {
		fs := d.fileSystemOf(dir)
		for key, size := range dir.Sizes {
			fs.logs[key.Topic] = append(fs.logs[key.Topic], replica{key, dir.Broker, size})
		}
	}
	for _, t := range topics {
		d.noteRates(t)
		if t.extended {
			d.reserve(t, t.present, t.record.End)
			t.out.Status.ExtraBytes = d.extraBytes(t)
		}
	}
	return d
}

// fileSystemOf joins the log dirs of one host that report the same space, because each reports all of it.
func (d *disks) fileSystemOf(dir LogDir) *fileSystem {
	for _, fs := range d.systems {
		if fs.Host == dir.Host && fs.Total == dir.Total && float64(max(fs.Usable-dir.Usable, dir.Usable-fs.Usable)) <= sameSpace*float64(dir.Total) {
			return fs
		}
	}
	fs := &fileSystem{LogDir: dir, logs: map[string][]replica{}, reserved: map[string]model.Bytes{}}
	d.systems = append(d.systems, fs)
	return fs
}

func (fs *fileSystem) String() string {
	return fmt.Sprintf("broker %d (%s)", fs.Broker, human.Escape(fs.Path))
}

// meanRate returns the bytes per second that filled a log, or 0.
func (d *disks) meanRate(r replica) float64 {
	oldest, _ := d.in.Snapshot.Partitions[r.PartitionKey].Oldest.Get()
	if age, dated := model.RecordAge(oldest.Stamp, d.in.Now); oldest.Found && dated && age > 0 {
		return float64(r.size) / age.Duration().Seconds()
	}
	outlook, _ := d.in.Report.Outlook(r.PartitionKey)
	return outlook.ByteRate.Or(0)
}

// sustainedRate is the highest rate of a partition over a whole period, so that one large batch does not count as a rate.
type sustainedRate struct {
	peak float64 // bytes per second
	// The present period began at since, with this log end.
	since model.Instant
	end   model.Offset
}

// noteRates updates the rate of each partition. A period is the default lead time.
func (d *disks) noteRates(t *topic) {
	rates := map[int32]sustainedRate{}
	maps.Copy(rates, t.out.Memory.rates)
	for _, fs := range d.systems {
		for _, r := range fs.logs[t.name] {
			rate, p := rates[r.Partition], d.in.Snapshot.Partitions[r.PartitionKey]
			rate.peak = max(rate.peak, d.meanRate(r))
			start, _ := p.LogStart.Get()
			if end, _ := p.End.Get(); end > start {
				outlook, _ := d.in.Report.Outlook(r.PartitionKey)
				period, elapsed := d.in.Lead(&predictor.Forecast{Inputs: predictor.Inputs{Lifetime: outlook.Lifetime}}, 0), d.in.Now.Sub(rate.since)
				if rate.since != 0 {
					written := float64(end-rate.end) * float64(r.size) / float64(end-start)
					rate.peak = max(rate.peak, written/max(period, elapsed).Duration().Seconds())
				}
				if elapsed >= period {
					rate.since, rate.end = d.in.Now, end
				}
			}
			rates[r.Partition] = rate
		}
	}
	t.out.Memory.rates = rates
}

func (d *disks) checkInterval(broker model.BrokerID) model.Millis {
	settings, _ := d.in.Snapshot.Brokers[broker].Settings.Get()
	return settings.CheckInterval
}

// growth returns how much a topic's logs on a file system grow until the end, at their highest sustained rates.
func (d *disks) growth(fs *fileSystem, t *topic, limits topicconfig.Limits, end model.Instant) (sum model.Bytes) {
	for _, r := range fs.logs[t.name] {
		rate, check := t.out.Memory.rates[r.Partition].peak, d.checkInterval(r.broker)
		most := model.Saturate[model.Bytes](rate * (max(0, end.Sub(d.in.Now)) + check + t.settings.FileDeleteDelay).Duration().Seconds())
		if steady, limited := advice.SteadyState(limits.Apply(t.settings), rate, check); limited {
			most = min(most, max(0, steady.OnDisk-r.size))
		}
		sum = model.Sum(sum, most)
	}
	return sum
}

// extra estimates what a restore frees on a file system.
func (d *disks) extra(fs *fileSystem, t *topic) (sum model.Bytes) {
	for _, r := range fs.logs[t.name] {
		if steady, limited := advice.SteadyState(t.restored.Apply(t.settings), d.meanRate(r), d.checkInterval(r.broker)); limited {
			sum += max(0, r.size-steady.Mean)
		}
	}
	return sum
}

func (d *disks) extraBytes(t *topic) model.Maybe[model.Bytes] {
	var sum model.Bytes
	for _, fs := range d.systems {
		sum += d.extra(fs, t)
	}
	return model.MaybeOf(sum, t.settings.Policy != 0 && d.unmeasured(t) == "")
}

func (d *disks) reserve(t *topic, limits topicconfig.Limits, end model.Instant) {
	for _, fs := range d.systems {
		fs.reserved[t.name] = d.growth(fs, t, limits, end)
	}
}

// unmeasured names a broker whose replica of a topic has no size, or returns "".
func (d *disks) unmeasured(t *topic) string {
	measured := map[replica]bool{}
	for _, fs := range d.systems {
		for _, r := range fs.logs[t.name] {
			measured[replica{r.PartitionKey, r.broker, 0}] = true
		}
	}
	for i := range d.in.Snapshot.Topics[t.name].Partitions {
		key := model.PartitionKey{Topic: t.name, Partition: i}
		replicas := d.in.Snapshot.Partitions[key].Replicas
		if len(replicas) == 0 {
			return "some brokers"
		}
		for _, broker := range replicas {
			if !measured[replica{key, broker, 0}] {
				return fmt.Sprintf("broker %d", broker)
			}
		}
	}
	return ""
}

// unknown says why the budget for a topic cannot be made, or returns "".
func (d *disks) unknown(t *topic) string {
	brokers := d.unmeasured(t)
	switch {
	case brokers == "":
		return ""
	case d.in.LogDirsErr != nil:
		return "the disk space of " + brokers + " cannot be read: " + d.in.LogDirsErr.Error()
	}
	return "the disk space of " + brokers + " cannot be read"
}

// lacksSpace names a file system that cannot hold a topic with these limits, or returns "".
func (d *disks) lacksSpace(t *topic, limits topicconfig.Limits, end model.Instant) string {
	for _, fs := range d.systems {
		if len(fs.logs[t.name]) == 0 {
			continue
		}
		taken := d.growth(fs, t, limits, end)
		for name, reserved := range fs.reserved {
			if name != t.name {
				taken = model.Sum(taken, reserved)
			}
		}
		if float64(fs.Usable-taken) < d.in.Policy.MinFree*float64(fs.Total) {
			return fs.String()
		}
	}
	return ""
}

// worthEnding is the share of a shortfall that a restore must free to be worth its loss.
const worthEnding = 0.1

// freeSpace ends the largest extension on each file system with less than half of min_free, if that helps.
func (d *disks) freeSpace() {
	for _, fs := range d.systems {
		free := fs.Usable
		var candidates []*topic
		for _, t := range d.topics {
			switch {
			case len(fs.logs[t.name]) == 0:
			case t.out.Intent != nil:
				free += d.extra(fs, t)
			case t.extended && t.actual != nil:
				candidates = append(candidates, t)
			case d.in.Now <= t.record.At.Add(d.checkInterval(fs.Broker)+t.settings.FileDeleteDelay+2*d.in.Interval):
				free += t.record.Freed // not deleted yet
			}
		}
		shortfall := d.in.Policy.MinFree/2*float64(fs.Total) - float64(free)
		if len(candidates) == 0 || shortfall <= 0 {
			continue
		}
		largest := slices.MaxFunc(candidates, func(a, b *topic) int { return cmp.Compare(d.extra(fs, a), d.extra(fs, b)) })
		if float64(d.extra(fs, largest)) >= worthEnding*shortfall {
			largest.restore(LowDiskSpace, fs.String()+" has less than half of min_free")
			largest.out.Intent.Freed = d.extra(fs, largest)
			continue
		}
		for _, t := range candidates {
			t.shortOf = fs.String()
		}
	}
}
