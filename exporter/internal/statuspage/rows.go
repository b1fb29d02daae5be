package statuspage

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/exporter/internal/display"
	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/fold"
	"kafka-retention-exporter/predictor"
)

// listEntry holds what filtering and sorting need of a pair. Only the pairs shown are formatted.
type listEntry struct {
	fold.Measures
	index              int    // in the report
	state              string // empty if unknown
	partition          int32
	status             predictor.Status
	deleted, ifStopped bool
}

func newListEntry(v *view.View, index int) listEntry {
	f := v.Pair(index)
	a := f.Assess(v.Report.At)
	p := listEntry{
		Measures: fold.Measures{Urgency: a.Urgency, Deadline: a.Deadline.Or(fold.UnknownDeadline), Unread: advice.Unread(f), Used: f.Used},
		index:    index, partition: f.Key.Partition, status: f.Status, deleted: a.Deleted, ifStopped: a.IfStopped,
	}
	if state, ok := f.State.Get(); ok {
		p.state = state.String()
	}
	return p
}

// row holds the pairs of one group on one topic.
type row struct {
	fold.Row     // of pairs; set by filter.apply
	group, topic string
	searchText   string      // both names as displayed, in lower case
	pairs        []listEntry // most urgent first; shared between requests
	partitions   int         // len(pairs) before filtering
	abandoned    bool
}

func rowsOf(v *view.View) (rows []row) {
	if v.Report == nil {
		return nil
	}
	index := map[[2]string]int{}
	for i := range v.Report.Pairs {
		key := v.Report.Pairs[i].Key
		names := [2]string{key.Group, key.Topic}
		if _, ok := index[names]; !ok {
			index[names] = len(rows)
			rows = append(rows, row{group: key.Group, topic: key.Topic, searchText: strings.ToLower(nameText(key.Group) + " " + nameText(key.Topic))})
		}
		r := &rows[index[names]]
		r.pairs = append(r.pairs, newListEntry(v, i))
	}
	for i := range rows {
		r := &rows[i]
		slices.SortFunc(r.pairs, ordering{column: byTime}.comparePairs)
		r.partitions, r.abandoned = len(r.pairs), isAbandoned(r.pairs)
	}
	return rows
}

// isAbandoned tolerates partitions without a commit, but never sets aside a pair that can page.
func isAbandoned(pairs []listEntry) (abandoned bool) {
	for _, p := range pairs {
		if p.status.Expected() || p.Urgency == predictor.UrgencyLost {
			return false
		}
		abandoned = abandoned || p.status == predictor.StatusAbandoned
	}
	return abandoned
}

func splitAbandoned(rows []row) (inUse, abandoned []row) {
	for _, r := range rows {
		if r.abandoned {
			abandoned = append(abandoned, r)
		} else {
			inUse = append(inUse, r)
		}
	}
	return inUse, abandoned
}

func countUrgencies(rows ...row) map[predictor.Urgency]int {
	counts := map[predictor.Urgency]int{}
	for _, r := range rows {
		for _, p := range r.pairs {
			counts[p.Urgency]++
		}
	}
	return counts
}

// nextLoss returns the pair with the earliest forecast loss or, failing that, the earliest loss if
// its group stops. It skips pairs whose records are already deleted.
func nextLoss(rows []row) (next listEntry, found bool) {
	for _, r := range rows {
		for _, p := range r.pairs {
			if !p.deleted && p.Deadline < fold.UnknownDeadline && (!found || p.losesBefore(next)) {
				next, found = p, true
			}
		}
	}
	return next, found
}

func (p listEntry) losesBefore(other listEntry) bool {
	if p.ifStopped != other.ifStopped {
		return other.ifStopped
	}
	return p.Deadline < other.Deadline
}

// resolveGroup returns the group ID that name stands for. Links carry the ID itself, dashboards its
// label value, and the filter form its displayed name.
func resolveGroup(rows []row, name string) string {
	if name == "" || slices.ContainsFunc(rows, func(r row) bool { return r.group == name }) {
		return name
	}
	for _, r := range rows {
		if display.LabelValue(r.group) == name || nameText(r.group) == name {
			return r.group
		}
	}
	return name
}

// rowID identifies a row in URLs and element IDs. It is a hash, because names can be very long.
type rowID uint64

func (r row) id() rowID {
	h := fnv.New64a()
	fmt.Fprint(h, r.topic, "/", r.group) // a topic name has no slash
	return rowID(h.Sum64())
}

func (id rowID) String() string { return strconv.FormatUint(uint64(id), 36) }

func parseRowID(text string) (rowID, bool) {
	id, err := strconv.ParseUint(text, 36, 64)
	return rowID(id), err == nil
}
