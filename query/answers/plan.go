package answers

import (
	"math"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
)

// Plan is the result of the plan command: steady-state disk usage.
type Plan struct {
	// Exit is the command's exit code: 0 if all is safe, 1 if a volume fills up within `within_seconds`, and 2 if that is unknown.
	Exit int `json:"exit"`
	// Topics has the disk space of each topic once it has grown to its limits.
	Topics []TopicNeed `json:"topics"`
	// Cluster is the sum of that space over the topics.
	Cluster int64 `json:"bytes_on_disk_all_replicas"`
	// Volumes has the forecast for each volume of the brokers.
	Volumes []Volume `json:"volumes"`
	// Unsure says which information is missing.
	Unsure []string `json:"unsure"`
	// WithinSeconds is how soon a volume must fill up to count as a risk. It is absent if any time counts.
	WithinSeconds float64 `json:"within_seconds,omitempty"`
}

// TopicNeed is the steady-state disk usage of one topic.
type TopicNeed struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// OnDisk is the disk space that all partitions and replicas will need.
	OnDisk int64 `json:"bytes_on_disk_all_replicas"`
	// Partitions has the need of each partition.
	Partitions []PartitionNeed `json:"partitions"`
	// Incomplete is true if a partition's need is unknown or unlimited. That partition counts with at most its present size.
	Incomplete bool `json:"incomplete,omitempty"`
	// Now is the present size of all partitions and replicas.
	Now Number `json:"bytes_now_all_replicas"`
	// ReadAt is when the oldest part of that size was read.
	ReadAt When `json:"bytes_now_read_at,omitzero"`
}

// PartitionNeed is the steady-state size of one replica of a partition; see disks.Steady.
type PartitionNeed struct {
	// Partition is the partition's number.
	Partition int32 `json:"partition"`
	// Rate is the write rate that the plan assumes. Unless it was given, it follows from the next three, and is 0 after a week without a record.
	Rate float64 `json:"bytes_per_second"`
	// MeanRate is the mean rate of the last week, or of the records in the log if the exporter has watched less than both.
	MeanRate float64 `json:"mean_bytes_per_second,omitempty"`
	// DayRate is the mean rate of the last day, or of as much of it as the exporter has watched.
	DayRate float64 `json:"last_day_bytes_per_second,omitempty"`
	// HourRate is the rate of the last whole hour. It is absent unless that hour was busier than usual.
	HourRate float64 `json:"last_hour_bytes_per_second,omitempty"`
	// Rule is the limit that applies first. With `none` or `unknown`, all sizes are the present one.
	Rule string `json:"rule"`
	// Now is the present size of one replica.
	Now Number `json:"bytes_now"`
	// Least is the size of one replica just after a retention check.
	Least int64 `json:"bytes_least"`
	// Mean is the mean size of one replica.
	Mean int64 `json:"bytes_mean"`
	// Most is the size of one replica just before a retention check.
	Most int64 `json:"bytes_most"`
	// OnDisk is `bytes_most` plus what is written during file.delete.delay.ms.
	OnDisk int64 `json:"bytes_on_disk"`
	// Replicas counts the partition's replicas.
	Replicas int `json:"replicas"`
	// RateUnknown is true if `bytes_per_second` is 0 for lack of a measurement.
	RateUnknown bool `json:"rate_unknown,omitempty"`
	// SurgeRate is the present write rate, while that is far above the usual one.
	SurgeRate float64 `json:"surge_bytes_per_second,omitempty"`
	// SurgeSince is when that surge began.
	SurgeSince When `json:"surge_since,omitzero"`
}

// Volume is a log dir's file system.
type Volume struct {
	Broker int32  `json:"broker"`       // Broker is the broker's ID.
	Dir    string `json:"dir"`          // Dir is the path of the log dir.
	Total  Number `json:"bytes_total"`  // Total is the size of the file system.
	Free   Number `json:"bytes_free"`   // Free is its free space.
	Growth Number `json:"bytes_growth"` // Growth is how much its logs will still grow, or null if that is unknown or unlimited.
	Full   When   `json:"full"`         // Full is when the volume fills up.
}

// NewPlan converts a plan and sets its exit code. If the plan is for topics that were named, any caveat
// about them gives ExitUnsure.
func NewPlan(need capacity.Need, namedTopics bool) Plan {
	out := Plan{Topics: []TopicNeed{}, Cluster: int64(need.Cluster), Volumes: volumesOf(need.Volumes), Unsure: append(append([]string{}, need.Unsure...), need.Unread...)}
	out.WithinSeconds = float64(need.Within) / 1000
	if namedTopics && len(need.Unsure) > 0 || len(need.Topics) == 0 || len(need.Unread) > 0 {
		out.Exit = ExitUnsure
	}
	for _, t := range need.Topics {
		out.Topics = append(out.Topics, topicNeed(t))
	}
	for _, v := range need.Volumes {
		fits, known := need.Fits(v).Get()
		switch {
		case !known && out.Exit == ExitSafe:
			out.Exit = ExitUnsure
		case known && !fits:
			out.Exit = ExitRisk
			return out
		}
	}
	return out
}

func volumesOf(volumes []capacity.Volume) []Volume {
	out := []Volume{}
	for _, v := range volumes {
		out = append(out, Volume{int32(v.Broker), v.Dir, number(v.Total), number(v.Free), number(v.Growth), When{v.Full}})
	}
	return out
}

func topicNeed(t capacity.TopicNeed) TopicNeed {
	out := TopicNeed{Topic: t.Topic, OnDisk: int64(t.OnDisk), Partitions: []PartitionNeed{}, Incomplete: t.Incomplete, Now: number(t.Now), ReadAt: When{t.ReadAt}}
	for _, p := range t.Partitions {
		surge, _ := p.Surge.Get()
		out.Partitions = append(out.Partitions, PartitionNeed{
			Partition: p.Key.Partition, Rate: roundRate(p.Rate), MeanRate: roundRate(p.Measured.Mean), DayRate: roundRate(p.Measured.Day),
			HourRate: roundRate(p.Measured.Hour), Rule: ruleOf(p), Now: number(p.Now),
			Least: int64(p.Least), Mean: int64(p.Mean), Most: int64(p.Most), OnDisk: int64(p.OnDisk), Replicas: p.Replicas, RateUnknown: p.RateUnknown,
			SurgeRate: math.Round(surge.ByteRate.Or(0)), SurgeSince: When{model.MaybeOf(surge.Since, surge.ByteRate.IsKnown())},
		})
	}
	return out
}

func roundRate(rate float64) float64 { return math.Round(rate*1000) / 1000 }

func ruleOf(p capacity.PartitionNeed) string {
	switch {
	case p.Unlimited:
		return "none"
	case p.Rule == 0:
		return "unknown"
	}
	return p.Rule.String()
}
