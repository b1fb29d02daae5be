package answers

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
)

// WhatIf is the result of the whatif command.
type WhatIf struct {
	Exit   int       `json:"exit"`
	Topics []Outcome `json:"topics"`
}

// Outcome is the predicted effect of config changes on one topic.
type Outcome struct {
	Topic      string           `json:"topic"`
	Changes    []string         `json:"changes"`
	Partitions []RetentionCheck `json:"partitions"`
	Losing     []Loss           `json:"losing"`
	Safe       []string         `json:"safe"`
	Pending    []Loss           `json:"pending,omitempty"` // see advice.Outcome
	Smallest   Smallest         `json:"smallest_safe"`
	Unsure     []string         `json:"unsure"`
	Disk       DiskReturn       `json:"disk"`
	Empties    bool             `json:"empties_topic,omitempty"` // see advice.Outcome
	Notes      []string         `json:"notes,omitempty"`         // see advice.Outcome
	NotFound   bool             `json:"not_found,omitempty"`     // see advice.Outcome
}

// RetentionCheck is the predicted effect of the next retention check on one partition.
type RetentionCheck struct {
	Partition    int32    `json:"partition"`
	At           When     `json:"next_pass"`
	Latest       When     `json:"next_pass_latest"`
	Start        int64    `json:"log_start_offset"`
	After        int64    `json:"log_start_offset_after"`
	Segments     int      `json:"segments"`
	Bytes        int64    `json:"bytes"`
	BytesAnyway  int64    `json:"bytes_without_change"`
	UpTo         When     `json:"up_to_record_time"`
	Rules        []string `json:"rules"`
	BytesUnknown bool     `json:"bytes_unknown,omitempty"` // the byte counts are 0 for lack of a size
}

// Loss is the range of unread offsets [From, To) that a group loses on a partition.
type Loss struct {
	Group        string `json:"consumergroup"`
	Partition    int32  `json:"partition"`
	From         int64  `json:"from_offset"`
	To           int64  `json:"to_offset"`
	Records      int64  `json:"records_at_most"`
	Bytes        int64  `json:"bytes"`
	UpTo         When   `json:"up_to_record_time"`
	Status       string `json:"status,omitempty"` // of the pair, unless it is active or stopped
	Cause        string `json:"cause"`            // next_check, later_check, compaction or habit
	At           When   `json:"at"`
	BytesUnknown bool   `json:"bytes_unknown,omitempty"` // the byte counts are 0 for lack of a size
}

// Smallest is the smallest retention that covers Factor times the largest lag.
type Smallest struct {
	Factor         float64 `json:"factor"`
	RetentionMs    Number  `json:"retention_ms"`
	RetentionBytes Number  `json:"retention_bytes"`
	LargestLagMs   int64   `json:"largest_lag_ms"`
	Group          string  `json:"consumergroup,omitempty"`
	// Reasons has a sentence for each limit that is higher than that.
	Reasons []string `json:"reasons,omitempty"`
}

// DiskReturn is the disk space freed on all replicas.
type DiskReturn struct {
	Bytes      int64 `json:"bytes_all_replicas"`
	At         When  `json:"at"`                   // the last retention check plus file.delete.delay.ms; unknown if nothing is deleted
	Incomplete bool  `json:"incomplete,omitempty"` // Bytes leaves out partitions of unknown size
}

// NewWhatIf converts outcomes and sets the exit code. factor is their advice.Question.Factor.
func NewWhatIf(outcomes []advice.Outcome, factor float64) WhatIf {
	out := WhatIf{Topics: []Outcome{}}
	for _, o := range outcomes {
		out.add(outcomeOf(o, factor))
	}
	return out
}

func (a *WhatIf) add(o Outcome) {
	a.Topics = append(a.Topics, o)
	switch {
	case len(o.Losing) > 0:
		a.Exit = ExitRisk
	case len(o.Unsure) > 0 && a.Exit == ExitSafe:
		a.Exit = ExitUnsure
	}
}

// AllowingNewTopics returns the result in which a topic that does not exist is one that is yet to be created. Such a topic
// has no records to lose, and so does not affect the exit code.
func (a WhatIf) AllowingNewTopics() WhatIf {
	if !slices.ContainsFunc(a.Topics, func(o Outcome) bool { return o.NotFound }) {
		return a
	}
	var out WhatIf
	for _, o := range a.Topics {
		if o.NotFound {
			o.Unsure = []string{}
		}
		out.add(o)
	}
	return out
}

// isNew reports whether AllowingNewTopics has accepted that the topic does not exist.
func (o Outcome) isNew() bool { return o.NotFound && len(o.Unsure) == 0 }

func outcomeOf(o advice.Outcome, factor float64) Outcome {
	out := Outcome{
		Topic: o.Topic, Empties: o.Empties, Notes: o.Notes, NotFound: o.NotFound, Changes: []string{}, Partitions: []RetentionCheck{}, Losing: []Loss{},
		Safe: append([]string{}, o.Safe...), Unsure: append([]string{}, o.Unsure...),
		Smallest: Smallest{
			Factor: factor, RetentionMs: number(o.Smallest.RetentionMs), RetentionBytes: number(o.Smallest.RetentionBytes),
			LargestLagMs: int64(o.Smallest.Lag.Time), Group: o.Smallest.Lag.Group, Reasons: o.Smallest.Reasons,
		},
	}
	for _, c := range o.Changes {
		out.Changes = append(out.Changes, c.String())
	}
	for _, p := range o.Partitions {
		out.Partitions = append(out.Partitions, retentionCheckOf(p))
		out.Disk.add(p)
	}
	out.Losing, out.Pending = appendLosses(out.Losing, o.Losing), appendLosses(nil, o.Pending)
	return out
}

func appendLosses(to []Loss, losses []advice.Loss) []Loss {
	to = slices.Grow(to, len(losses))
	for _, l := range losses {
		to = append(to, lossOf(l))
	}
	return to
}

func lossOf(l advice.Loss) Loss {
	out := Loss{
		Group: l.Group, Partition: l.Key.Partition, From: int64(l.From), To: int64(l.To),
		Records: int64(l.Records()), Bytes: int64(l.Bytes), UpTo: When{l.UpTo},
		Cause: l.Cause.String(), At: When{l.At}, BytesUnknown: l.BytesUnknown,
	}
	if !l.Status.Expected() {
		out.Status = l.Status.String()
	}
	return out
}

func retentionCheckOf(p advice.RetentionCheck) RetentionCheck {
	out := RetentionCheck{
		Partition: p.Key.Partition, At: at(p.At), Latest: at(p.Latest), Start: int64(p.Start), After: int64(p.After),
		Segments: p.Segments, Bytes: int64(p.Bytes), BytesAnyway: int64(p.BytesAnyway), UpTo: When{p.UpTo}, Rules: []string{},
		BytesUnknown: p.BytesUnknown,
	}
	for _, r := range p.Rules {
		out.Rules = append(out.Rules, r.String())
	}
	return out
}

func (d *DiskReturn) add(p advice.RetentionCheck) {
	if p.Segments == 0 {
		return
	}
	d.Bytes += int64(p.AllReplicas)
	d.Incomplete = d.Incomplete || p.BytesUnknown
	last, _ := d.At.Get()
	d.At = When{model.Known(max(last, p.DiskBack))}
}

// With merges two results.
func (a WhatIf) With(b WhatIf) WhatIf {
	out := WhatIf{Exit: a.Exit, Topics: append(append([]Outcome{}, a.Topics...), b.Topics...)}
	if out.Exit != ExitRisk && b.Exit != ExitSafe {
		out.Exit = b.Exit
	}
	return out
}
