package answers

import (
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// OutagePlan is the result of plan --outage; see capacity.OutagePlan.
type OutagePlan struct {
	// Exit is the command's exit code: 0 if all is safe, 1 if records or committed offsets would not survive the outage, and 2 if that
	// is unknown.
	Exit int `json:"exit"`
	// OutageMs is the length of the outage.
	OutageMs int64 `json:"outage_ms"`
	// Topics is sorted by `fit`, the most urgent first.
	Topics []TopicFit `json:"topics"`
	// Volumes has the brokers' volumes, with all raises and no shorter retention.
	Volumes []Volume `json:"volumes"`
	// RaisesFit says whether no volume fills up within the time given by `within`, after all raises. It is null if that is unknown.
	RaisesFit *bool `json:"raises_fit"`
	// Unsure says why readers may be missing on any topic.
	Unsure []string `json:"unsure"`
	// Notes has further remarks, in sentences.
	Notes []string `json:"notes"`
}

// TopicFit is one topic of an OutagePlan; see capacity.TopicFit.
type TopicFit struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Fit says how the retention compares with what the readers need.
	Fit string `json:"fit"`
	// Reason says why the fit is unknown, or why no raise or no shorter retention is suggested.
	Reason string `json:"reason,omitempty"`
	// KeepsMs is how long the busiest partition keeps a record at its busiest time, where -1 is unlimited. A raise by `protect` is
	// left out.
	KeepsMs Number `json:"keeps_ms"`
	// Rule is the limit that decides `keeps_ms`.
	Rule string `json:"rule,omitempty"`
	// Readers lists the groups that must read the topic.
	Readers []string `json:"readers"`
	// MayRead lists the groups that only may read it. They ask for no raise.
	MayRead []MayRead `json:"may_read,omitempty"`
	// UsualLagMs is the longest usual lag of a reader, or the time between a job's runs.
	UsualLagMs int64 `json:"usual_lag_ms"`
	// LargestLagMs is the largest lag that a reader has had.
	LargestLagMs int64 `json:"largest_lag_ms"`
	// LargestLagBy is the group that had the largest lag.
	LargestLagBy string `json:"largest_lag_consumergroup,omitempty"`
	// LargestLagAt is when it had that lag.
	LargestLagAt When `json:"largest_lag_at,omitzero"`
	// RecordAgeMs is the age of the readers' next records by their timestamps. It is absent unless that is clearly more than their lag.
	RecordAgeMs int64 `json:"record_age_ms,omitempty"`
	// SurvivesMs is the least outage that one of `readers` survives, where -1 is unlimited. It is null without readers, or if it is unknown.
	SurvivesMs Number `json:"survives_ms"`
	// LimitedBy is the config that ends that time.
	LimitedBy string `json:"limited_by,omitempty"`
	// Needs has the limits that cover the outage plus twice the usual lag, each as name=value.
	Needs []string `json:"needs"`
	// Disk is the topic's present size on all replicas.
	Disk Number `json:"bytes_now_all_replicas"`
	// DiskAt is when the oldest part of that size was read.
	DiskAt When `json:"bytes_now_read_at,omitzero"`
	// DiskChange is what the limits of `needs` would add to that size. A saving goes by the mean write rate, and a raise as in `plan`.
	DiskChange Number `json:"bytes_change_all_replicas"`
	// WatchedMs is for how long the exporter has watched the topic.
	WatchedMs int64 `json:"watched_ms"`
	// LastWritten is when the exporter last saw a record arrive.
	LastWritten When `json:"last_written"`
	// Limits has the values of `needs`, by config name.
	Limits map[string]int64 `json:"limits,omitempty"`
}

// MayRead is a group that only may read a topic.
type MayRead struct {
	Group  string `json:"consumergroup"` // Group is the group's ID.
	Topic  string `json:"topic"`         // Topic is the topic's name.
	Reason string `json:"reason"`        // Reason says why it is not sure to read it.
	// SurvivesMs is the outage that it survives there, where -1 is unlimited. It is null if that is unknown.
	SurvivesMs Number `json:"survives_ms"`
}

// NewMayRead converts a reader.
func NewMayRead(r capacity.Reader) MayRead {
	return MayRead{r.Group, r.Topic, r.WhyItMayRead(), LimitedTime(r.Survives.Time())}
}

// NewOutagePlan converts a plan and sets its exit code. A volume holds the raises unless it is full by horizon.
func NewOutagePlan(plan capacity.OutagePlan, outage model.Millis, horizon model.Instant) OutagePlan {
	out := OutagePlan{
		OutageMs: int64(outage), Topics: make([]TopicFit, len(plan.Topics)), Volumes: volumesOf(plan.Volumes),
		RaisesFit: volumesLast(&plan, horizon), Unsure: append([]string{}, plan.Unsure...), Notes: append([]string{}, plan.Notes...),
	}
	for i := range plan.Topics {
		out.Topics[i] = NewTopicFit(&plan.Topics[i])
	}
	switch {
	case out.count(capacity.TooShort) > 0, plan.OffsetsExpire:
		out.Exit = ExitRisk
		out.Notes = append(out.Notes, plan.Unread...)
	case out.count(capacity.FitUnknown) > 0 || len(out.Unsure) > 0:
		out.Exit = ExitUnsure
	}
	return out
}

func (p OutagePlan) count(fit capacity.Fit) (n int) {
	for i := range p.Topics {
		if p.Topics[i].Fit == fit.String() {
			n++
		}
	}
	return n
}

func volumesLast(plan *capacity.OutagePlan, horizon model.Instant) *bool {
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

// NewTopicFit converts one topic of a plan.
func NewTopicFit(t *capacity.TopicFit) TopicFit {
	out := TopicFit{
		Topic: t.Topic, Fit: t.Fit.String(), Reason: t.Reason, KeepsMs: LimitedTime(t.Keeps),
		MayRead: convert(t.MayRead, NewMayRead), RecordAgeMs: int64(t.RecordAge), LimitedBy: t.Survives.LimitedBy,
		Readers: append([]string{}, t.Readers...), UsualLagMs: int64(t.Usual), Needs: []string{}, Limits: t.Limits,
		LargestLagMs: int64(t.Largest.LargestLag), LargestLagBy: t.Largest.Group, LargestLagAt: When{model.MaybeOf(t.Largest.LargestLagAt, t.Largest.LargestLag > 0)},
		Disk: number(t.Disk), DiskAt: When{t.DiskAt}, DiskChange: number(t.DiskChange), WatchedMs: int64(t.Watched), LastWritten: When{t.LastWritten},
	}
	if len(t.Readers) > 0 {
		out.SurvivesMs = LimitedTime(t.Survives.Time())
	}
	if t.Rule != 0 {
		out.Rule = t.Rule.String()
	}
	for _, c := range t.Needs {
		out.Needs = append(out.Needs, c.String())
	}
	return out
}

// LimitedTime returns a time in milliseconds, with -1 for an unlimited one.
func LimitedTime(d model.Maybe[model.Millis]) Number {
	if d.Or(0) >= model.UnlimitedAge {
		d = model.Known[model.Millis](-1)
	}
	return number(d)
}

// duration formats a result of LimitedTime.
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
