package advice

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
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
	Incomplete bool        // OnDisk leaves out partitions whose need is unknown or unlimited
}

// PartitionNeed is the steady-state disk usage of one partition.
type PartitionNeed struct {
	Key      model.PartitionKey
	Rate     float64 // bytes per second
	Now      model.Maybe[model.Bytes]
	Replicas int
	Steady   // of one replica
}

// Plan computes the steady-state disk usage of one topic, or of all watched topics if topic is "",
// after the given changes. If rate (bytes per second and partition) is known, it replaces the
// observed rate.
func Plan(s *model.Snapshot, report *predictor.Report, topic string, rate model.Maybe[float64], changes []Change, now model.Instant) Need {
	out := Need{At: now, Within: PlanHorizon}
	if s == nil || report == nil {
		return out
	}
	assumed := overrides{topic, rate, changes}
	for t := range topicsOf(s, report) {
		if topic != "" && t.name != topic {
			continue
		}
		need, unsure := t.need(s, assumed)
		out.Topics, out.Unsure = append(out.Topics, need), append(out.Unsure, unsure...)
		out.Cluster += need.OnDisk
	}
	if topic != "" && len(out.Topics) == 0 {
		out.Unsure = append(out.Unsure, "topic "+topic+" is not known")
	}
	out.Unsure = append(out.Unsure, LeftToOthers(s, topic)...)
	out.Volumes, out.Unread = assumed.volumes(s, report, now), unreadDirs(s, topic)
	return out
}

// unreadDirs returns a warning for each broker that hosts the topic and whose log dirs could not
// all be read, because of a missing ACL, a failed disk or an outage.
func unreadDirs(s *model.Snapshot, topic string) (out []string) {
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
	hosts := map[model.BrokerID]bool{}
	for key, p := range s.Partitions {
		for _, id := range p.Replicas {
			hosts[id] = hosts[id] || topic == "" || key.Topic == topic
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

func (t *topic) need(s *model.Snapshot, assumed overrides) (need TopicNeed, unsure []string) {
	need.Topic = t.name
	if s.Platform.Lacks.Has(model.LocalStorage) || slices.ContainsFunc(t.partitions, func(p *partition) bool { return p.settings.Nominal }) {
		need.Incomplete = true
		return need, []string{fmt.Sprintf("%s: its disk usage on %s is not known to follow Apache Kafka's rules", t.name, vendorName(s))}
	}
	for _, p := range t.partitions {
		set, seen := assumed.apply(t.name, p.settings, p.ByteRate)
		rate, ok := seen.Get()
		name := fmt.Sprintf("%s/%d", t.name, p.Key.Partition)
		switch {
		case !ok:
			unsure = append(unsure, name+": its produce rate is unknown")
			continue
		case !p.configKnown:
			unsure = append(unsure, name+": its settings cannot be read")
			continue
		}
		steady, bounded := SteadyState(set, rate, s.Brokers[p.Leader].CheckInterval(set.Policy))
		if !bounded {
			unsure = append(unsure, name+": no retention limit applies, so it grows without bound")
			continue
		}
		one := PartitionNeed{Key: p.Key, Rate: rate, Replicas: max(1, len(p.Replicas)), Steady: steady}
		if size, ok := p.Size.Get(); ok {
			one.Now = model.Known(size.Bytes)
		}
		need.Partitions = append(need.Partitions, one)
		need.OnDisk += steady.OnDisk * model.Bytes(one.Replicas)
	}
	need.Incomplete = len(unsure) > 0
	return need, unsure
}

// Fits reports whether the volume never fills up. It is unknown if Full is.
func (v Volume) Fits() model.Maybe[bool] {
	full, ok := v.Full.Get()
	if !ok {
		return model.Maybe[bool]{}
	}
	return model.Known(full == model.Forever)
}

// ReplicasOf returns the replica count of each partition of a topic.
func ReplicasOf(s *model.Snapshot, topic string) map[model.PartitionKey]int {
	out := map[model.PartitionKey]int{}
	for key, p := range s.Partitions {
		if key.Topic == topic {
			out[key] = len(p.Replicas)
		}
	}
	return out
}

// ReleasesOf returns each broker's Kafka release, which is zero if unknown.
func ReleasesOf(s *model.Snapshot) map[model.BrokerID]model.Release {
	out := map[model.BrokerID]model.Release{}
	for id, b := range s.Brokers {
		out[id] = b.Release()
	}
	return out
}
