package statuspage

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/historytext"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
	"kafka-retention-exporter/verdict/wording"
)

// Limits on a group's page.
const (
	maxMembers = 200
	maxCards   = 20
)

// groupPage is the data of group.html.
type groupPage struct {
	frame
	ID        string // of the section with the topics
	Name      string
	Missing   string // why the group is not known; empty if it is
	SearchURL string
	Summary   line // of all its topics
	// LossTopic and DeadlineTopic are those of Summary's loss and time left. They are empty unless the group has several topics.
	LossTopic, DeadlineTopic string
	Plan                     *planText // nil if the group needs no step
	Cards                    []card
	MoreCards                int
	// Leading is the index of the card whose cause stands below the deadline.
	Leading      int
	Progress     []progress
	Protection   protection
	Extended     bool // one of Topics is
	Owned        bool // one of Topics has an owner
	Notes        []wording.StatusNote
	Topics       []topicText
	Pages        pageLinks
	Thresholds   thresholdTable
	Remembered   rememberedTable
	IsRemembered bool // The exporter knows where the group should go on, on some topic without offsets.
	Losses       lossTable
	History      *historyText // nil if the group has none
	Members      *memberList  // nil if Kafka does not know its members
	Findings     findingList
}

// ServeGroup serves the page of the group that the parameter name gives. Alerts link to it.
func (p *Pages) ServeGroup(w http.ResponseWriter, req *http.Request) {
	params := req.URL.Query()
	s := p.scene(params)
	s.hasPlan = true
	name := s.resolveRemembered(resolveGroup(s.topics, params.Get("name")))
	page := groupPage{frame: p.frame(s.View, "Group "+nameText(name), s.team()), ID: "topics", Name: nameText(name), SearchURL: parseQuery(url.Values{"q": {name}, "owner": s.query.Owners}).url()}
	topics := ofGroup(s.topics, name)
	var group model.Group
	var watched bool
	if s.Snapshot != nil {
		group, watched = s.Snapshot.Groups[name]
	}
	page.IsRemembered = s.Report != nil && unread.IsRemembered(s.Snapshot, s.Report, name)
	if !watched && len(topics) == 0 && !page.IsRemembered {
		page.Missing = s.whyMissing(name)
	}
	number, _ := strconv.Atoi(params.Get("page"))
	shown, pages := paginate(ordering{column: byTime}.sorted(topics), "topic", pageRows, number, func(n int) string {
		return s.groupURL(name) + "&page=" + strconv.Itoa(n)
	})
	page.Pages, page.Owned = pages, len(ownersOf(shown)) > 0
	cards := s.cards(shown, pageRows)
	page.Cards, page.MoreCards = cards[:min(len(cards), maxCards)], max(0, len(cards)-maxCards)
	page.Protection, page.Notes = s.protectionOf(name, ""), s.deletionNotes(shown)
	page.Thresholds = s.thresholdTable(shown, topics)
	page.Progress = p.progressOn(s, shown)
	for _, topic := range shown {
		text := s.topicText(topic)
		if !slices.ContainsFunc(page.Progress, func(p progress) bool { return p.Topic == text.Name }) {
			text.Rates = s.ratesText(topic)
		}
		text.ShortPage = s.shortPageText(topic)
		text.AllURL, text.Required = s.readerURL(name, topic.Topic), requirementText(topic)
		page.Topics, page.Extended = append(page.Topics, text), page.Extended || text.Extended
	}
	groups := groupRows(topics)
	if len(groups) > 0 {
		page.Summary = s.line(groups[0])
	}
	if len(topics) > 1 && page.Summary.Loss != "" {
		page.LossTopic, page.DeadlineTopic = topicName(slices.MinFunc(topics, lossFirst).Topic), topicName(groups[0].earliest().Topic)
		isDeadlineTopic := func(topic link) bool { return topic.Text == page.DeadlineTopic }
		page.Leading = max(0, slices.IndexFunc(page.Cards, func(c card) bool { return slices.ContainsFunc(c.Topics, isDeadlineTopic) }))
	}
	if name != "" { // an empty name would match all
		page.Losses = s.lossTable(s.Losses(name, ""), groupLosses)
		page.Losses.AllURL = historytext.RangesPath(name)
		page.JSONURL = apiURL("forecasts", byName(name, ""))
		page.Plan = s.planOf(name, page.Summary)
		page.History = s.historyOf(name, anyHasAlerts(topics))
		page.Remembered = s.rememberedTable(byName(name, ""), pageRows, 1, func(int) string { return listURL(s.named(name, "")) })
		page.Remembered.Incomplete = ""
	}
	if watched && group.Kind != model.KindExternal {
		page.Members = memberListOf(group)
	}
	read := topicsOf(groups)
	page.Findings = s.findingList(func(topic string) bool { return read[topic] }, false, query{filter: s.named(name, ""), harmless: true}.url())
	code := http.StatusOK
	if page.Missing != "" && len(page.Losses.Rows) == 0 && page.History == nil {
		code = http.StatusNotFound
	}
	p.render(w, req, s.Login(), code, "group.html", page)
}

// requirementText says whether a group is expected to read a topic, and why.
func requirementText(topic *row) string {
	switch {
	case topic.Requirement != unread.ByEvidence:
		return wording.Requirement(topic.Requirement)
	case verdict.UseOf(topic.Verdict).AnyExpected || topic.partitions == 0:
		return "The group seems to use this topic."
	}
	return "The group does not seem to use this topic."
}

// whyMissing says why the exporter does not know a group, and where to look for it.
func (s scene) whyMissing(name string) string {
	isIt := func(other string) bool { return other == name || view.LabelValue(other) == name }
	switch {
	case name == "":
		return "The address names no group. Use group?name=GROUP."
	case s.Report == nil:
		return "No poll has reached a broker yet, so no group is known."
	case slices.ContainsFunc(s.Snapshot.GroupsHidden, isIt):
		return "The exporter lacks the Describe ACL on this group."
	case !s.Snapshot.Shard.Owns(name):
		return "This exporter is one of several shards, and the group belongs to another. Open the same address on the other exporters."
	case slices.ContainsFunc(s.Snapshot.GroupsUnwatched, isIt):
		return "The group is not watched: this exporter's filters exclude it."
	}
	return strings.TrimSpace("The last poll did not find this group. It may have been deleted, its offsets may have expired, " +
		"or another exporter may watch it: another shard, or one for another cluster. " + s.rememberedLimitNote())
}

// deletionNotes returns the commands that delete offsets which the group no longer uses.
func (s scene) deletionNotes(topics []*row) (notes []wording.StatusNote) {
	for _, t := range topics {
		for i := t.From; i < t.To && !t.Requirement.Required(); i++ {
			if note := advice.NoteOn(s.Report.Pair(i)); !note.Command.IsEmpty() {
				notes = appendNew(notes, note)
				break
			}
		}
	}
	return notes
}

// memberList folds the members that have the same host and client ID.
type memberList struct {
	Rows []memberRow
	More int
	None string // says why there are no rows
}

type memberRow struct {
	Host, ClientID string
	Count          int
}

func memberListOf(g model.Group) *memberList {
	list := &memberList{}
	for i, m := range g.Members {
		switch {
		case list.More == 0 && i > 0 && m == g.Members[i-1]:
			list.Rows[len(list.Rows)-1].Count++
		case len(list.Rows) < maxMembers:
			list.Rows = append(list.Rows, memberRow{cmp.Or(nameText(m.Host), "unknown"), cmp.Or(nameText(m.ClientID), "none"), 1})
		default:
			list.More++
		}
	}
	list.None = "The members could not be read."
	if g.MemberCount().IsKnown() {
		list.None = "The group has no members."
	}
	return list
}
