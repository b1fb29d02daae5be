package stack_test

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"testing"

	"kafka-retention-exporter/dashboards"
)

// checkOrder compares each group's first row in the table with the status page of the recovery. groupsIn returns the
// group of each row of the table.
func (s *scenes) checkOrder(t *testing.T, groupsIn func(*testing.T, visit) []string) {
	for at, want := range s.recovery.listed {
		checkRecoveryOrder(t, want)
		for _, job := range recoveryJobs {
			v := visit{overviewUID, "var-job=" + job, at}
			priorities := s.priorities(t, v)
			var got []string
			for _, group := range groupsIn(t, v) {
				if !slices.Contains(got, group) {
					got = append(got, group)
				}
			}
			// Groups with equal values may come in any order.
			isEqual := func(a, b string) bool { return priorities[a] == priorities[b] }
			if len(priorities) != len(want) || !slices.EqualFunc(got, want, isEqual) {
				t.Errorf("job %s at %v: the table has %q, and the status page %q; the values are %v", job, at, got, want, priorities)
			}
		}
	}
}

// checkRecoveryOrder shows that the scene has the groups whose place matters.
func checkRecoveryOrder(t *testing.T, listed []string) {
	isVisitorAfterWarning := slices.Index(listed, visitor) == slices.Index(listed, "log-sampler")+1
	if !isVisitorAfterWarning || !slices.Equal(listed[len(listed)-2:], []string{"old-exporter", "debug"}) {
		t.Errorf("the status page has %q", listed)
	}
}

// priorities returns the highest value of each group in the query that the table of groups is sorted by.
func (s *scenes) priorities(t *testing.T, v visit) map[string]float64 {
	panels := s.dashboards[overviewUID].Panels
	table := panels[slices.IndexFunc(panels, func(p dashboards.Panel) bool { return p.Title == "Groups" })]
	key := slices.IndexFunc(table.Targets, func(q dashboards.Query) bool {
		return bytes.Contains(table.Transformations[1].Options, []byte("Value #"+q.RefID))
	})
	rows, err := v.view(t).Ask(t.Context(), s.prometheus, table, table.Targets[key])
	noError(t, err)
	highest := map[string]float64{}
	for _, row := range rows {
		group, value := row.Labels["consumergroup"], row.Points[0].Value
		if other, seen := highest[group]; !seen || value > other {
			highest[group] = value
		}
	}
	return highest
}

// groupsBySortKey sorts the groups as the table would.
func (s *scenes) groupsBySortKey(t *testing.T, v visit) []string {
	priorities := s.priorities(t, v)
	return slices.SortedFunc(maps.Keys(priorities), func(a, b string) int { return cmp.Compare(priorities[b], priorities[a]) })
}
