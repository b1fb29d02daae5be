package answers

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// OutagePlan is the result of plan --outage; see advice.OutagePlan.
type OutagePlan struct {
	Exit     int        `json:"exit"`
	OutageMs int64      `json:"outage_ms"`
	Topics   []TopicFit `json:"topics"`
	Volumes  []Volume   `json:"volumes"`
	// RaisesFit is whether no volume fills up within the horizon after all raises. It is nil if that is unknown.
	RaisesFit *bool    `json:"raises_fit"`
	Unsure    []string `json:"unsure"`
	Notes     []string `json:"notes"`
}

// TopicFit is one topic of an OutagePlan; see advice.TopicFit. An unlimited time is -1.
type TopicFit struct {
	Topic        string   `json:"topic"`
	Fit          string   `json:"fit"`
	Reason       string   `json:"reason,omitempty"`
	KeepsMs      Number   `json:"keeps_ms"`
	Rule         string   `json:"rule,omitempty"`
	Readers      []string `json:"readers"`
	UsualLagMs   int64    `json:"usual_lag_ms"`
	LargestLagMs int64    `json:"largest_lag_ms"`
	LargestLagBy string   `json:"largest_lag_consumergroup,omitempty"`
	LargestLagAt When     `json:"largest_lag_at,omitzero"`
	SurvivesMs   Number   `json:"survives_ms"`
	Needs        []string `json:"needs"`
	Disk         Number   `json:"bytes_now_all_replicas"`
	DiskChange   Number   `json:"bytes_change_all_replicas"`
	WatchedMs    int64    `json:"watched_ms"`
	LastWritten  When     `json:"last_written"`
	// Limits has the values of Needs, by config name.
	Limits map[string]int64 `json:"limits,omitempty"`
}

// NewOutagePlan converts a plan and sets its exit code. A volume holds the raises unless it is full by horizon.
func NewOutagePlan(plan advice.OutagePlan, outage model.Millis, horizon model.Instant) OutagePlan {
	out := OutagePlan{
		OutageMs: int64(outage), Topics: make([]TopicFit, len(plan.Topics)), Volumes: volumesOf(plan.Volumes),
		RaisesFit: volumesLast(&plan, horizon), Unsure: append([]string{}, plan.Unsure...), Notes: append([]string{}, plan.Notes...),
	}
	for i := range plan.Topics {
		out.Topics[i] = topicFit(&plan.Topics[i])
	}
	switch {
	case out.count(advice.TooShort) > 0, plan.OffsetsExpire:
		out.Exit = ExitRisk
		out.Notes = append(out.Notes, plan.Unread...)
	case out.count(advice.FitUnknown) > 0 || len(out.Unsure) > 0:
		out.Exit = ExitUnsure
	}
	return out
}

func (p OutagePlan) count(fit advice.Fit) (n int) {
	for i := range p.Topics {
		if p.Topics[i].Fit == fit.String() {
			n++
		}
	}
	return n
}

func volumesLast(plan *advice.OutagePlan, horizon model.Instant) *bool {
	allKnown := len(plan.Volumes) > 0 && len(plan.Unread) == 0
	for _, v := range plan.Volumes {
		if v.Full.Or(model.Forever) <= horizon {
			return new(false)
		}
		allKnown = allKnown && v.Full.IsKnown()
	}
	if !allKnown {
		return nil
	}
	return new(true)
}

func topicFit(t *advice.TopicFit) TopicFit {
	largest := t.Largest.Time
	out := TopicFit{
		Topic: t.Topic, Fit: t.Fit.String(), Reason: t.Reason, KeepsMs: limitedTime(t.Keeps), SurvivesMs: limitedTime(t.Survives),
		Readers: append([]string{}, t.Readers...), UsualLagMs: int64(t.Usual), Needs: []string{}, Limits: t.Limits,
		LargestLagMs: int64(largest.Largest), LargestLagBy: t.Largest.Group, LargestLagAt: When{model.MaybeOf(largest.At, largest.At != 0)},
		Disk: number(t.Disk), DiskChange: number(t.DiskChange), WatchedMs: int64(t.Watched), LastWritten: When{t.LastWritten},
	}
	if t.Rule != 0 {
		out.Rule = t.Rule.String()
	}
	for _, c := range t.Needs {
		out.Needs = append(out.Needs, c.String())
	}
	return out
}

func limitedTime(d model.Maybe[model.Millis]) Number {
	if d.Or(0) >= model.UnlimitedAge {
		d = model.Known[model.Millis](-1)
	}
	return number(d)
}

// duration formats a result of limitedTime.
func (n Number) duration() string {
	switch ms, known := n.Get(); {
	case !known:
		return "unknown"
	case ms < 0:
		return "unlimited"
	default:
		return human.Duration(model.Millis(ms))
	}
}
