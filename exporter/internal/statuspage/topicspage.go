package statuspage

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/answers"
	"kafka-retention-exporter/internal/human"
	parse "kafka-retention-exporter/internal/input"
	queries "kafka-retention-exporter/internal/query"
)

const (
	defaultOutage = "3d" // This is a long weekend.
	topicsPerPage = 100
	readersShown  = 2
)

// topicsPage is the table of plan --outage.
type topicsPage struct {
	frame
	ID, Outage, Error string
	Plan              answers.OutagePlan
	Warning           string
	Rows              []fitRow
	Pages             pageLinks
}

type fitRow struct {
	answers.FitCells
	Name, URL, Level, Readers, LagBy, Reason, LastWritten string
	Saves                                                 bool
}

var fitLevels = map[string]string{advice.TooShort.String(): "level-warning", advice.CanShorten.String(): "level-info"}

// ServeTopics shows the retention that each topic needs for an outage.
func (p *Pages) ServeTopics(w http.ResponseWriter, req *http.Request) {
	v, params := p.cfg.View(), req.URL.Query()
	page := topicsPage{frame: p.frame(v, "Topics · Kafka retention"), ID: "fits", Outage: cmp.Or(params.Get("outage"), defaultOutage)}
	outage, err := parse.PositiveDuration(page.Outage)
	if err != nil {
		page.Error = err.Error()
		p.render(w, req, v.Login(), http.StatusBadRequest, "topics.html", page)
		return
	}
	page.Plan = queries.PlanOutage(v.Fresh(), p.cfg.Now(), "", outage, advice.PlanHorizon.Duration())
	number, _ := strconv.Atoi(params.Get("page")) // Anything else shows the first page.
	var shown []answers.TopicFit
	shown, page.Pages = paginate(page.Plan.Topics, "topic", topicsPerPage, number, func(n int) string {
		return "topics?" + url.Values{"outage": {page.Outage}, "page": {strconv.Itoa(n)}}.Encode()
	})
	for _, t := range shown {
		row := fitRow{
			FitCells: t.Cells(), Name: topicName(t.Topic), URL: listURL(filter{Topic: t.Topic}), Level: cmp.Or(fitLevels[t.Fit], "level-none"),
			Readers: human.List(t.Readers, readersShown), Reason: t.Reason, Saves: t.Fit == advice.CanShorten.String(), LastWritten: "unknown",
		}
		if len(t.Readers) != 1 || t.Readers[0] != t.LargestLagBy {
			row.LagBy = t.LargestLagBy
		}
		if t.Reason != "" && t.Fit == advice.Enough.String() {
			row.Reason = "no saving: " + t.Reason
		}
		if at, seen := t.LastWritten.Get(); seen {
			row.LastWritten = human.Duration(p.cfg.Now().Sub(at)) + " ago"
		}
		if row.Saves {
			page.Warning = answers.ShorteningWarning
		}
		page.Rows = append(page.Rows, row)
	}
	p.render(w, req, v.Login(), http.StatusOK, "topics.html", page)
}
