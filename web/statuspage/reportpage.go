package statuspage

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"slices"

	"kafka-retention-exporter/query/report"
	"kafka-retention-exporter/query/selector"
)

// maxTopicOptions is how many topics the form of whatif suggests.
const maxTopicOptions = 200

// reportPage is the data of report.html.
type reportPage struct {
	frame
	Query        query
	Owners       []option
	Since, Error string
	Report       *report.Report
	Trial        trialForm
}

// ServeReport shows the report on the selected groups and topics.
func (p *Pages) ServeReport(w http.ResponseWriter, req *http.Request) {
	v, params := p.cfg.View(), req.URL.Query()
	s := scene{View: v, owners: v.Owners()} // The report needs none of the rows, which are slow to make on a large cluster.
	only := selector.Parse(params)
	page := reportPage{
		frame: p.frame(s.View, "Report", only), Query: query{Selector: only}, Owners: s.ownerOptions(firstOf(only.Owners)),
		Since: cmp.Or(params.Get("since"), report.DefaultPeriod),
	}
	page.JSONURL = selectedURL("api/v1/report", only, "since", page.Since)
	period, err := report.ParsePeriod(page.Since)
	if err != nil {
		page.Error = "The period is invalid: " + err.Error()
		p.render(w, req, s.Login(), http.StatusBadRequest, "report.html", page)
		return
	}
	code := http.StatusOK
	page.Report, err = report.New(s.View, only, period)
	if err != nil {
		page.Error = "There is no report: " + err.Error()
	}
	if errors.Is(err, report.ErrNothingSelected) {
		code = http.StatusNotFound
	}
	page.Trial.Topics, page.Trial.Owners = s.topicNames(only), only.Owners
	page.Trial.Topic = firstOf(page.Trial.Topics)
	p.render(w, req, s.Login(), code, "report.html", page)
}

// topicNames returns the first of the selected topics, sorted.
func (s scene) topicNames(only selector.Selector) []string {
	if s.Snapshot == nil {
		return nil
	}
	choice := only.In(s.Last())
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(s.Snapshot.Topics)), func(name string) bool { return !choice.HasTopic(name) })
	return names[:min(len(names), maxTopicOptions)]
}
