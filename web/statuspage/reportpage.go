package statuspage

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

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
	Sections     []reportSection
	Trial        trialForm
}

// reportSection has one page of the lines of a section.
type reportSection struct {
	report.Section
	Pages pageLinks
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
	if err == nil {
		page.Sections = reportSections(page.Report, params)
	}
	page.Trial.Topics, page.Trial.Owners = s.topicNames(only), only.Owners
	page.Trial.Topic = firstOf(page.Trial.Topics)
	p.render(w, req, s.Login(), code, "report.html", page)
}

// reportSections gives each section its own page number, in a parameter such as groups_page.
func reportSections(r *report.Report, params url.Values) (all []reportSection) {
	for _, whole := range r.Sections() {
		section, name := reportSection{Section: whole}, whole.ID+"_page"
		number, _ := strconv.Atoi(params.Get(name)) // Anything else shows the first page.
		section.ID = "report-" + whole.ID
		section.Lines, section.Pages = paginate(whole.Lines, "row", pageRows, number, func(n int) string {
			other := maps.Clone(params)
			other.Set(name, strconv.Itoa(n))
			return "report?" + other.Encode()
		})
		all = append(all, section)
	}
	return all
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
