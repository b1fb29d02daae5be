package statuspage

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/selector"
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
	maxChips       = 20  // for one parameter; each repeats the other values in its link
	maxSearchRunes = 300 // every row repeats the search in a link
)

// query is the whole state of the list. It is kept in the URL, so it can be bookmarked, survives a
// refresh and works without JavaScript.
type query struct {
	filter
	Sort                ordering
	open                []rowID // oldest first
	page, abandonedPage int
	rememberedPage      int
	harmless            bool // show the harmless findings too
}

// parseQuery ignores an invalid sort order, row ID or page number.
func parseQuery(v url.Values) query {
	q := query{Sort: parseOrdering(v.Get("sort")), harmless: v.Get("findings") == "all"}
	for _, p := range q.parameters() {
		*p.values = model.Select(v[p.name]...)
	}
	q.Selector = selector.Parse(v)
	for i, search := range q.Searches {
		q.Searches[i] = fmt.Sprintf("%.*s", maxSearchRunes, human.Escape(search))
	}
	q.Searches = model.Select(q.Searches...)
	q.page, _ = strconv.Atoi(v.Get("page"))
	q.abandonedPage, _ = strconv.Atoi(v.Get("abandoned_page"))
	q.rememberedPage, _ = strconv.Atoi(v.Get("remembered_page"))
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
	for _, p := range q.parameters() {
		if len(*p.values) > 0 {
			v[p.name] = *p.values
		}
	}
	for name, value := range map[string]string{"sort": q.Sort.String(), "findings": q.Findings()} {
		if value != "" {
			v.Set(name, value)
		}
	}
	for name, page := range map[string]int{"page": q.page, "abandoned_page": q.abandonedPage, "remembered_page": q.rememberedPage} {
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

// URL is url for the templates.
func (q query) URL() string { return q.url() }

// SingleRow reports whether q names one group and one topic. The list then pages through their partitions.
func (q query) SingleRow() bool { return q.Group() != "" && q.Topic() != "" }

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

// groupToggle returns the link that opens a group, or closes it with its topics. An open topic opens its group, and the
// only group that q names is always open.
func (q query) groupToggle(g *row) toggle {
	if q.Group() != "" {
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

// valuesWithoutField returns the values that no field of the form holds.
func (p parameter) valuesWithoutField() model.Selection {
	if p.hasField && len(*p.values) > 0 {
		return (*p.values)[1:]
	}
	return *p.values
}

type hiddenInput struct{ Name, Value string }

// HiddenInputs returns the conditions that the form must send beside its fields.
func (q query) HiddenInputs() (out []hiddenInput) {
	for _, p := range q.parameters() {
		for _, value := range p.valuesWithoutField() {
			out = append(out, hiddenInput{p.name, nameText(value)})
		}
	}
	return out
}

// Inputs returns the conditions that the form of another page must send, apart from those for which it has a field.
func (q query) Inputs(fields ...string) (out []hiddenInput) {
	for _, p := range q.parameters() {
		p.hasField = slices.Contains(fields, p.name)
		for _, value := range p.valuesWithoutField() {
			out = append(out, hiddenInput{p.name, value})
		}
	}
	return out
}

type chip struct{ Label, Value, RemoveURL string }

// Chips shows the conditions that no field of the form holds. One chip stands for all values beyond maxChips.
func (q query) Chips() (out []chip) {
	for i, p := range q.parameters() {
		urlWith := func(values model.Selection) string {
			return q.filteredURL(func(f *filter) { *f.parameters()[i].values = values })
		}
		all, shown := *p.values, p.valuesWithoutField()
		more := max(0, len(shown)-maxChips)
		for _, value := range shown[:len(shown)-more] {
			out = append(out, chip{p.label, nameText(value), urlWith(without(all, value))})
		}
		if more > 0 {
			out = append(out, chip{p.label, "and " + human.Int(more) + " more", urlWith(all[:len(all)-more])})
		}
	}
	return out
}
