package statuspage

import (
	"cmp"
	"strings"

	"kafka-retention-exporter/internal/fold"
	"kafka-retention-exporter/model"
)

// column names a sortable column in URLs and CSS classes.
type column string

const (
	byTime       column = "time"
	byGroup      column = "group"
	byTopic      column = "topic"
	byPartitions column = "partitions"
	byUnread     column = "unread"
	byUsed       column = "used"
)

var columns = []struct {
	name         column
	label        string
	largestFirst bool // on the first click
}{
	{byTime, "Time left", false},
	{byGroup, "Group", false},
	{byTopic, "Topic", false},
	{byPartitions, "Partitions", false},
	{byUnread, "Unread offsets", true},
	{byUsed, "Retention used", true},
}

// ordering is the sort order of rows, and of the partitions in a row.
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

func (o ordering) compareRows(a, b row) int {
	var own int
	switch o.column {
	case byGroup:
		own = strings.Compare(a.group, b.group)
	case byTopic:
		own = strings.Compare(a.topic, b.topic)
	case byPartitions:
		own = cmp.Compare(len(a.pairs), len(b.pairs))
	}
	return cmp.Or(o.directed(own), o.compareMeasures(a.Measures, b.Measures), strings.Compare(a.group, b.group), strings.Compare(a.topic, b.topic))
}

func (o ordering) comparePairs(a, b listEntry) int {
	number := cmp.Compare(a.partition, b.partition)
	if o.column == byPartitions {
		return o.directed(number)
	}
	return cmp.Or(o.compareMeasures(a.Measures, b.Measures), number)
}

// compareMeasures puts the more urgent first if the column does not decide.
func (o ordering) compareMeasures(a, b fold.Measures) int {
	urgency := fold.Compare(a, b)
	switch o.column {
	case byTime:
		return o.directed(urgency)
	case byUnread:
		return cmp.Or(compareKnown(o, a.Unread, b.Unread), urgency)
	case byUsed:
		return cmp.Or(compareKnown(o, a.Used, b.Used), urgency)
	}
	return urgency
}

func (o ordering) directed(comparison int) int {
	if o.descending {
		return -comparison
	}
	return comparison
}

// compareKnown puts unknown values last in both directions.
func compareKnown[T ~int64 | ~float64](o ordering, a, b model.Maybe[T]) int {
	switch {
	case a.IsKnown() == b.IsKnown():
		return o.directed(cmp.Compare(a.Or(0), b.Or(0)))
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

func headersOf(q query) (out []header) {
	for _, c := range columns {
		h, next := header{Column: c.name, Label: c.label}, ordering{c.name, c.largestFirst}
		switch q.Sort {
		case ordering{c.name, false}:
			h.Sorted, next.descending = "ascending", true
		case ordering{c.name, true}:
			h.Sorted, next.descending = "descending", false
		}
		h.URL = query{filter: q.filter, Sort: next, open: q.open}.url()
		out = append(out, h)
	}
	return out
}
