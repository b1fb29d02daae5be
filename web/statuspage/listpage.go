package statuspage

import (
	"cmp"
	"net/http"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// listPage is the data of list.html.
type listPage struct {
	frame
	Query          query
	Owners, Causes []option
	HasGroups      bool    // before filtering
	TopicFacts     []input // of the topic that the URL names
	SetupNotes     []string
	Top            topCard
	IsNarrowed     bool // The filters hide some of the groups that Top sums up.
	// HiddenCritical counts the critical groups that only the search hides, and UnsearchedURL lists them.
	HiddenCritical  int
	UnsearchedURL   string
	UnknownURL      string
	Losses          lossTable
	Protection      protection
	Tiles           []tile
	Main, Abandoned table
	AbandonedGroups int
	AbandonedAlerts bool // Some group that Top leaves out has an alert.
	Remembered      rememberedTable
	Problems        []problemRow
	Unknown         []unknownRow
	Findings        findingList
}

// ServeList serves one page of the list, as the URL query describes it.
func (p *Pages) ServeList(w http.ResponseWriter, req *http.Request) {
	s := p.scene(req.URL.Query())
	s.isList = true
	q := parseQuery(req.URL.Query())
	q.Groups = resolveGroups(s.topics, q.Groups)
	s.query = q
	apart := s.abandoned
	if len(q.Groups) > 0 { // a group that was asked for by name is not set apart
		apart = nil
	}
	matching := q.groupsOf(s)
	listed := s.listingOf(q.filter, q.withSeverity(matching))
	inUse, abandoned := splitGroups(matching, apart)
	named, namedApart := splitGroups(filter{Selector: q.Selector}.groupsOf(s), apart)
	// The losses of an abandoned group grow with every deletion, and would always be the latest. So do those after an expiry.
	losses := slices.DeleteFunc(listed.losses(), func(r *losses.Record) bool {
		return apart[r.Group] || r.OnlyListed() || r.Uncounted > 0
	})
	tiles := tilesOf(q, inUse)
	inUse, abandoned = q.withSeverity(inUse), q.withSeverity(abandoned)
	otherFindings := q
	otherFindings.harmless = !q.harmless
	top := s.topCard(named, q.Group() != "")
	page := listPage{
		frame:           p.frame(s.View, "Kafka retention", q.Selector),
		Query:           q,
		Owners:          s.ownerOptions(firstOf(q.Owners)),
		Causes:          causeOptions(firstOf(q.Causes)),
		HasGroups:       len(s.topics) > 0,
		TopicFacts:      s.topicSummary(q.Topic()),
		SetupNotes:      s.SetupNotes,
		Top:             top,
		IsNarrowed:      len(inUse) < len(named),
		UnknownURL:      q.filteredURL(func(f *filter) { f.Risks = model.Select("unknown") }),
		Losses:          s.lossTable(losses, listLosses),
		Protection:      s.protection(listed),
		Tiles:           tiles,
		Main:            s.mainTable(q, inUse),
		Abandoned:       s.abandonedTable(q, abandoned),
		AbandonedGroups: len(abandoned),
		AbandonedAlerts: slices.ContainsFunc(namedApart, func(g *row) bool { return g.Severity != "" }),
		Unknown:         s.unknownRows(listed),
		Findings:        s.findingList(listed.hasTopic, q.harmless, otherFindings.url()),
	}
	if len(q.Searches) > 0 {
		unsearched := filter{Owners: q.Owners, Groups: q.Groups, Topics: q.Topics, Severities: model.Select(string(alertconfig.Critical))}
		page.HiddenCritical = len(unsearched.withSeverity(unsearched.groupsOf(s))) - len(unsearched.withSeverity(named))
		page.UnsearchedURL = listURL(unsearched)
	}
	page.JSONURL, page.Losses.AllURL = listed.jsonURL("forecasts"), listed.jsonURL("losses")
	page.Remembered = s.rememberedTable(q.filter, abandonedRows, q.rememberedPage, func(n int) string {
		other := q
		other.rememberedPage = n
		return other.url()
	})
	if s.Snapshot != nil {
		page.Problems = problemRows(&s.State)
	}
	p.render(w, req, s.Login(), http.StatusOK, "list.html", page)
}

// option is a choice in a menu of the filter.
type option struct {
	Value, Label string
	Selected     bool
}

// ownerOptions always includes the selected owner, so that the menu shows why the list is empty if it is misspelt.
func (s scene) ownerOptions(selected string) (out []option) {
	owners := slices.Clip(s.owners[:min(len(s.owners), menuOwners)])
	if selected != "" {
		owners = appendNew(owners, selected)
	}
	for _, owner := range owners {
		out = append(out, option{owner, human.Escape(owner), owner == selected})
	}
	return out
}

func causeOptions(selected string) (out []option) {
	for _, cause := range wording.Causes() {
		out = append(out, option{string(cause), wording.Cause(cause), string(cause) == selected})
	}
	if isOnlyShownWord := selected != "" && !slices.Contains(wording.Causes(), verdict.Cause(selected)); isOnlyShownWord {
		out = append(out, option{human.Escape(selected), human.Escape(selected), true})
	}
	return out
}

func splitGroups(groups []*row, apart map[string]bool) (inUse, abandoned []*row) {
	for _, g := range groups {
		if apart[g.Group] {
			abandoned = append(abandoned, g)
		} else {
			inUse = append(inUse, g)
		}
	}
	return inUse, abandoned
}

// topCard sums up the cluster, or what the URL selects by name and owner.
type topCard struct {
	Card            *card  // the most urgent verdict; nil if none is at risk
	Open            bool   // The card has its advice and commands, and not just one line.
	IsWhole         bool   // The last poll is recent, and has read the whole cluster.
	OtherTopics     int    // of that group, with an alert that Card does not describe
	FreshLoss       bool   // of any group
	Groups, Unknown int    // Unknown counts the groups that lack a forecast
	Stopped         int    // counts the groups that are stopped or stalled with unread records
	FirstStopped    []link // to the first few of them
	MoreStopped     int
}

// topTopics is how many topics the top card covers. The group's page has all.
const topTopics = 5

// namedStopped is how many stopped groups the headline names.
const namedStopped = 3

func (s scene) topCard(groups []*row, isOfOneGroup bool) topCard {
	top := topCard{Groups: len(groups), IsWhole: s.Up() && !missesData(s.View) && wording.PartNotice(s.Part) == ""}
	if len(groups) == 0 {
		return top
	}
	first, topics := groups[0].topics[0], groups[0].topics
	for _, g := range groups {
		if slices.ContainsFunc(g.topics, func(t *row) bool { return !t.Deadline.IsKnown() }) {
			top.Unknown++
		}
		if s.Current() && slices.ContainsFunc(g.topics, (*row).hasStopped) {
			top.addStopped(link{nameText(g.Group), s.groupURL(g.Group)})
		}
		for _, t := range g.topics {
			top.FreshLoss = top.FreshLoss || t.FreshLoss
			if cmp.Or(actionFirst(t, first), ordering{column: byTime}.compare(t, first)) < 0 {
				first, topics = t, g.topics
			}
		}
	}
	cards := s.cards(topics, topTopics)
	if len(cards) > 0 && (first.isAtRisk() || isOfOneGroup && first.Risk != verdict.Unknown) {
		top.Card, top.Open = &cards[0], first.Severity == alertconfig.Critical || isOfOneGroup
		alerting := slices.DeleteFunc(slices.Clone(topics), func(t *row) bool { return t.Severity == "" })
		top.OtherTopics = max(0, len(alerting)-len(top.Card.Topics)-top.Card.More)
	}
	return top
}

func (top *topCard) addStopped(group link) {
	top.Stopped++
	if top.Stopped > namedStopped {
		top.MoreStopped++
		return
	}
	top.FirstStopped = append(top.FirstStopped, group)
}

// tile toggles the filter for one severity, and counts the groups that it would show.
type tile struct {
	Level, Label, URL string
	Groups            int
	Selected          bool
}

func tilesOf(q query, groups []*row) (out []tile) {
	counts := map[verdict.Severity]int{}
	for _, g := range groups {
		counts[g.Severity]++
	}
	for _, severity := range []verdict.Severity{alertconfig.Critical, alertconfig.Warning, alertconfig.Info, ""} {
		name := severityName(severity)
		t := tile{Level: "level-" + name, Label: wording.Severity(severity), Groups: counts[severity], Selected: slices.Contains(q.Severities, name)}
		wanted := model.Select(name)
		if t.Selected {
			wanted = without(q.Severities, name)
		}
		t.URL = q.filteredURL(func(f *filter) { f.Severities = wanted })
		if severity != alertconfig.Info || t.Groups > 0 || t.Selected { // only overrides use info
			out = append(out, t)
		}
	}
	return out
}
