package capacity

import (
	"cmp"
	"math"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/disks"
)

// Volume is the disk forecast for the file system under one log dir.
type Volume struct {
	Broker      model.BrokerID
	Dir         string
	Total, Free model.Maybe[model.Bytes]
	// Growth is the additional space that its logs need to reach their steady state. It is unknown if
	// a rate or config is unknown, or if a growing log has no limit.
	Growth model.Maybe[model.Bytes]
	// Full is when the volume fills up, or model.Forever.
	Full model.Maybe[model.Instant]
	// Read is when Free was read.
	Read model.Instant
}

// Volumes returns the forecast for every known log dir, sorted by broker and path. Logs of unwatched topics are assumed not to grow.
func Volumes(s *model.Snapshot, report *forecast.Report, now model.Instant) []Volume {
	dirs := logDirsOf(s)
	for t := range advice.TopicsOf(s, report) {
		dirs.add(s, t, overrides{})
	}
	return dirs.volumes(now)
}

// overrides holds what a plan assumes for one topic. The zero value has its present config and its mean rate.
type overrides struct {
	rate    model.Maybe[float64]
	changes []advice.Change
	rates   disks.Rates // These are the rates to plan with, or nil.
}

// apply returns a partition's log under some settings, with the assumed changes and rate.
func (o overrides) apply(p *advice.Partition, s model.Settings) disks.Log {
	log := disks.Log{Settings: advice.ApplyChanges(s, o.changes), Rate: cmp.Or(o.rate, p.ByteRate)}
	if o.rates != nil && !o.rate.IsKnown() {
		r := o.rates.Of(p.Key.Partition)
		log.Rate, log.Busiest = r.Planned, r.Busiest
	}
	return log
}

// logDirs collects the growing logs of each broker's log dirs, one topic at a time.
type logDirs map[model.BrokerID][]*logDir

type logDir struct {
	model.Volume
	broker model.Broker
	path   string
	logs   []growingLog
	// known is false if a log's rate or config is unknown, as in a shard. It is also false for a vendor's own
	// storage, which moves most of a log to remote storage long before it expires.
	known bool
}

func logDirsOf(s *model.Snapshot) logDirs {
	dirs := logDirs{}
	for id, b := range s.Brokers {
		for path, v := range b.Dirs {
			known := v.Replicas != nil && s.Shard.Whole() && b.Unverified == "" && !s.Platform.Lacks.Has(model.LocalStorage)
			dirs[id] = append(dirs[id], &logDir{v, b, path, make([]growingLog, 0, len(v.Replicas)), known})
		}
	}
	return dirs
}

func (dirs logDirs) add(s *model.Snapshot, t *advice.Topic, assumed overrides) {
	if s.Beside.IsKnown() {
		dirs.addLedElsewhere(s, t, assumed)
	}
	for _, p := range t.Watched {
		for _, id := range p.Replicas {
			for _, dir := range dirs[id] {
				if size, hosted := dir.Replicas[p.Key]; hosted && dir.known {
					dir.known = dir.add(t, p, size, assumed)
				}
			}
		}
	}
}

// addLedElsewhere adds the replicas of the partitions that a sidecar does not watch, because other brokers lead them.
func (dirs logDirs) addLedElsewhere(s *model.Snapshot, t *advice.Topic, assumed overrides) {
	for n := range t.Partitions {
		key := model.PartitionKey{Topic: t.Name, Partition: n}
		if _, watched := s.Partitions.Lookup(key); watched {
			continue
		}
		for _, own := range dirs {
			for _, dir := range own {
				if size, hosted := dir.Replicas[key]; hosted && dir.known {
					rate := cmp.Or(rateForSize(t, size, assumed), rateOnDisk(s, key))
					p := advice.Partition{Key: key, Leader: s.Beside.Or(0), ByteRate: rate}
					dir.known = dir.add(t, &p, size, overrides{rate: assumed.rate, changes: assumed.changes})
				}
			}
		}
	}
}

// rateForSize estimates the bytes per second of a partition from those of the watched ones, in proportion to its size.
func rateForSize(t *advice.Topic, size model.Bytes, assumed overrides) model.Maybe[float64] {
	var rates, sizes float64
	for _, p := range t.Watched {
		rate, hasRate := assumed.apply(p, model.Settings{}).Rate.Get()
		if read, hasSize := p.Size.Get(); hasRate && hasSize {
			rates += rate
			sizes += float64(read.Bytes)
		}
	}
	return model.MaybeOf(rates*float64(size)/sizes, rates > 0 && sizes > 0)
}

// rateOnDisk returns the mean bytes per second of a local replica since its first record. Records that were all written within
// a minute are taken for one batch, which says nothing about a rate.
func rateOnDisk(s *model.Snapshot, key model.PartitionKey) model.Maybe[float64] {
	local, _ := s.Local.Get()
	replica := local.Replicas[key]
	if replica == nil {
		return model.Maybe[float64]{}
	}
	if replica.Size() == 0 {
		return model.Known(0.0)
	}
	first, newest := replica.First.Or(s.At), model.Instant(0)
	for i := range replica.Segments {
		newest = max(newest, replica.Segments[i].LargestTimestamp())
	}
	if isOneBatch := first <= newest && newest.Sub(first) <= disks.OneBatch; isOneBatch {
		return model.Known(0.0)
	}
	age := s.At.Sub(first)
	return model.MaybeOf(float64(replica.Size())/age.Duration().Seconds(), age > 0)
}

// add adds a replica under its own broker's config. It returns false if the replica's growth is unknown. One without a rate
// does not grow while it gets no records.
func (d *logDir) add(t *advice.Topic, p *advice.Partition, size model.Bytes, assumed overrides) bool {
	set, known := t.Settings[d.broker.ID].Get()
	if !known {
		set, known = t.Settings[p.Leader].Get()
	}
	if !known || set.Nominal {
		return false
	}
	log := assumed.apply(p, set)
	log.Size, log.CheckInterval = size, d.broker.CheckInterval(log.Settings.Policy)
	rate, known := log.Rate.Get()
	if known && rate > 0 {
		room := math.Inf(1)
		if growth, bounded := log.Growth(); bounded {
			room = float64(growth)
		}
		d.logs = append(d.logs, growingLog{room, rate})
	}
	getsNoRecords := p.ByteRate.IsKnown() && p.WriteRate.Or(0) == 0
	return known || getsNoRecords
}

func (dirs logDirs) volumes(now model.Instant) (out []Volume) {
	for _, own := range dirs {
		for _, dir := range own {
			out = append(out, dir.volume(now))
		}
	}
	slices.SortFunc(out, func(a, b Volume) int {
		return cmp.Or(cmp.Compare(a.Broker, b.Broker), cmp.Compare(a.Dir, b.Dir))
	})
	return out
}

func (d *logDir) volume(now model.Instant) Volume {
	out := Volume{Broker: d.broker.ID, Dir: d.path, Total: model.MaybeOf(d.Total.Get())}
	free, ok := d.Usable.Get()
	if !ok {
		return out
	}
	out.Free = model.Known(free)
	out.Read, _ = d.Usable.At()
	if !d.known {
		return out
	}
	growth := 0.0
	for _, g := range d.logs {
		growth += g.room
	}
	if growth < float64(model.UnlimitedSize) {
		out.Growth = model.Known(model.Bytes(growth))
	}
	out.Full = model.Known(model.Forever)
	if growth >= float64(free) {
		out.Full = model.Known(fullAt(float64(free), d.logs, now))
	}
	return out
}

// growingLog has room bytes left until its steady state (+Inf without a limit) and grows by rate
// bytes per second.
type growingLog struct{ room, rate float64 }

// fullAt returns when the logs use up the free space, or Forever if all reach their steady state
// first.
func fullAt(free float64, logs []growingLog, now model.Instant) model.Instant {
	rate := 0.0
	for _, g := range logs {
		rate += g.rate
	}
	slices.SortFunc(logs, func(a, b growingLog) int { return cmp.Compare(a.room/a.rate, b.room/b.rate) })
	elapsed := 0.0 // seconds from now
	for _, g := range logs {
		until := g.room / g.rate
		if taken := rate * (until - elapsed); taken > free {
			return advice.AddSeconds(now, elapsed+free/rate)
		} else if !math.IsInf(taken, 0) {
			free -= taken
		}
		elapsed, rate = until, rate-g.rate
	}
	return model.Forever
}
