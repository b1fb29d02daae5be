package capacity

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/disks"
)

// PlanHorizon is the default for how soon a volume must fill up to count as a risk. Any log without a
// limit, such as a compacted one, fills its volume some day.
const PlanHorizon = model.Millis(90 * 24 * 3_600_000)

// Need is the steady-state disk usage of topics.
type Need struct {
	Topics  []TopicNeed
	Cluster model.Bytes // OnDisk of all topics, all replicas
	Volumes []Volume
	// Unread names the brokers whose log dirs could not be read and may be missing from Volumes.
	Unread []string
	Unsure []string
	// A volume that is full no later than Within after At is a risk. A Within of 0 is unlimited.
	At     model.Instant
	Within model.Millis
}

// Fits reports whether a volume has room for the whole horizon.
func (n Need) Fits(v Volume) model.Maybe[bool] {
	if full, ok := v.Full.Get(); ok && n.Within > 0 {
		return model.Known(full > n.At.Add(n.Within))
	}
	return v.Fits()
}

// TopicNeed is the steady-state disk usage of one topic.
type TopicNeed struct {
	Topic      string
	Partitions []PartitionNeed
	OnDisk     model.Bytes // all partitions, all replicas
	// Incomplete is set if a partition's need is unknown or unlimited. It counts with its present size, if that is known.
	Incomplete bool
	Now        model.Maybe[model.Bytes]   // the present size of all partitions and replicas
	ReadAt     model.Maybe[model.Instant] // when the oldest of those sizes was read
}

// PartitionNeed is the steady-state disk usage of one partition.
type PartitionNeed struct {
	Key      model.PartitionKey
	Rate     float64 // bytes per second
	Now      model.Maybe[model.Bytes]
	Replicas int
	// Steady is of one replica. Without a steady state, its Rule is 0 and its sizes are the present one.
	disks.Steady
	Unlimited   bool // no limit applies
	RateUnknown bool // Rate is 0 for lack of a measurement
	// Measured is zero if Rate was given.
	Measured disks.Rate
	// Surge is the present traffic, if that is far above the usual rate. Rate is the mean of a longer time.
	Surge model.Maybe[logs.Surge]
}

// Plan computes the steady-state disk usage of the selected topics
// after the given changes. If rate (bytes per second and partition) is known, it replaces the
// observed rate.
func Plan(s *model.Snapshot, report *forecast.Report, traffic disks.TrafficOf, topics model.Selection, rate model.Maybe[float64], changes []advice.Change, now model.Instant) Need {
	out := Need{At: now, Within: PlanHorizon}
	if s == nil || report == nil {
		return out
	}
	dirs, isChosen := logDirsOf(s), topics.Matcher()
	for t := range advice.TopicsOf(s, report) {
		assumed := overrides{rates: traffic.Rates(s, report, t.Name)}
		if !isChosen(t.Name) {
			dirs.add(s, t, assumed)
			continue
		}
		assumed.rate, assumed.changes = rate, changes
		dirs.add(s, t, assumed)
		need, unsure := topicNeed(t, s, assumed)
		out.Topics, out.Unsure = append(out.Topics, need), append(out.Unsure, unsure...)
		out.Cluster = model.Sum(out.Cluster, need.OnDisk)
	}
	out.Unsure = append(out.Unsure, unknownTopics(s, topics)...)
	out.Unsure = append(out.Unsure, anyLeftToOthers(s, topics)...)
	out.Volumes, out.Unread = dirs.volumes(now), unreadDirs(s, topics)
	return out
}

// unknownTopics returns a warning for each of the topics that is missing from the snapshot, or belongs to another shard.
func unknownTopics(s *model.Snapshot, topics []string) (out []string) {
	for _, topic := range topics {
		if _, exists := s.Topics[topic]; !exists || !s.Shard.Owns(topic) {
			out = append(out, "topic "+topic+" is not known")
		}
	}
	return out
}

// anyLeftToOthers returns the distinct results of LeftToOthers for the selected topics.
func anyLeftToOthers(s *model.Snapshot, topics model.Selection) (out []string) {
	if len(topics) == 0 {
		return visibility.LeftToOthers(s, "")
	}
	for _, topic := range topics {
		out = append(out, visibility.LeftToOthers(s, topic)...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// unreadDirs returns a warning for each broker that hosts a selected topic and whose log dirs could not
// all be read, because of a missing ACL, a failed disk or an outage.
func unreadDirs(s *model.Snapshot, topics model.Selection) (out []string) {
	if s.Platform.Lacks.Has(model.LogSizes) {
		return []string{vendorName(s) + " does not report log sizes or free space"}
	}
	why := map[model.BrokerID]string{}
	for id, b := range s.Brokers {
		if len(b.Dirs) == 0 {
			why[id] = "never read"
		}
	}
	for _, p := range s.Problems {
		if p.Stage == model.StageLogDirs && p.HasBroker {
			why[p.Broker] = p.Cause
		}
	}
	hosts, isChosen := map[model.BrokerID]bool{}, topics.Matcher()
	for key, p := range s.Partitions.All {
		for _, id := range p.Replicas {
			hosts[id] = hosts[id] || isChosen(key.Topic)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(why)) {
		if hosts[id] {
			out = append(out, fmt.Sprintf("broker %d: the free space of its log dirs is unknown (%s)", id, why[id]))
		}
	}
	return out
}

func vendorName(s *model.Snapshot) string { return cmp.Or(s.Platform.Name, "this platform") }

func topicNeed(t *advice.Topic, s *model.Snapshot, assumed overrides) (need TopicNeed, unsure []string) {
	need.Topic = t.Name
	if s.Platform.Lacks.Has(model.LocalStorage) || slices.ContainsFunc(t.Watched, func(p *advice.Partition) bool { return p.Config.Nominal }) {
		need.Incomplete = true
		return need, []string{fmt.Sprintf("%s: its disk usage on %s is not known to follow Apache Kafka's rules", t.Name, vendorName(s))}
	}
	now, sized := model.Bytes(0), true
	for _, p := range t.Watched {
		one, caveat := partitionNeed(p, s, assumed)
		if caveat != "" {
			unsure = append(unsure, PartitionCaveat(t.Name, p.Key.Partition, caveat))
		}
		now += one.Now.Or(0) * model.Bytes(one.Replicas)
		sized = sized && one.Now.IsKnown()
		if at, read := p.Size.At(); read {
			need.ReadAt = model.Known(min(at, need.ReadAt.Or(at)))
		}
		if caveat == "" || one.Now.IsKnown() {
			need.Partitions = append(need.Partitions, one)
			for range one.Replicas {
				need.OnDisk = model.Sum(need.OnDisk, one.OnDisk)
			}
		}
	}
	need.Now, need.Incomplete = model.MaybeOf(now, sized), len(unsure) > 0
	return need, unsure
}

// diskChange returns the disk space that the limits of a fit would add. It is unknown if the fit names none.
func diskChange(t *advice.Topic, s *model.Snapshot, fit TopicFit, rates disks.Rates) model.Maybe[model.Bytes] {
	if len(fit.Needs) == 0 {
		return model.Maybe[model.Bytes]{}
	}
	before, _ := topicNeed(t, s, overrides{rates: rates})
	after, _ := topicNeed(t, s, overrides{rates: rates, changes: fit.Needs})
	// A saving compares two steady sizes, because the present size falls with each deleted segment.
	change := after.OnDisk - before.OnDisk
	if fit.Fit == TooShort {
		change = max(0, after.OnDisk-before.Now.Or(0))
	}
	return model.MaybeOf(change, before.Now.IsKnown() && !after.Incomplete)
}

// NoLimit is the caveat of a partition that is Unlimited, and whose rate is known.
const NoLimit = "no retention limit applies, so it grows without bound"

// PartitionCaveat returns the line of Need.Unsure for a partition.
func PartitionCaveat(topic string, partition int32, caveat string) string {
	return fmt.Sprintf("%s/%d: %s", topic, partition, caveat)
}

// partitionNeed returns the partition's steady state, or else its present size and the reason.
func partitionNeed(p *advice.Partition, s *model.Snapshot, assumed overrides) (need PartitionNeed, caveat string) {
	log := assumed.apply(p, p.Config)
	size, sized := p.Size.Get()
	if end, _ := p.End.Get(); size.Bytes == 0 && end > size.EndAfter {
		sized = false // The size was read before the first record arrived.
	}
	need = PartitionNeed{
		Key: p.Key, Rate: log.Rate.Or(0), RateUnknown: !log.Rate.IsKnown(), Now: model.MaybeOf(size.Bytes, sized), Replicas: max(1, len(p.Replicas)),
		Least: size.Bytes, Mean: size.Bytes, Most: size.Bytes, OnDisk: size.Bytes, Surge: p.Surge,
	}
	if !assumed.rate.IsKnown() {
		need.Measured = assumed.rates.Of(p.Key.Partition)
	}
	log.Rate, log.CheckInterval = model.Known(need.Rate), s.Brokers[p.Leader].CheckInterval(log.Settings.Policy)
	steady, bounded := log.Steady()
	need.Unlimited = p.ConfigKnown && !bounded
	switch {
	case need.RateUnknown:
		return need, "its produce rate is unknown"
	case !p.ConfigKnown:
		return need, "its settings cannot be read"
	case !bounded:
		return need, NoLimit
	}
	need.Steady = steady
	return need, ""
}

// Fits reports whether the volume never fills up. It is unknown if Full is.
func (v Volume) Fits() model.Maybe[bool] {
	full, ok := v.Full.Get()
	if !ok {
		return model.Maybe[bool]{}
	}
	return model.Known(full == model.Forever)
}
