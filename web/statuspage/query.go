package statuspage

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/human"
)

// Limits that keep the size of the list independent of the cluster and of the URL.
const (
	pageRows       = 100
	abandonedRows  = 20
	maxOpenRows    = 10  // opening another closes the one that was opened first
	openTopics     = 20  // shown below an opened group
	openPartitions = 12  // shown below an opened topic
	rowOwners      = 2   // named in the row of a group
	menuOwners     = 200 // offered by the filter; a template can give each topic its own
	maxSearchRunes = 300 // every row repeats the search in a link
)

// query is the whole state of the list. It is kept in the URL, so it can be bookmarked, survives a
// refresh and works without JavaScript.
type query struct {
	filter
	Sort                ordering
	open                []rowID // oldest first
	page, abandonedPage int
	harmless            bool // show the harmless findings too
}

// parseQuery ignores an invalid sort order, row ID or page number.
func parseQuery(v url.Values) query {
	search := human.Escape(strings.Join(strings.Fields(v.Get("q")), " "))
	q := query{
		filter: filter{
			Search: fmt.Sprintf("%.*s", maxSearchRunes, search),
			Group:  v.Get("group"), Topic: v.Get("topic"), Cause: v.Get("cause"), Severity: v.Get("severity"),
			Owner: v.Get("owner"), State: v.Get("state"), Risk: v.Get("risk"),
		},
		Sort: parseOrdering(v.Get("sort")), harmless: v.Get("findings") == "all",
	}
	q.page, _ = strconv.Atoi(v.Get("page"))
	q.abandonedPage, _ = strconv.Atoi(v.Get("abandoned_page"))
	for _, text := range v["open"] {
		if id, ok := parseRowID(text); ok && !q.isOpen(id) {
			q = q.toggled(id)
		}
	}
	return q
}

// url returns a relative URL, because a proxy may add a path prefix.
func (q query) url() string {
	v := url.Values{}
	for name, value := range map[string]string{
		"q": q.Search, "group": q.Group, "topic": q.Topic, "cause": q.Cause, "severity": q.Severity,
		"owner": q.Owner, "state": q.State, "risk": q.Risk, "sort": q.Sort.String(), "findings": q.Findings(),
	} {
		if value != "" {
			v.Set(name, value)
		}
	}
	for name, page := range map[string]int{"page": q.page, "abandoned_page": q.abandonedPage} {
		if page > 1 {
			v.Set(name, strconv.Itoa(page))
		}
	}
	for _, id := range q.open {
		v.Add("open", id.String())
	}
	if len(v) == 0 {
		return "./"
	}
	return "./?" + v.Encode()
}

// Findings returns the value of the findings parameter.
func (q query) Findings() string {
	if q.harmless {
		return "all"
	}
	return ""
}

func listURL(f filter) string { return query{filter: f}.url() }

// filteredURL returns the first page of the list with a changed filter.
func (q query) filteredURL(change func(*filter)) string {
	change(&q.filter)
	return query{filter: q.filter, Sort: q.Sort, harmless: q.harmless}.url()
}

// SingleRow reports whether q names a group and a topic. The list then pages through their partitions.
func (q query) SingleRow() bool { return q.Group != "" && q.Topic != "" }

func (q query) isOpen(id rowID) bool { return slices.Contains(q.open, id) }

// toggled returns q with a row opened or closed.
func (q query) toggled(id rowID) query {
	if i := slices.Index(q.open, id); i >= 0 {
		q.open = slices.Concat(q.open[:i], q.open[i+1:])
	} else {
		q.open = slices.Concat(q.open[max(0, len(q.open)+1-maxOpenRows):], []rowID{id})
	}
	return q
}

// groupToggle returns the link that opens a group, or closes it with its topics. An open topic opens its group, and a
// group that q names is always open.
func (q query) groupToggle(g *row) toggle {
	if q.Group != "" {
		return toggle{Open: true}
	}
	id, closed := groupID(g.Group), q
	if len(q.open) > 0 {
		closed.open = slices.DeleteFunc(slices.Clone(q.open), func(other rowID) bool { return other == id })
		for _, t := range g.topics {
			own := topicID(t.Group, t.Topic)
			closed.open = slices.DeleteFunc(closed.open, func(other rowID) bool { return other == own })
		}
	}
	if len(closed.open) < len(q.open) {
		return toggle{ID: id, URL: closed.url(), Open: true}
	}
	return toggle{ID: id, URL: q.toggled(id).url()}
}

type chip struct{ Name, Label, Value, RemoveURL string }

// Chips returns the active conditions that have no form field.
func (q query) Chips() (out []chip) {
	add := func(name, label, value string, remove func(*filter)) {
		if value != "" {
			out = append(out, chip{name, label, nameText(value), q.filteredURL(remove)})
		}
	}
	add("group", "Group", q.Group, func(f *filter) { f.Group = "" })
	add("topic", "Topic", q.Topic, func(f *filter) { f.Topic = "" })
	add("severity", "Severity", q.Severity, func(f *filter) { f.Severity = "" })
	add("state", "State", q.State, func(f *filter) { f.State = "" })
	add("risk", "Risk", q.Risk, func(f *filter) { f.Risk = "" })
	return out
}
