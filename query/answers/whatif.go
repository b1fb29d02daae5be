package answers

import (
	"slices"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/unread"
)

// WhatIf is the result of the whatif command.
type WhatIf struct {
	// Exit is the command's exit code: 0 if the change is safe, 1 if a group would lose records, now or in the given outage, and 2 if that is unknown.
	Exit int `json:"exit"`
	// Topics has the effect on each topic, apart from those that a file leaves unchanged.
	Topics []Outcome `json:"topics"`
	// FromFile is true if the question came from a file, so that a change which deletes nothing sooner is safe.
	FromFile bool `json:"from_file,omitempty"`
	// Unchanged counts the topics that the file leaves as they are.
	Unchanged int `json:"unchanged_topics,omitempty"`
}

// Outcome is the predicted effect of config changes on one topic.
type Outcome struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Changes has the proposed configs, each as name=value.
	Changes []string `json:"changes"`
	// Inherited names those of the changes that remove an override. Their value is the brokers' default.
	Inherited []string `json:"inherited,omitempty"`
	// Deletes is true if the topic is deleted or replaced.
	Deletes bool `json:"deletes_topic,omitempty"`
	// IsHarmless is true if the change deletes no record sooner. The groups in `losing` then lose records without it too.
	IsHarmless bool `json:"deletes_nothing_sooner,omitempty"`
	// Partitions says what the next retention check would delete.
	Partitions []RetentionCheck `json:"partitions"`
	// Losing lists the losses that the change would cause.
	Losing []Loss `json:"losing"`
	// Safe lists the groups with a committed offset and no predicted or possible loss.
	Safe []string `json:"safe"`
	// Pending lists the losses that follow unless a group reads on, but do not count against the change. They are more than 24 hours
	// away, or the consumption rate is unknown and the lag is within the limits.
	Pending []Loss `json:"pending,omitempty"`
	// Smallest has the smallest limits that are enough for all groups.
	Smallest Smallest `json:"smallest_safe"`
	// Survives is the outage that the readers survive. It is absent if no group must read the topic.
	Survives *Survival `json:"survives,omitempty"`
	// Unsure says which information is missing. Unless it is empty, `safe` is not reliable.
	Unsure []string `json:"unsure"`
	// Disk is the disk space that the next retention check would free.
	Disk DiskReturn `json:"disk"`
	// Empties is true if the change deletes every record at the next retention check, or keeps new ones for less than a second.
	Empties bool `json:"empties_topic,omitempty"`
	// Notes names the earlier lags that exceed the new limits, and what was assumed.
	Notes []string `json:"notes,omitempty"`
	// NotFound is true if the brokers say that the topic does not exist.
	NotFound bool `json:"not_found,omitempty"`
	// Caveats has each entry of `unsure` and `notes` with its kind and subject.
	Caveats []Caveat `json:"caveats"`
	// Accepted lists the groups of the topic that were left out at the operator's word.
	Accepted []string `json:"accepted,omitempty"`
	// GivenUp lists the losses of those groups, as far as they can be counted.
	GivenUp []Loss `json:"given_up,omitempty"`
	// AcceptedNoReader is true if no reader is known, and the operator has accepted that.
	AcceptedNoReader bool `json:"accepted_no_reader,omitempty"`
}

// Caveat is a doubt or a note.
type Caveat struct {
	// Kind is the same for caveats that differ only in their subjects and figures, such as `no_reader`.
	Kind string `json:"kind"`
	// Subject is the topic, the config or the first group that it concerns. It is empty if it concerns the cluster.
	Subject string `json:"subject"`
	// Text is the entry in `unsure` or `notes`.
	Text string `json:"text"`
	// IsNote is true for an entry of `notes`, which does not change the exit code.
	IsNote bool `json:"is_note,omitempty"`
}

// Survival is the longest outage without a loss for the groups that must read a topic.
type Survival struct {
	// BeforeMs is that time under the present config, where -1 is unlimited.
	BeforeMs Number `json:"before_ms"`
	// AfterMs is that time after the change, where -1 is unlimited.
	AfterMs Number `json:"after_ms"`
	// ByOffsetsExpiry is true if `after_ms` is the time after which committed offsets expire, which no topic config changes.
	ByOffsetsExpiry bool `json:"by_offsets_expiry,omitempty"`
	// TooShortForMs is the outage that was asked about, if `after_ms` is less.
	TooShortForMs int64 `json:"too_short_for_ms,omitempty"`

	afterAtMost model.Millis // This bounds AfterMs, even if that is unknown.
}

// RetentionCheck is the predicted effect of the next retention check on one partition.
type RetentionCheck struct {
	// Partition is the partition's number.
	Partition int32 `json:"partition"`
	// At is when the next retention check is expected.
	At When `json:"next_pass"`
	// Latest is the latest possible time of that check.
	Latest When `json:"next_pass_latest"`
	// Start is the log start offset before the check.
	Start int64 `json:"log_start_offset"`
	// After is the log start offset after the check.
	After int64 `json:"log_start_offset_after"`
	// Segments counts the segments that the check deletes.
	Segments int `json:"segments"`
	// Bytes is what it deletes on one replica.
	Bytes int64 `json:"bytes"`
	// BytesAnyway is the part of `bytes` that the present config deletes too.
	BytesAnyway int64 `json:"bytes_without_change"`
	// UpTo is the largest record timestamp that is deleted.
	UpTo When `json:"up_to_record_time"`
	// Rules lists the rules that delete, in the order in which they run. `start` deletes the segments below the log start offset.
	Rules []string `json:"rules"`
	// BytesUnknown is true if the byte counts are 0 for lack of a size.
	BytesUnknown bool `json:"bytes_unknown,omitempty"`
}

// Loss is the range of unread offsets [From, To) that a group loses on a partition.
type Loss struct {
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// Partition is the partition's number.
	Partition int32 `json:"partition"`
	// From is the first unread offset that is deleted.
	From int64 `json:"from_offset"`
	// To is the first offset after the deleted range.
	To int64 `json:"to_offset"`
	// Records estimates how many records that deletion takes, from the estimated segments.
	Records int64 `json:"records_about"`
	// Unread counts all offsets in the log that the group has not read. It can lose no more of the records that exist now.
	Unread int64 `json:"records_at_most"`
	// Bytes is the size of the range.
	Bytes int64 `json:"bytes"`
	// UpTo is the largest record timestamp that is deleted.
	UpTo When `json:"up_to_record_time"`
	// Status says why the group only may read the records, so that the loss gives the exit code 2. It is absent if the group must read them.
	Status string `json:"status,omitempty"`
	// Cause says what removes the records: the next retention check, a later one, compaction, or the deletion of the topic. With `habit`, the group's usual lag
	// is too large for the new limit, and the range is empty.
	Cause string `json:"cause"`
	// At is the time of the deletion, or null for compaction.
	At When `json:"at"`
	// ByAge is when an unread record is as old as the new retention.ms, if `at` is a later estimate. Go by this time.
	ByAge When `json:"by_age,omitzero"`
	// BytesUnknown is true if `bytes` is 0 for lack of a size.
	BytesUnknown bool `json:"bytes_unknown,omitempty"`
}

// Smallest is the smallest retention that covers Factor times the largest lag.
type Smallest struct {
	// Factor is the multiple of the largest lag that counts as safe.
	Factor float64 `json:"factor"`
	// RetentionMs is the smallest safe retention.ms, or null if no group lags.
	RetentionMs Number `json:"retention_ms"`
	// RetentionBytes is the smallest safe retention.bytes, or null if no group lags.
	RetentionBytes Number `json:"retention_bytes"`
	// LargestLagMs is the largest lag of a group.
	LargestLagMs int64 `json:"largest_lag_ms"`
	// Group is the group that has that lag.
	Group string `json:"consumergroup,omitempty"`
	// Reasons has a sentence for each limit that is higher than `factor` times the largest lag.
	Reasons []string `json:"reasons,omitempty"`
}

// DiskReturn is the disk space freed on all replicas.
type DiskReturn struct {
	// Bytes is the space that is freed on all replicas.
	Bytes int64 `json:"bytes_all_replicas"`
	// At is the time of the last retention check plus file.delete.delay.ms, or null if nothing is deleted.
	At When `json:"at"`
	// Incomplete is true if `bytes_all_replicas` leaves out partitions of unknown size.
	Incomplete bool `json:"incomplete,omitempty"`
}

// NewWhatIf converts outcomes and sets the exit code. factor and fromFile are as in their whatif.Question.
func NewWhatIf(outcomes []whatif.Outcome, factor float64, fromFile bool) WhatIf {
	out := WhatIf{Topics: []Outcome{}, FromFile: fromFile}
	for _, o := range outcomes {
		if o.IsUnchanged {
			out.Unchanged++
		} else {
			out.add(outcomeOf(o, factor))
		}
	}
	return out
}

func (a *WhatIf) add(o Outcome) {
	a.Topics = append(a.Topics, o)
	switch {
	case a.countsLosses(o) && slices.ContainsFunc(o.Losing, Loss.isOfReader), o.isTooShort():
		a.Exit = ExitRisk
	case len(o.Unsure) > 0 && a.Exit == ExitSafe:
		a.Exit = ExitUnsure
	}
}

// countsLosses is false for a change in a file that deletes nothing sooner, because that may be the cure for those losses.
func (a WhatIf) countsLosses(o Outcome) bool { return !a.FromFile || !o.IsHarmless }

// Merge adds the result of another request with the same flags.
func (a *WhatIf) Merge(b WhatIf) {
	a.Unchanged += b.Unchanged
	a.Topics = append(a.Topics, b.Topics...)
	if a.Exit != ExitRisk && b.Exit != ExitSafe {
		a.Exit = b.Exit
	}
}

// Surviving returns the result in which the readers must also survive an outage after the change. An outage of 0 asks for nothing.
func (a WhatIf) Surviving(outage model.Millis) WhatIf {
	if outage == 0 {
		return a
	}
	out := WhatIf{Topics: []Outcome{}, FromFile: a.FromFile, Unchanged: a.Unchanged}
	for _, o := range a.Topics {
		switch survives := o.Survives; {
		case !a.countsLosses(o), survives == nil:
		case survives.afterAtMost < outage:
			o.Survives = new(*survives)
			o.Survives.TooShortForMs = int64(outage)
		case !survives.AfterMs.IsKnown():
			o.addCaveat(Caveat{Kind: "outage_unknown", Subject: o.Topic, Text: "topic " + o.Topic + ": the outage that its readers survive is unknown"})
		}
		out.add(o)
	}
	return out
}

func (o *Outcome) addCaveat(c Caveat) {
	o.Caveats = append(o.Caveats, c)
	if c.IsNote {
		o.Notes = append(o.Notes, c.Text)
	} else {
		o.Unsure = append(o.Unsure, c.Text)
	}
}

func (o Outcome) isTooShort() bool { return o.Survives != nil && o.Survives.TooShortForMs > 0 }

// isNew reports whether a file has a topic that is yet to be created.
func (o Outcome) isNew() bool { return o.NotFound && len(o.Unsure) == 0 }

func outcomeOf(o whatif.Outcome, factor float64) Outcome {
	out := Outcome{
		Topic: o.Topic, Deletes: o.Deletes, IsHarmless: o.IsHarmless, Empties: o.Empties, NotFound: o.NotFound,
		Changes: []string{}, Partitions: []RetentionCheck{}, Losing: []Loss{}, Unsure: []string{}, Caveats: []Caveat{},
		Safe: append([]string{}, o.Safe...), Accepted: o.Accepted, GivenUp: appendLosses(nil, o.GivenUp), AcceptedNoReader: o.AcceptedNoReader,
		Smallest: Smallest{
			Factor: factor, RetentionMs: number(o.Smallest.RetentionMs), RetentionBytes: number(o.Smallest.RetentionBytes),
			LargestLagMs: int64(o.Smallest.Lag.Time), Group: o.Smallest.Lag.Group, Reasons: o.Smallest.Reasons,
		},
	}
	if s := o.Survival; s.HasReaders {
		out.Survives = &Survival{
			BeforeMs: LimitedTime(s.Before.Time()), AfterMs: LimitedTime(s.After.Time()),
			afterAtMost: s.After.AtMost, ByOffsetsExpiry: s.After.LimitedBy == capacity.ByOffsetsExpiry,
		}
	}
	for _, c := range o.Changes {
		out.Changes = append(out.Changes, c.String())
		if c.IsInherited {
			out.Inherited = append(out.Inherited, c.Name)
		}
	}
	for _, c := range o.Unsure {
		out.addCaveat(Caveat{Kind: c.Kind, Subject: c.Subject, Text: c.Text})
	}
	for _, c := range o.Notes {
		out.addCaveat(Caveat{Kind: c.Kind, Subject: c.Subject, Text: c.Text, IsNote: true})
	}
	for _, p := range o.Partitions {
		out.Partitions = append(out.Partitions, retentionCheckOf(p))
		out.Disk.add(p)
	}
	out.Losing, out.Pending = appendLosses(out.Losing, o.Losing), appendLosses(nil, o.Pending)
	return out
}

func appendLosses(to []Loss, losses []whatif.Loss) []Loss {
	to = slices.Grow(to, len(losses))
	for _, l := range losses {
		to = append(to, lossOf(l))
	}
	return to
}

func lossOf(l whatif.Loss) Loss {
	return Loss{
		Group: l.Group, Status: statusOfLoss[l.Reason], Partition: l.Key.Partition, From: int64(l.From), To: int64(l.To),
		Records: int64(l.Records()), Unread: int64(l.Unread), Bytes: int64(l.Bytes), UpTo: When{l.UpTo},
		Cause: l.Cause.String(), At: When{l.At}, ByAge: When{l.ByAge}, BytesUnknown: l.BytesUnknown,
	}
}

// statusOfLoss has the value of Loss.Status for a group that only may read.
var statusOfLoss = map[unread.Reason]string{
	unread.Visitor: "visitor", unread.Abandoned: "abandoned", unread.Replaced: "abandoned", unread.Left: "left",
	unread.Expired: "expired", unread.Uncommitted: "never_committed", unread.MayBeMarkers: "remainder",
}

// isOfReader reports whether the group must read the lost records.
func (l Loss) isOfReader() bool { return l.Status == "" }

func retentionCheckOf(p whatif.RetentionCheck) RetentionCheck {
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

func (d *DiskReturn) add(p whatif.RetentionCheck) {
	if p.Segments == 0 {
		return
	}
	d.Bytes += int64(p.AllReplicas)
	d.Incomplete = d.Incomplete || p.BytesUnknown
	last, _ := d.At.Get()
	d.At = When{model.Known(max(last, p.DiskBack))}
}
