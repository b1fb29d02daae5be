package statuspage

import (
	"slices"
	"strings"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor"
)

// table is the data of table.html.
type table struct {
	ID      string // of the enclosing section
	Count   string
	Headers []header
	Rows    []rowText
	Pages   pageLinks
}

// rowText is a row formatted for table.html.
type rowText struct {
	ID           rowID
	Risk         string // CSS class
	TimeLeft     string
	Worst        pairText
	Count        string // of the partitions
	Urgencies    string // partitions by urgency, if they differ
	Unread, Used string
	ToggleURL    string     // empty if the row is always open
	Partitions   []pairText // empty while the row is closed
	AllURL       string     // set if Partitions omits some
}

// mainTable lists rows or, if q names a single row, its partitions.
func mainTable(v *view.View, q query, rows []row) table {
	pageURL := func(n int) string {
		other := q
		other.page = n
		return other.url()
	}
	if !q.SingleRow() || len(rows) == 0 {
		return rowTable(v, q, rows, "list", pageRows, q.page, pageURL)
	}
	shown, pages := paginate(sortedPairs(rows[0], q.Sort), "partition", pageRows, q.page, pageURL)
	text := rowTextOf(v, rows[0])
	text.Partitions = pairTexts(v, shown)
	return table{ID: "list", Count: pages.Range, Headers: headersOf(q), Rows: []rowText{text}, Pages: pages}
}

func abandonedTable(v *view.View, q query, rows []row) table {
	return rowTable(v, q, rows, "abandoned", abandonedRows, q.abandonedPage, func(n int) string {
		other := q
		other.abandonedPage = n
		return other.url()
	})
}

// rowTable sorts rows in place and formats one page of them.
func rowTable(v *view.View, q query, rows []row, id string, size, page int, pageURL func(int) string) table {
	slices.SortFunc(rows, q.Sort.compareRows)
	shown, pages := paginate(rows, "row", size, page, pageURL)
	t := table{ID: id, Count: pages.Range + ": " + totalsText(rows), Headers: headersOf(q), Pages: pages}
	for _, r := range shown {
		text := rowTextOf(v, r)
		text.ToggleURL = q.toggled(text.ID).url()
		if q.isOpen(text.ID) {
			text.Partitions = pairTexts(v, sortedPairs(r, q.Sort)[:min(len(r.pairs), openPartitions)])
			if len(r.pairs) > openPartitions {
				text.AllURL = q.filteredURL(func(f *filter) { f.Search, f.Group, f.Topic = "", r.group, r.topic })
			}
		}
		t.Rows = append(t.Rows, text)
	}
	return t
}

func sortedPairs(r row, o ordering) []listEntry {
	return slices.SortedFunc(slices.Values(r.pairs), o.comparePairs)
}

func pairTexts(v *view.View, pairs []listEntry) (out []pairText) {
	for _, p := range pairs {
		out = append(out, pairTextOf(v.Pair(p.index), v))
	}
	return out
}

func rowTextOf(v *view.View, r row) rowText {
	worst := v.Pair(r.pairs[r.Worst].index)
	t := rowText{
		ID: r.id(), Risk: riskName(r.Urgency), Worst: pairTextOf(worst, v),
		Count: human.Count(r.partitions, "partition"), Urgencies: urgenciesText(r),
		Unread: orUnknown(r.Unread, human.Int), Used: orUnknown(r.Used, percentText),
	}
	t.TimeLeft = t.Worst.TimeLeft
	// One partition's count would read as the row's, and one that has recovered may have no loss in sight.
	if view.IsLost(worst) || r.Urgency == predictor.UrgencyLost {
		t.TimeLeft = "lost"
	}
	if len(r.pairs) < r.partitions {
		t.Count = human.Int(len(r.pairs)) + " of " + t.Count
	}
	if r.Unread.IsKnown() && r.UnreadPartial {
		t.Unread = "≥ " + t.Unread
	}
	if r.Used.IsKnown() && r.UsedPartial {
		t.Used = "≥ " + t.Used
	}
	return t
}

// urgenciesText returns, for example, "2 critical, 8 safe". It is empty if all pairs agree.
func urgenciesText(r row) string {
	var parts []string
	counts := countUrgencies(r)
	for _, u := range predictor.Urgencies() {
		if n := counts[u]; n > 0 && n < len(r.pairs) {
			parts = append(parts, human.Int(n)+"\u00a0"+u.String())
		}
	}
	return strings.Join(parts, ", ")
}

func totalsText(rows []row) string {
	topics, pairs := map[string]bool{}, 0
	for _, r := range rows {
		topics[r.topic] = true
		pairs += len(r.pairs)
	}
	return human.Count(countGroups(rows), "group") + ", " + human.Count(len(topics), "topic") + ", " + human.Count(pairs, "pair")
}

func countGroups(rows []row) int {
	groups := map[string]bool{}
	for _, r := range rows {
		groups[r.group] = true
	}
	return len(groups)
}
