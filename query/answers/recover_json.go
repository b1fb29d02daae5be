package answers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// RecoverJSON is the output of recover --output=json.
type RecoverJSON struct {
	// Exit is the command's exit code: 0 if no step is left, and 1 if steps remain. It is 2 if something has failed, or if the plan
	// is partial and was carried out or has no step.
	Exit int `json:"exit"`
	// Group is the group's ID.
	Group string `json:"group"`
	// Executed is true if `--execute` was given.
	Executed bool `json:"executed"`
	// Raises has the outcome of each topic's raise.
	Raises []raiseJSON `json:"raises"`
	// Offsets has the outcome on each partition.
	Offsets []offsetJSON `json:"offsets"`
	// Remaining lists the steps that are left for you.
	Remaining []string `json:"remaining"`
	// Errors says what has failed.
	Errors []string `json:"errors"`
	// Notes has remarks that ask for nothing.
	Notes []string `json:"notes,omitempty"`
	// Start is `wait` if an offset must move first, `unknown` if the plan is partial, and `start` if the consumers can be started.
	Start plan.StartAnswer `json:"start"`
	// StartMessage gives that answer in sentences.
	StartMessage string `json:"start_message"`
	// SafeToStart is true if the answer is `start`.
	SafeToStart bool `json:"safe_to_start"`
	// StartBefore is by when the consumers must run. It is null if records or offsets can be deleted at any moment.
	StartBefore When `json:"start_before"`
	// Plan is the last plan, or null if there was none. After a run, it is from the poll after the changes.
	Plan *Recovery `json:"plan"`
}

type raiseJSON struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Age is retention.ms before and after the raise.
	Age RecoveryLimit `json:"retention_ms"`
	// Size is retention.bytes before and after the raise.
	Size RecoveryLimit `json:"retention_bytes"`
	// ExtraDisk is the disk space that the raise takes on all replicas, or 0 if that is unknown.
	ExtraDisk model.Bytes `json:"extra_disk_bytes"`
	// Status says what has become of the raise. An `unclear` write may still take effect.
	Status execute.Status `json:"status"`
	// Detail explains the statuses `remains`, `failed` and `unclear`.
	Detail string `json:"detail,omitempty"`
}

type offsetJSON struct {
	Topic     string            `json:"topic"`            // Topic is the topic's name.
	Partition int32             `json:"partition"`        // Partition is the partition's number.
	From      Number            `json:"from"`             // From is the old offset, or null if the group had none.
	To        Number            `json:"to"`               // To is the new offset, or null if it is unknown.
	Reason    plan.OffsetReason `json:"reason"`           // Reason says what the partition needs, as in the plan's `offsets`.
	Rereads   int64             `json:"reread_records"`   // Rereads counts the records that a rewind makes the group read twice.
	Status    execute.Status    `json:"status"`           // Status says what has become of the offset. An `unclear` write may still take effect.
	Detail    string            `json:"detail,omitempty"` // Detail explains the statuses `remains`, `failed` and `unclear`.
}

// JSON returns the report for --output=json.
func (r RecoverReport) JSON() RecoverJSON {
	out := RecoverJSON{
		Exit: r.Exit(), Group: r.Group, Executed: r.Executed,
		Raises: []raiseJSON{}, Offsets: []offsetJSON{}, Remaining: []string{}, Errors: []string{},
		Notes: r.Notes, Start: r.Start.Answer, StartMessage: r.startText(),
		SafeToStart: r.Start.Answer == plan.StartSafe, StartBefore: When{Maybe: r.Start.Until},
	}
	if r.HasPlan {
		out.Plan = &r.LastPlan
	}
	for _, raise := range r.Raises {
		limit := func(key topicconfig.Key) RecoveryLimit {
			return RecoveryLimit{From: raise.From.Get(key), To: raise.To.Get(key)}
		}
		out.Raises = append(out.Raises, raiseJSON{
			raise.Topic, limit(topicconfig.RetentionMs), limit(topicconfig.RetentionBytes), raise.ExtraDisk, raise.Status, raise.Detail(),
		})
	}
	for _, o := range r.Offsets {
		out.Offsets = append(out.Offsets, offsetJSON{o.Topic, o.Partition, number(o.From), number(o.To), o.Reason, o.Rereads, o.Status, o.Detail()})
	}
	for _, step := range r.Remaining {
		out.Remaining = append(out.Remaining, step.Text)
	}
	for _, err := range r.Errors {
		out.Errors = append(out.Errors, err.Error())
	}
	return out
}
