package api

import (
	"io"
	"iter"
	"maps"
	"net/http"
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/web/httpcache"
)

// The body of /api/v1/forecasts. Unknown values are null, and infinite ones are the string "+Inf".
// If the loss time is null, "reason" explains why.
type (
	jsonReport struct {
		Up               bool                 `json:"up"`
		ClusterID        string               `json:"cluster_id"`
		Part             *jsonPart            `json:"part,omitempty"`
		LastPoll         answers.When         `json:"last_poll"`
		ForecastsUnknown map[string]int       `json:"forecasts_unknown"`
		UnknownGroups    []jsonUnknown        `json:"unknown_groups"`
		Hidden           jsonHidden           `json:"hidden"`
		Problems         []jsonProblem        `json:"problems"`
		Findings         []answers.Finding    `json:"findings"`
		Raises           []answers.Raise      `json:"raises"`
		Protect          *query.ProtectStatus `json:"protect,omitempty"`
		Verdicts         []answers.Verdict    `json:"verdicts"`
		Pairs            []jsonPair           `json:"pairs"`
	}
	jsonHidden struct {
		Topics view.NameList `json:"topics"`
		Groups view.NameList `json:"groups"`
	}
	jsonUnknown struct {
		Group  string `json:"consumergroup"`
		Reason string `json:"reason"`
	}
	jsonProblem struct {
		Stage  string          `json:"stage"`
		Cause  string          `json:"cause"`
		Count  int             `json:"count"`
		Detail string          `json:"detail,omitempty"`
		Broker *model.BrokerID `json:"broker"`
		Topic  string          `json:"topic,omitempty"`
		Group  string          `json:"consumergroup,omitempty"`
	}
	jsonPair struct {
		Group          string        `json:"consumergroup"`
		Topic          string        `json:"topic"`
		Partition      int32         `json:"partition"`
		Status         string        `json:"status"`
		Unconsumed     answers.When  `json:"unconsumed_loss"`
		State          *string       `json:"state"`
		Reason         *string       `json:"reason"`
		Rule           *string       `json:"rule"`
		Basis          []string      `json:"basis,omitempty"`
		Committed      *model.Offset `json:"committed_offset"`
		Lag            *model.Offset `json:"lag_records"`
		NextTimestamp  answers.When  `json:"next_record_timestamp"`
		Used           jsonFloat     `json:"retention_used_ratio"`
		Loss           answers.When  `json:"loss"`
		Earliest       answers.When  `json:"loss_earliest"`
		Latest         answers.When  `json:"loss_latest"`
		Stopped        answers.When  `json:"stopped_loss"`
		Floor          answers.When  `json:"stopped_loss_floor"`
		TimeToLoss     jsonFloat     `json:"time_to_loss_seconds"`
		LostRecords    int64         `json:"lost_records_total"`
		SkippedRecords int64         `json:"skipped_records"`
		LastLost       answers.When  `json:"last_lost"`
		Exposed        *model.Offset `json:"failover_exposed_records"`
		Expired        *model.Offset `json:"expired_unread_records"`
		Unsubscribed   bool          `json:"unsubscribed"`
		CommittedAt    answers.When  `json:"committed_offset_read"`
		InputsAt       answers.When  `json:"inputs_read"`
		Inputs         jsonInputs    `json:"inputs"`
	}
	jsonInputs struct {
		LogStart       *model.Offset   `json:"log_start_offset"`
		End            *model.Offset   `json:"end_offset"`
		Size           *model.Bytes    `json:"size_bytes"`
		BytesUnread    *model.Bytes    `json:"unread_bytes"`
		RetentionMs    *model.Millis   `json:"retention_ms"`
		RetentionBytes *model.Bytes    `json:"retention_bytes"`
		Lifetime       *model.Millis   `json:"effective_retention_ms"`
		CheckInterval  *model.Millis   `json:"check_interval_ms"`
		ConsumeRate    jsonFloat       `json:"group_offsets_per_second"`
		ProduceRate    jsonFloat       `json:"produce_offsets_per_second"`
		ByteRate       jsonFloat       `json:"produce_bytes_per_second"`
		SegmentBase    *model.Offset   `json:"segment_base_offset"`
		SegmentEnd     *model.Offset   `json:"next_segment_base_offset"`
		GroupState     string          `json:"group_state"`
		Leader         *model.BrokerID `json:"leader"`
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
	lists := jsonstream.Lists{"verdicts": jsonstream.Items(verdictsJSON(v, only)), "pairs": jsonstream.Items(pairsJSON(v, only))}
	httpcache.Stream(w, req, contentType, func(to io.Writer) error { return jsonstream.Encode(to, reportJSON(v, only), lists) })
}

// reportJSON returns the body without its verdicts and pairs.
func reportJSON(v *view.View, only selection) jsonReport {
	out := jsonReport{
		Up: v.Up(), Part: partJSON(v.Part),
		ForecastsUnknown: map[string]int{}, UnknownGroups: []jsonUnknown{}, Hidden: jsonHidden{view.Truncate(nil), view.Truncate(nil)},
		Problems: []jsonProblem{}, Findings: answers.Findings(only.Findings(v.Findings)),
		Raises: answers.Raises(only.Raises(v.Raises)),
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
			one := answers.NewVerdict(&v.Verdicts[i], v.Pair, v.Report.At)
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
