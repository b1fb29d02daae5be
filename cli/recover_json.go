package cli

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// recoverJSON is the output of recover --output=json.
type recoverJSON struct {
	Exit        int          `json:"exit"`
	Group       string       `json:"group"`
	Executed    bool         `json:"executed"`
	Raises      []raiseJSON  `json:"raises"`
	Offsets     []offsetJSON `json:"offsets"`
	Remaining   []string     `json:"remaining"`
	Errors      []string     `json:"errors"`
	SafeToStart bool         `json:"safe_to_start"`
	StartBefore answers.When `json:"start_before"`
	// Plan is the last plan. After a run, that is from the poll after its changes.
	Plan *answers.Recovery `json:"plan"`
}

type raiseJSON struct {
	Topic     string                `json:"topic"`
	Age       answers.RecoveryLimit `json:"retention_ms"`
	Size      answers.RecoveryLimit `json:"retention_bytes"`
	ExtraDisk model.Bytes           `json:"extra_disk_bytes"`
	Status    recovery.Status       `json:"status"`
	Detail    string                `json:"detail,omitempty"`
}

type offsetJSON struct {
	Topic     string               `json:"topic"`
	Partition int32                `json:"partition"`
	From      answers.Number       `json:"from"`
	To        answers.Number       `json:"to"`
	Reason    verdict.OffsetReason `json:"reason"`
	Rereads   int64                `json:"reread_records"`
	Status    recovery.Status      `json:"status"`
	Detail    string               `json:"detail,omitempty"`
}

func (r recoverReport) json() recoverJSON {
	out := recoverJSON{
		Exit: r.Exit(), Group: r.group, Executed: r.Executed,
		Raises: []raiseJSON{}, Offsets: []offsetJSON{}, Remaining: []string{}, Errors: []string{},
		SafeToStart: r.Start.Safe, StartBefore: answers.When{Maybe: r.Start.Until},
	}
	if r.HasPlan {
		out.Plan = &r.plan
	}
	for _, raise := range r.Raises {
		limit := func(key topicconfig.Key) answers.RecoveryLimit {
			return answers.RecoveryLimit{From: raise.From.Get(key), To: raise.To.Get(key)}
		}
		out.Raises = append(out.Raises, raiseJSON{
			raise.Topic, limit(topicconfig.RetentionMs), limit(topicconfig.RetentionBytes), raise.ExtraDisk, raise.Status, raise.Detail,
		})
	}
	for _, o := range r.Offsets {
		out.Offsets = append(out.Offsets, offsetJSON{o.Topic, o.Partition, offsetNumber(o.From), offsetNumber(o.To), o.Reason, o.Rereads, o.Status, o.Detail})
	}
	for _, step := range r.Remaining {
		out.Remaining = append(out.Remaining, step.Text)
	}
	for _, err := range r.Errors {
		out.Errors = append(out.Errors, err.Error())
	}
	return out
}

func offsetNumber(offset model.Maybe[model.Offset]) answers.Number {
	return answers.Number{Maybe: model.MaybeOf(int64(offset.Or(0)), offset.IsKnown())}
}
