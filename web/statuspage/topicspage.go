package statuspage

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strconv"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/internal/human"
	parse "kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	queries "kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	topicsPerPage = 100
	readersShown  = 2
)

// topicsPage is the table of plan --outage.
type topicsPage struct {
	frame
	ID, Outage, Error string
	Query             query
	Owners            []option
	SizeAge           string
	Plan              answers.OutagePlan
	Warning           string
	SharedReasons     []string // These hold for several topics, and are not in their rows.
	Rows              []fitRow
	Pages             pageLinks
}

type fitRow struct {
	answers.FitCells
	Name, URL, TrialURL, Level, Readers, LagBy, Reason, LastWritten string
	Command                                                         shell.Line
	Extension                                                       *extensionText // This is nil unless protect has raised the topic. The cells go by the original limits.
}

var fitLevels = map[string]string{capacity.TooShort.String(): "level-warning", capacity.CanShorten.String(): "level-info"}

// ServeTopics shows the retention that each topic needs for an outage.
func (p *Pages) ServeTopics(w http.ResponseWriter, req *http.Request) {
	params := req.URL.Query()
	s, only := p.scene(params), selector.Parse(params)
	page := topicsPage{
		frame: p.frame(s.View, "Topics · Kafka retention", only), ID: "fits", Query: query{Selector: only}, Owners: s.ownerOptions(firstOf(only.Owners)),
		Outage: cmp.Or(params.Get("outage"), human.Duration(model.MillisOf(queries.DefaultOutage))),
	}
	page.JSONURL = selectedURL("api/v1/plan", only, "outage", page.Outage)
	outage, err := parse.Outage(page.Outage)
	if err != nil {
		page.Error = err.Error()
		p.render(w, req, s.Login(), http.StatusBadRequest, "topics.html", page)
		return
	}
	page.Plan = queries.PlanOutage(s.Fresh(), p.cfg.Now(), queries.Filter{Selector: only}, outage, capacity.PlanHorizon.Duration())
	number, _ := strconv.Atoi(params.Get("page")) // Anything else shows the first page.
	var shown []answers.TopicFit
	shown, page.Pages = paginate(page.Plan.Topics, "topic", topicsPerPage, number, func(n int) string {
		return selectedURL("topics", only, "outage", page.Outage, "page", strconv.Itoa(n))
	})
	shared := page.noteSharedReasons(page.Plan.Topics)
	sizesAt := s.now
	for _, t := range shown {
		row := fitRow{
			FitCells: t.Cells(), Name: topicName(t.Topic), URL: s.topicURL(t.Topic), Level: cmp.Or(fitLevels[t.Fit], "level-none"),
			TrialURL: s.trialURL(t.Topic), Readers: readersOf(t), Reason: t.Reason, LastWritten: "unknown",
		}
		if len(t.Readers) != 1 || t.Readers[0] != t.LargestLagBy {
			row.LagBy = t.LargestLagBy
		}
		if extension := s.extensions[t.Topic]; extension != nil {
			row.Extension = s.extensionText(extension)
		}
		if at, seen := t.LastWritten.Get(); seen {
			row.LastWritten = human.Duration(p.cfg.Now().Sub(at)) + " ago"
		}
		switch {
		case t.Fit == capacity.CanShorten.String():
			page.Warning = answers.ShorteningWarning
			row.Command = shell.Text(`kafka-retention-exporter whatif --from="$EXPORTER" ` + row.WhatIf)
		case t.Fit == capacity.TooShort.String() && row.Extension == nil: // The command could lower an extended limit.
			row.Command = raiseCommand(t, s.Snapshot.Topics[t.Topic])
		case isKeptForAReason(t) && shared[t.Reason]:
			row.Reason = ""
		case isKeptForAReason(t):
			row.Reason = "do not shorten: " + t.Reason
		}
		page.Rows, sizesAt = append(page.Rows, row), min(sizesAt, t.DiskAt.Or(sizesAt))
	}
	page.SizeAge = s.sizeAge(sizesAt)
	p.render(w, req, s.Login(), http.StatusOK, "topics.html", page)
}

// readersOf names the groups that must read a topic, and then those that only may.
func readersOf(t answers.TopicFit) string {
	names := slices.Clone(t.Readers)
	for _, may := range t.MayRead {
		names = append(names, may.Group+" (may read)")
	}
	return human.List(names, readersShown)
}

func isKeptForAReason(t answers.TopicFit) bool {
	return t.Reason != "" && t.Fit == capacity.Enough.String()
}

// noteSharedReasons states each reason against shortening that several topics have, and returns those reasons.
func (p *topicsPage) noteSharedReasons(topics []answers.TopicFit) map[string]bool {
	names, shared := map[string][]string{}, map[string]bool{}
	for _, t := range topics {
		if isKeptForAReason(t) {
			names[t.Reason] = append(names[t.Reason], t.Topic)
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(names)) {
		if len(names[reason]) > 1 {
			shared[reason] = true
			p.SharedReasons = append(p.SharedReasons, "Do not shorten "+human.List(names[reason], topTopics)+": "+reason+".")
		}
	}
	return shared
}

// raiseCommand returns the command that sets the limits which a topic needs, or nothing if none is named.
func raiseCommand(t answers.TopicFit, topic model.Topic) shell.Line {
	var entries []topicconfig.Entry
	for _, key := range topicconfig.Keys() {
		if value, named := t.Limits[string(key)]; named {
			entries = append(entries, key.Entry(value))
		}
	}
	if len(entries) == 0 {
		return shell.Line{}
	}
	return topicconfig.SetLimits(t.Topic, topic, entries...).Shell
}
