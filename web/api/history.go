package api

import (
	"errors"
	"net/http"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/historytext"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// jsonHistory is the body of /api/v1/history.
type jsonHistory struct {
	// Part is present if the exporter watches only a part of the cluster.
	Part *jsonPart `json:"part,omitempty"`
	// Cluster is the value of --cluster.name, or else the cluster's ID.
	Cluster string `json:"cluster"`
	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// Entries has the events, the oldest first.
	Entries []jsonEntry `json:"entries"`
	// Incomplete is true if the limit on the number of groups may have dropped some entries.
	Incomplete bool `json:"incomplete,omitempty"`
	// Totals sums up the group's loss records.
	Totals jsonTotals `json:"totals"`
	// Summary gives the last incident and the totals in sentences, and says what the history lacks.
	Summary []string `json:"summary"`
}

type jsonEntry struct {
	// Kind says what has happened:
	//
	//   - `stopped` (no member has the topic), `stalled` and `read_again`. A stop is dated when the offsets last moved, or the
	//     group last had nothing to read.
	//   - `warned`, `paged`, `page_ended` (a warning remains) and `alerts_ended` come after the same waits as in the Prometheus rules.
	//   - `first_loss`, `last_loss` and `skipped`. The count of `last_loss` includes every loss from the first on.
	//   - `raised`, `raised_again`, `restored`, and `raise_undone` if a group still needs the raise.
	//   - `lowered`, for a retention that was lowered during an incident or in the day before, and `lowering_undone`.
	//   - `offsets_expired`, `offsets_set` (after an expiry), `moved_past_loss`, `moved_back` and `moved_forward` (without a
	//     member). Kafka does not show who moved the offsets.
	//   - `gap` stands for more than three poll intervals without a successful poll, `began` for a start without a saved history,
	//     and `omitted` for the entries between the first and the latest.
	Kind history.Kind `json:"kind"`
	// At is when it happened.
	At answers.When `json:"at"`
	// Until is the end of a gap, or the time of the last topic. Topics that stop, are read again, or change their retention within 15
	// minutes of each other share an entry.
	Until answers.When `json:"until,omitzero"`
	// OrEarlier is true if no poll saw the group stop, so that `at` is only when that was noticed.
	OrEarlier bool `json:"or_earlier,omitempty"`
	// Text is the entry as a sentence.
	Text string `json:"text"`
	// Topics counts the topics that the entry is about.
	Topics int `json:"topics,omitempty"`
	// Names has up to three of those topics.
	Names []string `json:"topic_names,omitempty"`
	// Count is the number of records of a loss or a skip, or that of the omitted entries.
	Count int64 `json:"count,omitempty"`
	// Alert is the most urgent alert of an owner, without the prefix KafkaRetention.
	Alert verdict.AlertName `json:"alert,omitempty"`
	// Cause is the cause of that alert.
	Cause verdict.Cause `json:"cause,omitempty"`
	// Owner is the owner of that alert.
	Owner string `json:"owner,omitempty"`
	// StillStopped is true if the alerts ended before the group read again.
	StillStopped bool `json:"still_stopped,omitempty"`
	// GroupIsGone is true if the exporter no longer found the group when the alerts ended.
	GroupIsGone bool `json:"group_is_gone,omitempty"`
	// Limits lists the limits that changed on the first topic.
	Limits []jsonLimitChange `json:"limits,omitempty"`
	// ByProtect is true if `protect` made the raise.
	ByProtect bool `json:"by_protect,omitempty"`
}

type jsonLimitChange struct {
	Key  topicconfig.Key `json:"key"`  // Key is the name of the topic config.
	From int64           `json:"from"` // From is the old value, where -1 is unlimited.
	To   int64           `json:"to"`   // To is the new value, where -1 is unlimited.
}

type jsonTotals struct {
	Deleted    int64 `json:"deleted"`              // Deleted counts the offsets that were deleted unread.
	IsEstimate bool  `json:"estimated"`            // IsEstimate is true if the group may have read a few of the deleted offsets.
	Skipped    int64 `json:"skipped"`              // Skipped estimates the offsets that the group has skipped and not read again.
	InDoubt    int64 `json:"in_doubt"`             // InDoubt counts the further offsets that it may have missed.
	Readable   int64 `json:"readable"`             // Readable counts the offsets of `skipped` and `in_doubt` that are still in the log.
	Topics     int   `json:"topics"`               // Topics counts the topics with any such offsets.
	Growing    bool  `json:"growing"`              // Growing is true if the next deletion can add to `deleted`.
	Incomplete bool  `json:"incomplete,omitempty"` // Incomplete is true if the exporter had too many loss records, and dropped some.
}

// ServeHistory reports what has happened to one group, as JSON or as Markdown.
func (s *Server) ServeHistory(w http.ResponseWriter, req *http.Request) {
	group, asMarkdown, err := historyParams(req)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	v := s.View()
	if v.Report == nil {
		http.Error(w, engine.ErrNoPoll.Error(), http.StatusServiceUnavailable)
		return
	}
	report := historytext.ReportOf(v, group)
	switch {
	case len(report.Entries) == 0 && !report.HasRanges && !watches(v, group):
		http.Error(w, "this exporter has no history of the group "+human.ShellQuote(group)+", and does not watch it", http.StatusNotFound)
	case asMarkdown:
		respondWithMarkdown(w, req, report.Markdown())
	default:
		respond(w, req, historyJSON(report, v))
	}
}

func historyParams(req *http.Request) (group string, asMarkdown bool, err error) {
	params, err := readParams(req, []string{"group", "format"}, nil)
	if err != nil {
		return "", false, err
	}
	if params.Get("group") == "" {
		return "", false, errors.New("group is missing")
	}
	asMarkdown, err = wantsMarkdown(params)
	return params.Get("group"), asMarkdown, err
}

// watches reports whether the last poll has a group, which may be given by its label value.
func watches(v *view.View, group string) bool {
	for name := range v.Snapshot.Groups {
		if name == group || view.LabelValue(name) == group {
			return true
		}
	}
	return unread.IsRemembered(v.Snapshot, v.Report, group)
}

func historyJSON(r historytext.Report, v *view.View) jsonHistory {
	t := r.Totals
	body := jsonHistory{
		Part: partJSON(v.Part), Cluster: v.ClusterName(), Group: view.LabelValue(r.Group), Entries: []jsonEntry{}, Incomplete: r.Incomplete, Summary: r.Summary(),
		Totals: jsonTotals{t.Deleted, t.IsEstimate, t.Skipped, t.InDoubt, t.Readable, t.Topics, t.Growing, r.TotalsIncomplete},
	}
	for i := range r.Entries {
		body.Entries = append(body.Entries, entryJSON(&r.Entries[i], r.Text(i).String()))
	}
	return body
}

func entryJSON(e *history.Entry, text string) jsonEntry {
	out := jsonEntry{
		Kind: e.Kind, At: instantJSON(e.At), OrEarlier: e.OrEarlier, Text: text,
		Topics: e.Topics.Count, Names: view.Truncate(e.Topics.Names).Names, Count: e.Count,
		Alert: e.Alert, Cause: e.Cause, Owner: e.Owner, StillStopped: e.StillStopped, GroupIsGone: e.GroupIsGone, ByProtect: e.ByProtect,
	}
	if e.Until != 0 {
		out.Until = instantJSON(e.Until)
	}
	for _, change := range e.Limits {
		out.Limits = append(out.Limits, jsonLimitChange(change))
	}
	return out
}
