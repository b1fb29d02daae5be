package api

import (
	"net/http"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/wording"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// jsonLosses is the body of /api/v1/losses. Offset ranges include "from" and exclude "to".
type jsonLosses struct {
	Losses  []jsonLoss   `json:"losses"`
	Rewinds []jsonRewind `json:"group_rewinds,omitempty"` // for the groups in Losses that can still read what they skipped
}

// jsonRewind has the command that covers every partition and topic of a group.
type jsonRewind struct {
	Group   string `json:"consumergroup"`
	Command string `json:"command"`
}

type jsonLoss struct {
	ID        int64        `json:"id"`
	Group     string       `json:"consumergroup"`
	Topic     string       `json:"topic"`
	Partition int32        `json:"partition"`
	At        any          `json:"at"`
	Updated   any          `json:"updated"`
	Evidence  string       `json:"evidence"`
	Deleted   jsonDeleted  `json:"deleted"`
	Skipped   *jsonSkipped `json:"skipped"`
	Backfill  jsonBackfill `json:"backfill"`
}

// jsonBackfill is a predictor.LossAccount. Its own range has the offsets that are gone.
type jsonBackfill struct {
	jsonRange
	FromTime  any                 `json:"from_time"`
	ToTime    any                 `json:"to_time"`
	Growing   bool                `json:"growing"`
	Readable  *jsonRange          `json:"readable"`
	ReadAgain *jsonRange          `json:"read_again"`
	InDoubt   *jsonRange          `json:"in_doubt"`
	Doubt     predictor.LossDoubt `json:"doubt,omitempty"`
}

type jsonRange struct {
	From    model.Offset `json:"from"`
	To      model.Offset `json:"to"`
	Records int64        `json:"records"`
}

type jsonDeleted struct {
	jsonRange
	FromTime  any  `json:"from_time"`
	ToTime    any  `json:"to_time"`
	WithTopic bool `json:"with_topic"` // the topic was deleted
	Uncertain bool `json:"uncertain"`  // the group may have read them, so they are not counted
}

type jsonSkipped struct {
	jsonRange
	Uncertain     bool       `json:"uncertain"`
	Readable      *jsonRange `json:"readable"`
	ReadableUntil any        `json:"readable_until"`
	Expired       bool       `json:"expired"` // the committed offset had expired
	Rewound       bool       `json:"rewound"` // the group has moved back to the readable part
	Rewind        string     `json:"rewind_command,omitempty"`
}

// ServeLosses lists the loss records, optionally those of one group or topic, or of some owners.
func (s *Server) ServeLosses(w http.ResponseWriter, req *http.Request) {
	params, err := readParams(req, []string{"group", "topic"}, []string{"owner"})
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	body := jsonLosses{Losses: []jsonLoss{}}
	v, seen := s.View(), map[string]bool{}
	for _, r := range v.Losses(params.Get("group"), params.Get("topic"), ownersIn(params)...) {
		body.Losses = append(body.Losses, lossJSON(r))
		if seen[r.Group] {
			continue
		}
		seen[r.Group] = true
		if command := wording.ResetSteps(verdict.RewindOf(r.Group, v.Report.Losses)).OneLine(); command != "" {
			body.Rewinds = append(body.Rewinds, jsonRewind{view.LabelValue(r.Group), command})
		}
	}
	respond(w, req, body)
}

func lossJSON(r predictor.LossRecord) jsonLoss {
	out := jsonLoss{
		ID: r.ID, Group: view.LabelValue(r.Group), Topic: view.LabelValue(r.Topic), Partition: r.Partition,
		At: instantJSON(r.At), Updated: instantJSON(r.Updated), Evidence: view.Evidence(r),
		Deleted: jsonDeleted{
			jsonRange: jsonRange{r.Deleted.From, r.Deleted.To, r.Lost},
			FromTime:  maybeInstantJSON(view.RecordTime(r.FromTime)), ToTime: maybeInstantJSON(view.RecordTime(r.ToTime)),
			WithTopic: r.TopicDeleted, Uncertain: r.Uncertain(),
		},
		Backfill: backfillJSON(r.Account()),
	}
	if skipped := rangeJSON(r.Skipped); skipped != nil {
		out.Skipped = &jsonSkipped{
			jsonRange: *skipped, Uncertain: r.MaybeRead, Readable: rangeJSON(r.Readable), ReadableUntil: maybeInstantJSON(r.ReadableUntil),
			Expired: r.Expired, Rewound: r.Rewound, Rewind: view.RewindCommand(r),
		}
	}
	return out
}

func backfillJSON(a predictor.LossAccount) jsonBackfill {
	return jsonBackfill{
		jsonRange: jsonRange{a.Gone.From, a.Gone.To, a.Gone.Len()}, Growing: a.Growing,
		FromTime: maybeInstantJSON(view.RecordTime(a.FromTime)), ToTime: maybeInstantJSON(view.RecordTime(a.ToTime)),
		Readable: rangeJSON(a.Readable), ReadAgain: rangeJSON(a.ReadAgain), InDoubt: rangeJSON(a.InDoubt), Doubt: a.Doubt,
	}
}

// rangeJSON returns nil for an empty range.
func rangeJSON(r predictor.OffsetRange) *jsonRange {
	if r.Len() == 0 {
		return nil
	}
	return &jsonRange{r.From, r.To, r.Len()}
}
