package api

import (
	"io"
	"net/http"
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/wording"
	"kafka-retention-exporter/web/httpcache"
	"kafka-retention-exporter/web/search"
)

// jsonLosses is the body of /api/v1/losses. Offset ranges include "from" and exclude "to".
type jsonLosses struct {
	Part    *jsonPart    `json:"part,omitempty"`
	Losses  []jsonLoss   `json:"losses"`
	Rewinds []jsonRewind `json:"group_rewinds,omitempty"` // for the groups in Losses that can still read what they skipped
	// Incomplete is set if records were dropped, because there were too many.
	Incomplete bool `json:"incomplete,omitempty"`
}

// jsonRewind has the command that covers every partition and topic of a group.
type jsonRewind struct {
	Group   string `json:"consumergroup"`
	Command string `json:"command"`
	Partial bool   `json:"partial,omitempty"` // Partial is set if the group's plan is.
}

type jsonLoss struct {
	ID        int64        `json:"id"`
	Group     string       `json:"consumergroup"`
	Topic     string       `json:"topic"`
	Partition int32        `json:"partition"`
	At        answers.When `json:"at"`
	Updated   answers.When `json:"updated"`
	Evidence  string       `json:"evidence"`
	Deleted   jsonDeleted  `json:"deleted"`
	Skipped   *jsonSkipped `json:"skipped"`
	Backfill  jsonBackfill `json:"backfill"`
}

// jsonBackfill is a losses.Account. Its own range has the offsets that are gone.
type jsonBackfill struct {
	jsonTimedRange
	Certain    *jsonTimedRange `json:"certain"`
	Merged     bool            `json:"merged,omitempty"`
	Unfollowed bool            `json:"unfollowed,omitempty"`
	Growing    bool            `json:"growing"`
	Readable   *jsonRange      `json:"readable"`
	ReadAgain  *jsonRange      `json:"read_again"`
	InDoubt    *jsonRange      `json:"in_doubt"`
	Doubt      losses.Doubt    `json:"doubt,omitempty"`
}

type jsonRange struct {
	From    model.Offset `json:"from"`
	To      model.Offset `json:"to"`
	Records int64        `json:"records"`
}

type jsonTimedRange struct {
	jsonRange
	FromTime answers.When `json:"from_time"`
	ToTime   answers.When `json:"to_time"`
}

type jsonDeleted struct {
	jsonTimedRange
	WithTopic bool `json:"with_topic"` // the topic was deleted
	Uncertain bool `json:"uncertain"`  // the group may have read them, so they are not counted
}

type jsonSkipped struct {
	jsonRange
	Uncertain     bool         `json:"uncertain"`
	Readable      *jsonRange   `json:"readable"`
	ReadableUntil answers.When `json:"readable_until"`
	Expired       bool         `json:"expired"` // the committed offset had expired
	Rewound       bool         `json:"rewound"` // the group has moved back to the readable part
	Rewind        string       `json:"rewind_command,omitempty"`
}

// ServeLosses lists the loss records, optionally those of some groups, topics or owners, or those that a search finds.
func (s *Server) ServeLosses(w http.ResponseWriter, req *http.Request) {
	params, err := readParams(req, nil, []string{"group", "topic", "owner", "q"})
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	v := s.View()
	topics := model.Select(params["topic"]...)
	named := v.SelectLosses(model.Select(params["group"]...), topics, ownersIn(params))
	words := search.Parse(params["q"])
	losses := slices.DeleteFunc(named, func(r *losses.Record) bool { return !words.Finds(r.Group, r.Topic) })
	body := jsonLosses{Part: partJSON(v.Part), Losses: []jsonLoss{}, Incomplete: v.LossesIncomplete(topics)}
	for _, plan := range v.RewindPlans(losses) {
		body.Rewinds = append(body.Rewinds, jsonRewind{view.LabelValue(plan.Group), wording.RewindCommand(plan), len(plan.Gaps) > 0})
	}
	lists := jsonstream.Lists{"losses": jsonstream.Items(func(yield func(jsonLoss) bool) {
		rewindCommand := view.RewindCommands(v.Last())
		for _, r := range losses {
			if !yield(lossJSON(r, v.Report.At, rewindCommand(r))) {
				return
			}
		}
	})}
	httpcache.Stream(w, req, contentType, func(to io.Writer) error { return jsonstream.Encode(to, body, lists) })
}

func lossJSON(r *losses.Record, now model.Instant, rewindCommand string) jsonLoss {
	fromTime, toTime := r.DeletedTimes()
	out := jsonLoss{
		ID: r.ID, Group: view.LabelValue(r.Group), Topic: view.LabelValue(r.Topic), Partition: r.Partition,
		At: instantJSON(r.At), Updated: instantJSON(r.Updated), Evidence: view.Evidence(r),
		Deleted: jsonDeleted{
			jsonTimedRange: timedRangeJSON(r.Deleted, r.Lost, fromTime, toTime),
			WithTopic:      r.TopicDeleted, Uncertain: r.Uncertain(),
		},
		Backfill: backfillJSON(r.Account()),
	}
	if skipped := rangeJSON(r.Skipped); skipped != nil {
		out.Skipped = &jsonSkipped{
			jsonRange: *skipped, Uncertain: r.MaybeRead, Readable: rangeJSON(r.Readable), ReadableUntil: maybeInstantJSON(forecast.LossOfSkipped(r, now).At),
			Expired: r.Expired, Rewound: r.Rewound, Rewind: rewindCommand,
		}
	}
	return out
}

func backfillJSON(a losses.Account) jsonBackfill {
	out := jsonBackfill{
		jsonTimedRange: timedRangeJSON(a.Gone, a.GoneRecords, a.FromTime, a.ToTime),
		Growing:        a.Growing, Merged: a.Merged, Unfollowed: a.Unfollowed,
		Readable: rangeJSON(a.Readable), ReadAgain: rangeJSON(a.ReadAgain), Doubt: a.Doubt(),
	}
	if a.CertainRecords > 0 {
		out.Certain = new(timedRangeJSON(a.Certain, a.CertainRecords, a.FromTime, a.CertainToTime))
	}
	if a.InDoubtRecords > 0 {
		out.InDoubt = &jsonRange{a.InDoubt.From, a.InDoubt.To, a.InDoubtRecords}
	}
	return out
}

func timedRangeJSON(r losses.OffsetRange, records int64, from, to model.Instant) jsonTimedRange {
	return jsonTimedRange{jsonRange{r.From, r.To, records}, maybeInstantJSON(view.RecordTime(from)), maybeInstantJSON(view.RecordTime(to))}
}

// rangeJSON returns nil for an empty range.
func rangeJSON(r losses.OffsetRange) *jsonRange {
	if r.Len() == 0 {
		return nil
	}
	return &jsonRange{r.From, r.To, r.Len()}
}
