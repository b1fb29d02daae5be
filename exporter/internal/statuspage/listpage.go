package statuspage

import (
	"net/http"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/predictor"
)

// listPage is the data of list.html.
type listPage struct {
	frame
	Query           query
	States          []string
	HasPairs        bool // before filtering
	Next            nextCard
	Losses          lossTable
	Tiles           []tile
	Main, Abandoned table
	AbandonedGroups int
	Problems        []problemRow
	Unknown         []unknownRow
	Findings        []advice.Finding
	MoreFindings    int
}

// maxFindings limits the findings on the page. The API returns all.
const maxFindings = 100

// ServeList serves one page of the list, as the URL query describes it.
func (p *Pages) ServeList(w http.ResponseWriter, req *http.Request) {
	v := p.cfg.View()
	all := p.cachedRows(v)
	q := parseQuery(req.URL.Query())
	q.Group = resolveGroup(all, q.Group)
	rows, abandoned := all, []row(nil)
	if q.Group == "" { // a group that was asked for by name is not set apart
		rows, abandoned = splitAbandoned(all)
	}
	losses := lossesOutside(abandoned, v.Losses(q.Group, q.Topic))
	abandoned = q.apply(abandoned)
	page := listPage{
		frame:           p.frame(v, "Kafka retention"),
		Query:           q,
		States:          stateChoices(),
		HasPairs:        len(all) > 0,
		Next:            nextCardOf(v, q, rows),
		Losses:          lossTableOf(losses, listLosses),
		Tiles:           tilesOf(q, rows),
		Main:            mainTable(v, q, q.apply(rows)),
		Abandoned:       abandonedTable(v, q, abandoned),
		AbandonedGroups: countGroups(abandoned),
		Unknown:         unknownRows(v),
		Findings:        v.Findings[:min(maxFindings, len(v.Findings))],
		MoreFindings:    max(0, len(v.Findings)-maxFindings),
	}
	if v.Snapshot != nil {
		page.Problems = problemRows(v.State)
	}
	p.render(w, req, http.StatusOK, "list.html", page)
}

// cachedRows builds the rows once per view. Callers must not modify them.
func (p *Pages) cachedRows(v *view.View) []row {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.rowsView != v {
		p.rows, p.rowsView = rowsOf(v), v
	}
	return p.rows
}

// nextCard shows the next loss in the cluster, or in the group and topic that the URL names.
type nextCard struct {
	Pair       *pairText // nil if none is at risk
	Scope      string    // empty for the cluster
	AnyLost    bool
	AllUnknown bool
}

func nextCardOf(v *view.View, q query, rows []row) nextCard {
	rows = filter{Group: q.Group, Topic: q.Topic}.apply(rows)
	counts := countUrgencies(rows...)
	card := nextCard{AnyLost: counts[predictor.UrgencyLost] > 0, AllUnknown: len(counts) == 1 && counts[predictor.UrgencyUnknown] > 0}
	if q.Group != "" {
		card.Scope += " for this group"
	}
	if q.Topic != "" {
		card.Scope += " on this topic"
	}
	if next, ok := nextLoss(rows); ok {
		text := pairTextOf(v.Pair(next.index), v)
		card.Pair = &text
	}
	return card
}

// tile toggles the filter for one urgency, and counts the pairs that it would show.
type tile struct {
	Risk, Label, URL string
	Pairs            int
	Selected         bool
}

func tilesOf(q query, rows []row) (out []tile) {
	anyRisk := q.filter
	anyRisk.Risk = ""
	counts := countUrgencies(anyRisk.apply(rows)...)
	for _, u := range predictor.Urgencies() {
		t := tile{Risk: riskName(u), Label: u.String(), Pairs: counts[u], Selected: q.Risk == riskName(u)}
		next := t.Risk
		if t.Selected {
			next = ""
		}
		t.URL = q.filteredURL(func(f *filter) { f.Risk = next })
		out = append(out, t)
	}
	return out
}
