package api

import (
	"io"
	"iter"
	"maps"
	"net/http"
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/web/httpcache"
)

// These types are the body of /api/v1/forecasts.
type (
	jsonReport struct {
		// Up is the value of kafka_retention_up: whether the last poll reached a broker in time.
		Up bool `json:"up"`
		// ClusterID is Kafka's ID of the cluster, or empty while that is unknown.
		ClusterID string `json:"cluster_id"`
		// Part is present if the exporter watches only a part of the cluster. Ask the other exporters for the rest.
		Part *jsonPart `json:"part,omitempty"`
		// LastPoll is when a poll last reached a broker.
		LastPoll answers.When `json:"last_poll"`
		// ForecastsUnknown counts the pairs and groups without a loss time, by reason.
		ForecastsUnknown map[string]int `json:"forecasts_unknown"`
		// UnknownGroups lists the groups whose partitions are unknown.
		UnknownGroups []jsonUnknown `json:"unknown_groups"`
		// Hidden names the topics and groups on which the exporter lacks the Describe ACL.
		Hidden jsonHidden `json:"hidden"`
		// Problems lists the requests that failed in the last poll.
		Problems []jsonProblem `json:"problems"`
		// Findings lists the topic configs that behave unexpectedly. Only the topic filters apply to it.
		Findings []answers.Finding `json:"findings"`
		// Raises lists the topics with a raised retention. Only the topic filters apply to it.
		Raises []answers.Raise `json:"raises"`
		// Protect is the output of `protect status --output=json`. It is present only under `protect`, while polls succeed. During an
		// extension, the verdicts on a topic are based on its original retention, and the pairs on the raised one.
		Protect *query.ProtectStatus `json:"protect,omitempty"`
		// Verdicts has the verdict on each group and topic.
		Verdicts []answers.Verdict `json:"verdicts"`
		// Pairs has the forecast for each group and partition.
		Pairs []jsonPair `json:"pairs"`
	}
	jsonHidden struct {
		Topics view.NameList `json:"topics"` // Topics names the hidden topics.
		Groups view.NameList `json:"groups"` // Groups names the hidden groups.
	}
	jsonUnknown struct {
		Group  string `json:"consumergroup"` // Group is the group's ID.
		Reason string `json:"reason"`        // Reason says why its partitions are unknown.
	}
	jsonProblem struct {
		Stage  string          `json:"stage"`                   // Stage is the part of the poll that failed.
		Cause  string          `json:"cause"`                   // Cause is the name of a Kafka error, or a word such as `deadline` or `unreachable`.
		Count  int             `json:"count"`                   // Count is the number of items that are affected.
		Detail string          `json:"detail,omitempty"`        // Detail is the text of the error.
		Broker *model.BrokerID `json:"broker"`                  // Broker is the broker's ID, or null if none applies.
		Topic  string          `json:"topic,omitempty"`         // Topic is an example of the affected topics.
		Group  string          `json:"consumergroup,omitempty"` // Group is an example of the affected groups.
	}
	jsonPair struct {
		// Group is the group's ID.
		Group string `json:"consumergroup"`
		// Topic is the topic's name.
		Topic string `json:"topic"`
		// Partition is the partition's number.
		Partition int32 `json:"partition"`
		// Status says whether the group is expected to read the partition. An `active` or `stopped` group is.
		Status string `json:"status"`
		// Unconsumed is when retention deletes unread records of a pair whose status does not page, such as `abandoned`. For a group
		// without a commit, it also covers the records before the offset at which the group should begin.
		Unconsumed answers.When `json:"unconsumed_loss"`
		// State says how the group consumes the partition, as the label of kafka_retention_group_state does.
		State *string `json:"state"`
		// Reason says why `loss` is unknown, and is otherwise null.
		Reason *string `json:"reason"`
		// Rule is the limit that deletes first.
		Rule *string `json:"rule"`
		// Basis lists the simpler methods that the forecast uses because it lacks an input.
		Basis []string `json:"basis,omitempty"`
		// Committed is the next offset that the group would read. For a share group it is the start offset, which is a lower bound.
		Committed *model.Offset `json:"committed_offset"`
		// Lag counts the unread offsets that are still in the log.
		Lag *model.Offset `json:"lag_records"`
		// NextTimestamp is the largest record timestamp from the log start through the next unread record.
		NextTimestamp answers.When `json:"next_record_timestamp"`
		// Used is the share of the retention that the lag takes up: the larger of the next unread record's age over retention.ms and the
		// unread bytes over retention.bytes. It is above 1 when the deletion is overdue.
		Used jsonFloat `json:"retention_used_ratio"`
		// Loss is when the group first loses a record at its present rate.
		Loss answers.When `json:"loss"`
		// Earliest is the start of the 90 % prediction interval of `loss`.
		Earliest answers.When `json:"loss_earliest"`
		// Latest is the end of the 90 % prediction interval of `loss`.
		Latest answers.When `json:"loss_latest"`
		// Stopped is the loss time if the group stopped now.
		Stopped answers.When `json:"stopped_loss"`
		// Floor is the lower bound on `stopped_loss`.
		Floor answers.When `json:"stopped_loss_floor"`
		// TimeToLoss is the time from the poll to `loss`, and never negative.
		TimeToLoss jsonFloat `json:"time_to_loss_seconds"`
		// LostRecords counts the offsets that were deleted before the group read them.
		LostRecords int64 `json:"lost_records_total"`
		// SkippedRecords counts the offsets that were still in the log when the group jumped over them.
		SkippedRecords int64 `json:"skipped_records"`
		// LastLost is when the group last lost or skipped records.
		LastLost answers.When `json:"last_lost"`
		// Exposed counts the unread offsets that would be lost if the in-sync replica with the highest log start became leader.
		Exposed *model.Offset `json:"failover_exposed_records"`
		// Expired counts the unread offsets in the log once the committed offset has expired. A consumer with auto.offset.reset=latest
		// would skip them.
		Expired *model.Offset `json:"expired_unread_records"`
		// Unsubscribed is true if the group has members, and none subscribes to the topic.
		Unsubscribed bool `json:"unsubscribed"`
		// CommittedAt is when the committed offset was read.
		CommittedAt answers.When `json:"committed_offset_read"`
		// InputsAt is when the oldest of the offsets that the forecast uses was read.
		InputsAt answers.When `json:"inputs_read"`
		// Inputs has the values on which the forecast rests, even if they are stale.
		Inputs jsonInputs `json:"inputs"`
	}
	jsonInputs struct {
		// LogStart is the leader's log start offset.
		LogStart *model.Offset `json:"log_start_offset"`
		// End is the leader's high watermark.
		End *model.Offset `json:"end_offset"`
		// Size is the size of the leader's log.
		Size *model.Bytes `json:"size_bytes"`
		// BytesUnread is the size of the unread records.
		BytesUnread *model.Bytes `json:"unread_bytes"`
		// RetentionMs is retention.ms, or null if that does not apply.
		RetentionMs *model.Millis `json:"retention_ms"`
		// RetentionBytes is retention.bytes, or null if that does not apply.
		RetentionBytes *model.Bytes `json:"retention_bytes"`
		// Lifetime is how long a record is kept: retention.ms, or the time to append retention.bytes if that is shorter.
		Lifetime *model.Millis `json:"effective_retention_ms"`
		// CheckInterval is the time between two retention checks.
		CheckInterval *model.Millis `json:"check_interval_ms"`
		// ConsumeRate is the measured rate at which the group reads.
		ConsumeRate jsonFloat `json:"group_offsets_per_second"`
		// ProduceRate is the measured write rate. Under retention.bytes, it is the rate since the traffic last changed.
		ProduceRate jsonFloat `json:"produce_offsets_per_second"`
		// ByteRate is the measured write rate in bytes. Under retention.bytes, it is the rate since the traffic last changed.
		ByteRate jsonFloat `json:"produce_bytes_per_second"`
		// SegmentBase is the estimated base offset of the segment that holds the next unread record.
		SegmentBase *model.Offset `json:"segment_base_offset"`
		// SegmentEnd is the estimated base offset of the segment after that of the next unread record.
		SegmentEnd *model.Offset `json:"next_segment_base_offset"`
		// GroupState is Kafka's state of the group, such as `Stable` or `Empty`.
		GroupState string `json:"group_state"`
		// Leader is the ID of the broker that leads the partition.
		Leader *model.BrokerID `json:"leader"`
	}
)

// ServeForecasts lists the verdicts, and the pairs' forecasts with their inputs.
func (s *Server) ServeForecasts(w http.ResponseWriter, req *http.Request) {
	only, err := readSelection(req)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	v := s.View()
	only.Filter = only.In(v.Last())
	lists := jsonstream.Lists{"verdicts": jsonstream.Items(verdictsJSON(v, only)), "pairs": jsonstream.Items(pairsJSON(v, only))}
	httpcache.Stream(w, req, contentType, func(to io.Writer) error { return jsonstream.Encode(to, reportJSON(v, only), lists) })
}

// reportJSON returns the body without its verdicts and pairs.
func reportJSON(v *view.View, only selection) jsonReport {
	out := jsonReport{
		Up: v.Up(), Part: partJSON(v.Part),
		ForecastsUnknown: map[string]int{}, UnknownGroups: []jsonUnknown{}, Hidden: jsonHidden{view.Truncate(nil), view.Truncate(nil)},
		Problems: []jsonProblem{}, Findings: answers.Findings(only.Findings(v.Findings), shell.NoLogin),
		Raises: answers.Raises(only.Raises(v.Raises), shell.NoLogin),
	}
	if v.Protection != nil && v.Current() {
		out.Protect = new(query.NewProtectStatus(v.Protection))
	}
	if v.Snapshot != nil {
		out.ClusterID = v.Snapshot.ClusterID
		out.Hidden = jsonHidden{view.Truncate(v.Snapshot.TopicsHidden), view.Truncate(v.Snapshot.GroupsHidden)}
		for _, p := range v.Snapshot.Problems {
			out.Problems = append(out.Problems, problemJSON(p))
		}
	}
	if at, ok := v.LastSuccess.At(); ok {
		out.LastPoll = instantJSON(at)
	}
	for reason, n := range v.Unknown {
		out.ForecastsUnknown[reason.String()] = n
	}
	if v.Report != nil {
		for _, group := range slices.Sorted(maps.Keys(v.Report.UnknownGroups)) {
			if reason := v.Report.UnknownGroups[group]; only.unknownGroup(v, group, reason) {
				out.UnknownGroups = append(out.UnknownGroups, jsonUnknown{view.LabelValue(group), reason.String()})
			}
		}
	}
	return out
}

func verdictsJSON(v *view.View, only selection) iter.Seq[answers.Verdict] {
	return func(yield func(answers.Verdict) bool) {
		for i := range v.Verdicts {
			if !only.subject(v, v.Verdicts[i].Group, v.Verdicts[i].Topic) {
				continue
			}
			one := answers.NewVerdict(&v.Verdicts[i], v.Pair, v.Report.At, shell.NoLogin)
			one.Owner = v.Owner(one.Group, one.Topic)
			one.Group, one.Topic = view.LabelValue(one.Group), view.LabelValue(one.Topic)
			if !yield(one) {
				return
			}
		}
	}
}

func pairsJSON(v *view.View, only selection) iter.Seq[jsonPair] {
	return func(yield func(jsonPair) bool) {
		if v.Report == nil {
			return
		}
		for reader := range v.Report.Readers() {
			if !only.subject(v, reader.Key.Group, reader.Key.Topic) {
				continue
			}
			for i := reader.From; i < reader.To; i++ {
				if !yield(pairJSON(v, i)) {
					return
				}
			}
		}
	}
}

func problemJSON(p model.Problem) jsonProblem {
	out := jsonProblem{
		Stage: string(p.Stage), Cause: p.Cause, Count: max(1, p.Count), Detail: p.Detail,
		Topic: view.LabelValue(p.Topic), Group: view.LabelValue(p.Group),
	}
	if p.HasBroker {
		out.Broker = new(p.Broker)
	}
	return out
}

func pairJSON(v *view.View, index int) jsonPair {
	reported := v.Report.Pair(index)
	f := v.WithoutStale(&reported)
	p := jsonPair{
		Group: view.LabelValue(f.Key.Group), Topic: view.LabelValue(f.Key.Topic), Partition: f.Key.Partition,
		Status: f.Status.String(), Unconsumed: maybeInstantJSON(f.Unconsumed.Deadline),
		State: enumJSON(f.State), Reason: enumJSON(f.Quality.Reason), Basis: f.Log.Basis.Names(), Rule: enumJSON(f.IfStopped.Rule),
		Committed: valueJSON(f.Position.Committed()), Lag: valueJSON(f.Lag()), Used: numberJSON(f.Backlog.Used),
		NextTimestamp: maybeInstantJSON(f.Backlog.NextTimestamp), Loss: maybeInstantJSON(f.AtItsRate.At),
		Earliest: maybeInstantJSON(f.AtItsRate.Earliest), Latest: maybeInstantJSON(f.AtItsRate.Latest),
		Stopped: maybeInstantJSON(f.Stopped()), Floor: maybeInstantJSON(f.IfStopped.Floor),
		LostRecords: f.Losses.Lost, SkippedRecords: f.Losses.Skipped, LastLost: maybeInstantJSON(f.Losses.Last),
		Exposed: valueJSON(f.Backlog.FailoverExposed), Expired: valueJSON(f.ExpiredUnread()), Unsubscribed: f.Standing.Unsubscribed,
		CommittedAt: maybeInstantJSON(f.Position.ReadAt), InputsAt: maybeInstantJSON(f.Quality.InputsAt),
		Inputs: inputsJSON(&reported),
	}
	if left, ok := view.TimeToLoss(f.AtItsRate.At, f.State, v.Report.At); ok {
		p.TimeToLoss = floatJSON(left)
	}
	return p
}

// inputsJSON returns the inputs of a forecast, even if they are stale.
func inputsJSON(f *forecast.Pair) jsonInputs {
	in := &f.Log
	return jsonInputs{
		LogStart: valueJSON(in.Start), End: valueJSON(in.End), Size: valueJSON(in.Size),
		BytesUnread: valueJSON(f.Backlog.Bytes), RetentionMs: valueJSON(in.RetentionMs),
		RetentionBytes: valueJSON(in.RetentionBytes), Lifetime: valueJSON(in.Lifetime), CheckInterval: valueJSON(in.CheckInterval),
		ConsumeRate: numberJSON(f.Pace.Rate), ProduceRate: numberJSON(in.ProduceRate), ByteRate: numberJSON(in.ByteRate),
		SegmentBase: valueJSON(f.IfStopped.SegmentBase), SegmentEnd: valueJSON(f.IfStopped.SegmentEnd),
		GroupState: f.Standing.GroupState, Leader: valueJSON(in.Leader),
	}
}
