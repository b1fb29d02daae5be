package answers

import (
	"math"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
)

// Plan is the result of the plan command: steady-state disk usage.
type Plan struct {
	Exit    int         `json:"exit"`
	Topics  []TopicNeed `json:"topics"`
	Cluster int64       `json:"bytes_on_disk_all_replicas"`
	Volumes []Volume    `json:"volumes"`
	Unsure  []string    `json:"unsure"`
	// WithinSeconds is how soon a volume must fill up for Exit to be ExitRisk; 0 is unlimited.
	WithinSeconds float64 `json:"within_seconds,omitempty"`
}

// TopicNeed is the steady-state disk usage of one topic.
type TopicNeed struct {
	Topic      string          `json:"topic"`
	OnDisk     int64           `json:"bytes_on_disk_all_replicas"`
	Partitions []PartitionNeed `json:"partitions"`
	Incomplete bool            `json:"incomplete,omitempty"` // a partition's need is unknown or unlimited, so OnDisk has at most its present size
	Now        Number          `json:"bytes_now_all_replicas"`
}

// PartitionNeed is the steady-state size of one replica of a partition; see disks.Steady.
type PartitionNeed struct {
	Partition   int32   `json:"partition"`
	Rate        float64 `json:"bytes_per_second"`
	Rule        string  `json:"rule"` // time or size; with none or unknown, all sizes are the present one
	Now         Number  `json:"bytes_now"`
	Least       int64   `json:"bytes_least"`
	Mean        int64   `json:"bytes_mean"`
	Most        int64   `json:"bytes_most"`
	OnDisk      int64   `json:"bytes_on_disk"`
	Replicas    int     `json:"replicas"`
	RateUnknown bool    `json:"rate_unknown,omitempty"` // Rate is 0 for lack of a measurement
	// SurgeRate is the present bytes per second during a surge, which began at SurgeSince.
	SurgeRate  float64 `json:"surge_bytes_per_second,omitempty"`
	SurgeSince When    `json:"surge_since,omitzero"`
}

// Volume is a log dir's file system.
type Volume struct {
	Broker int32  `json:"broker"`
	Dir    string `json:"dir"`
	Total  Number `json:"bytes_total"`
	Free   Number `json:"bytes_free"`
	Growth Number `json:"bytes_growth"` // remaining growth of its logs; null if unknown or unlimited
	Full   When   `json:"full"`
}

// NewPlan converts a plan and sets its exit code. If the plan is for topics that were named, any caveat
// about them gives ExitUnsure.
func NewPlan(need advice.Need, namedTopics bool) Plan {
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

func volumesOf(volumes []advice.Volume) []Volume {
	out := []Volume{}
	for _, v := range volumes {
		out = append(out, Volume{int32(v.Broker), v.Dir, number(v.Total), number(v.Free), number(v.Growth), When{v.Full}})
	}
	return out
}

func topicNeed(t advice.TopicNeed) TopicNeed {
	out := TopicNeed{Topic: t.Topic, OnDisk: int64(t.OnDisk), Partitions: []PartitionNeed{}, Incomplete: t.Incomplete, Now: number(t.Now)}
	for _, p := range t.Partitions {
		surge, _ := p.Surge.Get()
		out.Partitions = append(out.Partitions, PartitionNeed{
			Partition: p.Key.Partition, Rate: math.Round(p.Rate*1000) / 1000, Rule: ruleOf(p), Now: number(p.Now),
			Least: int64(p.Least), Mean: int64(p.Mean), Most: int64(p.Most), OnDisk: int64(p.OnDisk), Replicas: p.Replicas, RateUnknown: p.RateUnknown,
			SurgeRate: math.Round(surge.ByteRate.Or(0)), SurgeSince: When{model.MaybeOf(surge.Since, surge.ByteRate.IsKnown())},
		})
	}
	return out
}

func ruleOf(p advice.PartitionNeed) string {
	switch {
	case p.Unlimited:
		return "none"
	case p.Rule == 0:
		return "unknown"
	}
	return p.Rule.String()
}
