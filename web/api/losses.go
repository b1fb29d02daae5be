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
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict/wording"
	"kafka-retention-exporter/web/httpcache"
)

// jsonLosses is the body of /api/v1/losses.
type jsonLosses struct {
	Part       *jsonPart    `json:"part,omitempty"`          // Part is present if the exporter watches only a part of the cluster.
	Losses     []jsonLoss   `json:"losses"`                  // Losses has the loss records, the most recently updated first.
	Rewinds    []jsonRewind `json:"group_rewinds,omitempty"` // Rewinds has a command for each listed group that can still read what it skipped.
	Incomplete bool         `json:"incomplete,omitempty"`    // Incomplete is true if the exporter had too many loss records, and dropped some.
}

// jsonRewind has the command that covers every partition and topic of a group.
type jsonRewind struct {
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// Command is a dry run of the rewind in the group's plan, on all its topics. For several partitions, it first writes the offsets
	// to reset.csv. kafka-consumer-groups.sh exits with 0 even if it refuses a reset, so read its output.
	Command string `json:"command"`
	// Partial is true if the group's plan is partial.
	Partial bool `json:"partial,omitempty"`
}

type jsonLoss struct {
	// ID rises with each new record of this exporter.
	ID int64 `json:"id"`
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Partition is the partition's number.
	Partition int32 `json:"partition"`
	// At is when the loss was detected.
	At answers.When `json:"at"`
	// Updated is when the loss last grew. A stopped group has one record that grows with each deletion.
	Updated answers.When `json:"updated"`
	// Evidence is `observed` if the committed offset was seen below the log start, and otherwise `inferred`.
	Evidence string `json:"evidence"`
	// Deleted has the offsets from the last committed one to the log start, when the group moved on. Its `records` leaves out what the
	// group probably read without committing.
	Deleted jsonDeleted `json:"deleted"`
	// Skipped has the offsets that a reset jumped over. Its `to` is an estimate. It is null after a reset to `earliest`.
	Skipped *jsonSkipped `json:"skipped"`
	// Backfill has the offsets to load from another source: those in `deleted`, and the skipped ones that Kafka deleted before the
	// group went back to them. The range may be wider than the true loss, and may overlap that of another loss record. It can begin at
	// offsets that were taken for transaction markers, and end at the group's first commit after the jump.
	Backfill jsonBackfill `json:"backfill"`
}

// jsonBackfill is a losses.Account. Its own range has the offsets that are gone.
type jsonBackfill struct {
	jsonTimedRange
	// Certain is the first part of the range, which the group has certainly missed, or null. Load this part now. Load the rest only if
	// you find that the group has missed it.
	Certain *jsonTimedRange `json:"certain"`
	// Merged is true if several losses were merged into this loss record. Its ranges then include offsets that the group has read, but
	// the counts in `records` do not.
	Merged bool `json:"merged,omitempty"`
	// Unfollowed is true if more records may be lost than the range says, because the group's offsets have expired and the exporter no
	// longer tracks it.
	Unfollowed bool `json:"unfollowed,omitempty"`
	// Growing is true if the next deletion can add to the range.
	Growing bool `json:"growing"`
	// Readable has the skipped offsets that are still in the log and unread.
	Readable *jsonRange `json:"readable"`
	// ReadAgain has the skipped offsets that the consumer has gone back to.
	ReadAgain *jsonRange `json:"read_again"`
	// InDoubt has the offsets that the group may have read after all.
	InDoubt *jsonRange `json:"in_doubt"`
	// Doubt says why the group may have read the offsets of `in_doubt`:
	//
	//   - `read_or_skipped`: Its offset jumped. It has read the records if its auto.offset.reset is `earliest`.
	//   - `unwatched`: It may have caught up while no exporter was running.
	//   - `never_committed`: It had never committed on the partition. It may read without commits, or be meant to begin after them.
	//   - `topic_deleted`: It was keeping up until its topic was deleted.
	//   - `reset_unproven`: A tool reset its offset to the log start, and no commit shows whether the consumer followed that reset.
	//   - `rewind_pending`: A tool has rewound it, and its consumer has not committed since.
	//   - `rewind_unproven`: A tool has rewound it, but the consumer may have ignored that, or the rewind may not have gone far enough.
	//   - `rewind_unknown`: It was rewound, but the state file does not say how far.
	Doubt losses.Doubt `json:"doubt,omitempty"`
}

type jsonRange struct {
	From    model.Offset `json:"from"`    // From is the first offset of the range.
	To      model.Offset `json:"to"`      // To is the first offset after the range.
	Records int64        `json:"records"` // Records counts the offsets of the range that are affected.
}

type jsonTimedRange struct {
	jsonRange
	// FromTime is a time before the range's records if their timestamps are in order, rounded down to a whole second. It is null if it
	// is unknown, or if the range would end before it begins.
	FromTime answers.When `json:"from_time"`
	// ToTime is a time after the range's records if their timestamps are in order, rounded up to a whole second. It is null if it is
	// unknown, or if the range would end before it begins.
	ToTime answers.When `json:"to_time"`
}

type jsonDeleted struct {
	jsonTimedRange
	// WithTopic is true if the records were lost because their topic was deleted and created again.
	WithTopic bool `json:"with_topic"`
	// Uncertain is true if the group may have read the records, just before the topic was deleted or while no exporter was running.
	// `records` is then 0.
	Uncertain bool `json:"uncertain"`
}

type jsonSkipped struct {
	jsonRange
	// Uncertain is true if the group may have read these records and not skipped them. The metric of skipped records then leaves them
	// out.
	Uncertain bool `json:"uncertain"`
	// Readable has the skipped offsets that are still in the log, up to the group's first commit after the jump.
	Readable *jsonRange `json:"readable"`
	// ReadableUntil is the time from which retention may delete the first readable offset.
	ReadableUntil answers.When `json:"readable_until"`
	// Expired is true if the group's offsets had expired before the jump.
	Expired bool `json:"expired"`
	// Rewound is true if the committed offset has since moved back.
	Rewound bool `json:"rewound"`
	// Rewind is a dry run of kafka-consumer-groups.sh that moves the group back to the first readable skipped offset of this
	// partition. It is that partition's part of the group's plan. It is also given where no rewind is advised, as after one that the
	// consumer may have ignored. It is absent if the group is there already, need not read the topic, is a share group or has external
	// offsets.
	Rewind string `json:"rewind_command,omitempty"`
}

// ServeLosses lists the loss records, optionally those of some groups, topics or owners, or those that a search finds.
func (s *Server) ServeLosses(w http.ResponseWriter, req *http.Request) {
	params, err := readParams(req, nil, selector.Params())
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	v := s.View()
	choice := selector.Parse(params).In(v.Last())
	losses := slices.DeleteFunc(v.Losses("", ""), func(r *losses.Record) bool { return !choice.HasReader(r.Group, r.Topic) })
	body := jsonLosses{Part: partJSON(v.Part), Losses: []jsonLoss{}, Incomplete: v.LossesIncomplete(choice.Topics)}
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
