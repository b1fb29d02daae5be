package statuspage

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// column names a sortable column in URLs and CSS classes.
type column string

const (
	byTime       column = "time"
	byGroup      column = "group"
	byOwner      column = "owner"
	byTopic      column = "topic"
	byPartitions column = "partitions"
	byLag        column = "behind"
	byUnread     column = "unread"
	byUsed       column = "used"
)

var columns = []struct {
	name         column
	label        string
	largestFirst bool // on the first click
}{
	{byTime, "Severity and time left", false},
	{byGroup, "Group", false},
	{byOwner, "Owner", false},
	{byTopic, "Topics", false},
	{byPartitions, "", false}, // It has no column, but bookmarks may have it.
	{byLag, "Behind by", true},
	{byUnread, "Unread offsets", true},
	{byUsed, "Retention used", true},
}

// ordering is the sort order of groups, of their topics and of their partitions.
type ordering struct {
	column     column
	descending bool
}

func parseOrdering(text string) ordering {
	name, descending := strings.CutPrefix(text, "-")
	for _, c := range columns {
		if c.name == column(name) {
			return ordering{c.name, descending}
		}
	}
	return ordering{column: byTime}
}

// String returns the value of the sort parameter, which is empty for the default.
func (o ordering) String() string {
	switch {
	case o.descending:
		return "-" + string(o.column)
	case o.column == byTime:
		return ""
	}
	return string(o.column)
}

// sorted returns a sorted copy.
func (o ordering) sorted(rows []*row) []*row {
	rows = slices.Clone(rows)
	slices.SortFunc(rows, o.compare)
	return rows
}

// compare puts the more urgent first if the column does not decide. Rows that look the same go by name.
func (o ordering) compare(a, b *row) int {
	var own int
	switch o.column {
	case byTime:
		own = o.directed(byShownUrgency(a, b))
	case byGroup:
		own = o.directed(strings.Compare(a.Group, b.Group))
	case byOwner:
		own = o.directed(slices.Compare(a.owners, b.owners))
	case byTopic:
		own = o.directed(strings.Compare(a.Topic, b.Topic))
	case byPartitions:
		own = o.directed(cmp.Compare(a.partitions, b.partitions))
		if a.Group == b.Group && a.Topic == b.Topic {
			own = o.directed(cmp.Compare(a.Partition, b.Partition))
		}
	case byLag:
		own = compareKnown(o, a.lag.Age, b.lag.Age, ageText)
	case byUnread:
		own = compareKnown(o, a.unread.Maybe, b.unread.Maybe, human.Int)
	case byUsed:
		own = compareKnown(o, a.used.Maybe, b.used.Maybe, percentText)
	}
	return cmp.Or(
		own, byShownUrgency(a, b), furtherBehindFirst(a, b),
		strings.Compare(a.Group, b.Group), strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition),
	)
}

// byUrgency orders rows by their priority, apart from the backlog.
func byUrgency(a, b *row) int {
	return cmp.Or(cmp.Compare(b.Priority(0), a.Priority(0)), verdict.Compare(a.Verdict, b.Verdict))
}

// byShownUrgency is byUrgency, but takes two deadlines for equal if the page shows the same time left. Estimates move a little with
// each poll, and such rows would change places.
func byShownUrgency(a, b *row) int {
	order := byUrgency(a, b)
	first, second := a.Deadline.Or(model.Forever), b.Deadline.Or(model.Forever)
	differOnlyByTime := a.Severity == b.Severity && a.DueSoon == b.DueSoon && a.FreshLoss == b.FreshLoss &&
		verdict.IsOfVisitor(a.Verdict) == verdict.IsOfVisitor(b.Verdict) && max(first, second) != model.Forever
	if differOnlyByTime && a.polledAt != 0 && compareShown(first.Sub(a.polledAt), second.Sub(b.polledAt), human.Duration) == 0 {
		return 0
	}
	return order
}

// compareShown takes two values for equal if they have the same text.
func compareShown[T ~int64 | ~float64](a, b T, text func(T) string) int {
	if mayLookAlike := a != b && (min(a, b) >= max(a, b)/2 || max(a, b) <= 1000); mayLookAlike && text(a) == text(b) {
		return 0
	}
	return cmp.Compare(a, b)
}

// furtherBehindFirst orders rows that are equally urgent. Those with an alert stay in the order that check gives them.
func furtherBehindFirst(a, b *row) int {
	if a.Severity != "" {
		return 0
	}
	return compareShown(b.lag.Backlog(), a.lag.Backlog(), ageText)
}

// actionFirst puts the topic rows that warn or page before the others. A finished loss and a visitor count among the others.
func actionFirst(a, b *row) int {
	needsAction := func(r *row) bool {
		return r.SeverityRank() >= alertconfig.Warning.Rank() && !r.lossIsFinished() && !verdict.IsOfVisitor(r.Verdict)
	}
	switch {
	case needsAction(a) == needsAction(b):
		return 0
	case needsAction(a):
		return -1
	}
	return 1
}

func (o ordering) directed(comparison int) int {
	if o.descending {
		return -comparison
	}
	return comparison
}

// compareKnown puts unknown values last in both directions.
func compareKnown[T ~int64 | ~float64](o ordering, a, b model.Maybe[T], text func(T) string) int {
	switch {
	case a.IsKnown() == b.IsKnown():
		return o.directed(compareShown(a.Or(0), b.Or(0), text))
	case a.IsKnown():
		return -1
	}
	return 1
}

// header is a column heading that sorts by its column, or reverses the order.
type header struct {
	Column     column
	Label, URL string
	Sorted     string // the value of aria-sort; empty if another column sorts
}

func (s scene) headers(q query) (out []header) {
	for _, c := range columns {
		if c.label == "" || c.name == byOwner && len(s.owners) == 0 {
			continue
		}
		h, next := header{Column: c.name, Label: c.label}, ordering{c.name, c.largestFirst}
		switch q.Sort {
		case ordering{c.name, false}:
			h.Sorted, next.descending = "ascending", true
		case ordering{c.name, true}:
			h.Sorted, next.descending = "descending", false
		}
		h.URL = query{filter: q.filter, Sort: next, open: q.open, harmless: q.harmless}.url()
		out = append(out, h)
	}
	return out
}
