package api

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"kafka-retention-exporter/query/report"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/web/httpcache"
)

// ServeReport sums up a period for some groups and topics, as JSON or as Markdown.
func (s *Server) ServeReport(w http.ResponseWriter, req *http.Request) {
	params, err := readParams(req, []string{"since", "format"}, selector.Params())
	asMarkdown, formatErr := wantsMarkdown(params)
	period, periodErr := report.ParsePeriod(cmp.Or(params.Get("since"), report.DefaultPeriod))
	if periodErr != nil {
		periodErr = fmt.Errorf("since: %w", periodErr)
	}
	if err = cmp.Or(err, formatErr, periodErr); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	switch r, err := report.New(s.View(), selector.Parse(params), period); {
	case errors.Is(err, report.ErrNothingSelected):
		http.Error(w, err.Error(), http.StatusNotFound)
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case asMarkdown:
		respondWithMarkdown(w, req, r.Markdown())
	default:
		respond(w, req, *r)
	}
}

func wantsMarkdown(params url.Values) (bool, error) {
	return param(params, "format", false, func(format string) (bool, error) {
		if format != "json" && format != "markdown" {
			return false, errors.New("must be json or markdown")
		}
		return format == "markdown", nil
	})
}

func respondWithMarkdown(w http.ResponseWriter, req *http.Request, text string) {
	httpcache.ServeUncached(w, req, http.StatusOK, "text/markdown; charset=utf-8", func(to io.Writer) error {
		_, err := io.WriteString(to, text)
		return err
	})
}
