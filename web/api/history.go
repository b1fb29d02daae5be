package api

import (
	"errors"
	"io"
	"net/http"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/historytext"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/web/httpcache"
)

// jsonHistory is the body of /api/v1/history.
type jsonHistory struct {
	Part       *jsonPart   `json:"part,omitempty"`
	Group      string      `json:"consumergroup"`
	Entries    []jsonEntry `json:"entries"`
	Incomplete bool        `json:"incomplete,omitempty"`
	Totals     jsonTotals  `json:"totals"`
	Summary    []string    `json:"summary"`
}

type jsonEntry struct {
	Kind         history.Kind      `json:"kind"`
	At           answers.When      `json:"at"`
	Until        answers.When      `json:"until,omitzero"`
	OrEarlier    bool              `json:"or_earlier,omitempty"`
	Text         string            `json:"text"`
	Topics       int               `json:"topics,omitempty"`
	Names        []string          `json:"topic_names,omitempty"`
	Count        int64             `json:"count,omitempty"`
	Alert        verdict.AlertName `json:"alert,omitempty"`
	Cause        verdict.Cause     `json:"cause,omitempty"`
	Owner        string            `json:"owner,omitempty"`
	StillStopped bool              `json:"still_stopped,omitempty"`
	Limits       []jsonLimitChange `json:"limits,omitempty"`
	ByProtect    bool              `json:"by_protect,omitempty"`
}

type jsonLimitChange struct {
	Key  topicconfig.Key `json:"key"`
	From int64           `json:"from"`
	To   int64           `json:"to"`
}

type jsonTotals struct {
	Deleted    int64 `json:"deleted"`
	IsEstimate bool  `json:"estimated"`
	Skipped    int64 `json:"skipped"`
	InDoubt    int64 `json:"in_doubt"`
	Readable   int64 `json:"readable"`
	Topics     int   `json:"topics"`
	Growing    bool  `json:"growing"`
	Incomplete bool  `json:"incomplete,omitempty"`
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
		httpcache.ServeUncached(w, req, http.StatusOK, "text/markdown; charset=utf-8", func(to io.Writer) error {
			_, err := io.WriteString(to, report.Markdown())
			return err
		})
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
	asMarkdown, err = param(params, "format", false, func(format string) (bool, error) {
		if format != "json" && format != "markdown" {
			return false, errors.New("must be json or markdown")
		}
		return format == "markdown", nil
	})
	return params.Get("group"), asMarkdown, err
}

// watches reports whether the last poll has a group, which may be given by its label value.
func watches(v *view.View, group string) bool {
	for name := range v.Snapshot.Groups {
		if name == group || view.LabelValue(name) == group {
			return true
		}
	}
	return verdict.IsRemembered(v.Snapshot, v.Report, group)
}

func historyJSON(r historytext.Report, v *view.View) jsonHistory {
	t := r.Totals
	body := jsonHistory{
		Part: partJSON(v.Part), Group: view.LabelValue(r.Group), Entries: []jsonEntry{}, Incomplete: r.Incomplete, Summary: r.Summary(),
		Totals: jsonTotals{t.Deleted, t.IsEstimate, t.Skipped, t.InDoubt, t.Readable, t.Topics, t.Growing, r.TotalsIncomplete},
	}
	for i := range r.Entries {
		body.Entries = append(body.Entries, entryJSON(&r.Entries[i]))
	}
	return body
}

func entryJSON(e *history.Entry) jsonEntry {
	out := jsonEntry{
		Kind: e.Kind, At: instantJSON(e.At), OrEarlier: e.OrEarlier, Text: historytext.Of(e).String(),
		Topics: e.Topics.Count, Names: view.Truncate(e.Topics.Names).Names, Count: e.Count,
		Alert: e.Alert, Cause: e.Cause, Owner: e.Owner, StillStopped: e.StillStopped, ByProtect: e.ByProtect,
	}
	if e.Until != 0 {
		out.Until = instantJSON(e.Until)
	}
	for _, change := range e.Limits {
		out.Limits = append(out.Limits, jsonLimitChange(change))
	}
	return out
}
