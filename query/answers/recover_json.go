package answers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// RecoverJSON is the output of recover --output=json.
type RecoverJSON struct {
	Exit         int                 `json:"exit"`
	Group        string              `json:"group"`
	Executed     bool                `json:"executed"`
	Raises       []raiseJSON         `json:"raises"`
	Offsets      []offsetJSON        `json:"offsets"`
	Remaining    []string            `json:"remaining"`
	Errors       []string            `json:"errors"`
	Notes        []string            `json:"notes,omitempty"`
	Start        verdict.StartAnswer `json:"start"`
	StartMessage string              `json:"start_message"`
	SafeToStart  bool                `json:"safe_to_start"`
	StartBefore  When                `json:"start_before"`
	// Plan is the last plan. After a run, that is from the poll after its changes.
	Plan *Recovery `json:"plan"`
}

type raiseJSON struct {
	Topic     string          `json:"topic"`
	Age       RecoveryLimit   `json:"retention_ms"`
	Size      RecoveryLimit   `json:"retention_bytes"`
	ExtraDisk model.Bytes     `json:"extra_disk_bytes"`
	Status    recovery.Status `json:"status"`
	Detail    string          `json:"detail,omitempty"`
}

type offsetJSON struct {
	Topic     string               `json:"topic"`
	Partition int32                `json:"partition"`
	From      Number               `json:"from"`
	To        Number               `json:"to"`
	Reason    verdict.OffsetReason `json:"reason"`
	Rereads   int64                `json:"reread_records"`
	Status    recovery.Status      `json:"status"`
	Detail    string               `json:"detail,omitempty"`
}

// JSON returns the report for --output=json.
func (r RecoverReport) JSON() RecoverJSON {
	out := RecoverJSON{
		Exit: r.Exit(), Group: r.Group, Executed: r.Executed,
		Raises: []raiseJSON{}, Offsets: []offsetJSON{}, Remaining: []string{}, Errors: []string{},
		Notes: r.Notes, Start: r.Start.Answer, StartMessage: r.startText(),
		SafeToStart: r.Start.Answer == verdict.StartSafe, StartBefore: When{Maybe: r.Start.Until},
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
