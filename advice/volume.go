package advice

import (
	"cmp"
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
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

// Volumes returns the forecast for every known log dir, sorted by broker and path. Logs of
// unwatched topics are assumed not to grow.
func Volumes(s *model.Snapshot, report *predictor.Report, now model.Instant) []Volume {
	return overrides{}.volumes(s, report, now)
}

// overrides holds a plan's assumed rate and config changes for one topic, or for all if topic is
// "".
type overrides struct {
	topic   string
	rate    model.Maybe[float64]
	changes []Change
}

// apply returns the config and the rate to plan with.
func (o overrides) apply(topic string, s model.Settings, rate model.Maybe[float64]) (model.Settings, model.Maybe[float64]) {
	if o.topic != "" && o.topic != topic {
		return s, rate
	}
	if o.rate.IsKnown() {
		rate = o.rate
	}
	return applyChanges(s, o.changes), rate
}

func (o overrides) volumes(s *model.Snapshot, report *predictor.Report, now model.Instant) []Volume {
	if s == nil || report == nil {
		return nil
	}
	var out []Volume
	for _, b := range s.Brokers {
		for dir, v := range b.Dirs {
			out = append(out, o.volume(s, report, b, dir, v, now))
		}
	}
	slices.SortFunc(out, func(a, b Volume) int {
		return cmp.Or(cmp.Compare(a.Broker, b.Broker), cmp.Compare(a.Dir, b.Dir))
	})
	return out
}

func (o overrides) volume(s *model.Snapshot, report *predictor.Report, b model.Broker, dir string, v model.Volume, now model.Instant) Volume {
	out := Volume{Broker: b.ID, Dir: dir}
	if n, ok := v.Total.Get(); ok {
		out.Total = model.Known(n)
	}
	free, ok := v.Usable.Get()
	if !ok {
		return out
	}
	out.Free = model.Known(free)
	out.Read, _ = v.Usable.At()
	logs, ok := o.growing(s, report, b, v)
	if !ok {
		return out
	}
	growth := 0.0
	for _, g := range logs {
		growth += g.room
	}
	if growth < float64(model.UnlimitedSize) {
		out.Growth = model.Known(model.Bytes(growth))
	}
	out.Full = model.Known(model.Forever)
	if growth >= float64(free) {
		out.Full = model.Known(fullAt(float64(free), logs, now))
	}
	return out
}

// growingLog has room bytes left until its steady state (+Inf without a limit) and grows by rate
// bytes per second.
type growingLog struct{ room, rate float64 }

// growing returns the growing logs on a volume, each under its own broker's config. ok is false if
// a log's rate or config is unknown, as in a shard. It is also false for a vendor's own storage,
// which moves most of a log to remote storage long before it expires.
func (o overrides) growing(s *model.Snapshot, report *predictor.Report, b model.Broker, v model.Volume) (out []growingLog, ok bool) {
	if v.Replicas == nil || !s.Portion.Whole() || b.Unverified != "" || s.Platform.Lacks.Has(model.LocalStorage) {
		return nil, false
	}
	out = make([]growingLog, 0, len(v.Replicas))
	for key, size := range v.Replicas {
		outlook, watched := report.Outlook(key)
		if !watched {
			_, watched = s.Partitions[key]
		}
		if !watched {
			continue
		}
		set, known := s.Topics[key.Topic].Settings[b.ID].Get()
		if !known {
			set, known = s.Topics[key.Topic].Settings[s.Partitions[key].Leader].Get()
		}
		if !known || set.Nominal {
			return nil, false
		}
		set, seen := o.apply(key.Topic, set, outlook.ByteRate)
		rate, known := seen.Get()
		if !known {
			return nil, false
		}
		if rate <= 0 {
			continue
		}
		room := math.Inf(1)
		if steady, bounded := SteadyState(set, rate, b.CheckInterval(set.Policy)); bounded {
			room = max(0, float64(steady.OnDisk-size))
		}
		out = append(out, growingLog{room, rate})
	}
	return out, true
}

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
			return addSeconds(now, elapsed+free/rate)
		} else if !math.IsInf(taken, 0) {
			free -= taken
		}
		elapsed, rate = until, rate-g.rate
	}
	return model.Forever
}

// addSeconds returns model.Forever from model.UnlimitedAge on.
func addSeconds(now model.Instant, seconds float64) model.Instant {
	d := model.Saturate[model.Millis](seconds * 1000)
	if d >= model.UnlimitedAge {
		return model.Forever
	}
	return now.Add(d)
}
