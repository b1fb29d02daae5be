package stack_test

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/dashboards"
	"kafka-retention-exporter/test/stack"
)

// crowd has groups of the topic 2024.10 in the order in which they need a person. Its series come from no exporter.
var crowd = []struct {
	group        string
	severity     int
	left, behind time.Duration
}{
	{"paging", 3, 3 * time.Hour, 9 * time.Hour},
	{"o'brien", 2, 8 * time.Minute, 20 * time.Minute},
	{"just-stopped", 0, 16 * time.Minute, 5 * time.Minute},
	{"backlog", 2, 20 * time.Hour, 100 * time.Hour},
	{"distant", 0, 400 * time.Hour, time.Hour},
	{"replay", 0, 0, 50 * time.Hour},
	{"nightly", 0, 0, 9 * time.Hour},
	{"hourly", 0, 0, 40 * time.Minute},
	{"batching", 0, 0, 2 * time.Minute},
	{"tenth", 0, 0, time.Minute},
	{"eleventh", 0, 0, 10 * time.Second},
	{"007", 0, 0, time.Second},
}

// crowdTopics is the number of other topics. Each is named after the records that it gets in a second.
const crowdTopics = 12

// crowdTime is long after the other scenes.
var crowdTime = time.Date(2000, 1, 5, 0, 0, 0, 0, time.UTC)

func crowdVisit(query string) visit { return visit{overviewUID, query, crowdTime} }

// recordCrowd returns the samples of the job crowd, and of the job old, which has only the metrics of release 0.8.0.
func recordCrowd(t *testing.T) []byte {
	var older, newer strings.Builder
	older.WriteString("kafka_retention_up 1\n" + `kafka_retention_verdicts{severity="critical"} 1` + "\n")
	older.WriteString(`kafka_retention_verdict_threshold_seconds{severity="critical"} 14400` + "\n")
	older.WriteString(`kafka_retention_topic_finding{topic="2024.10",finding="retention_short"} 1` + "\n")
	fmt.Fprintln(&older, "kafka_retention_last_poll_timestamp_seconds", crowdTime.Add(-time.Minute).Unix())
	for rate := 1; rate <= crowdTopics; rate++ {
		fmt.Fprintf(&newer, "kafka_retention_topic_retention_seconds{topic=\"writes-%02d\"} 3600\n", rate)
		fmt.Fprintf(&newer, "kafka_retention_topic_retention_bytes{topic=\"writes-%02d\"} +Inf\n", rate)
		fmt.Fprintf(&newer, "kafka_retention_topic_written_records_per_second{topic=\"writes-%02d\"} %[1]d\n", rate)
	}
	for _, g := range crowd {
		add := func(to *strings.Builder, metric, labels string, value any) {
			fmt.Fprintf(to, "kafka_retention_%s{consumergroup=%q,topic=\"2024.10\"%s} %v\n", metric, g.group, labels, value)
		}
		add(&older, "group_lost_records_total", "", 0)
		add(&older, "group_lag_records", "", 100)
		add(&older, "group_retention_used_ratio", "", 0.5)
		add(&newer, "group_lag_seconds", "", g.behind.Seconds())
		add(&newer, "group_member_lag_records", `,member_host="pod",client_id="app"`, 100)
		if g.severity > 0 {
			add(&older, "verdict_severity", "", g.severity)
			add(&older, "verdict_deadline_timestamp_seconds", "", crowdTime.Add(g.left).Unix())
		}
		if g.left > 0 {
			add(&newer, "verdict_info", `,risk="retention",cause="stalled"`, 1)
			add(&newer, "verdict_risk_timestamp_seconds", "", crowdTime.Add(g.left).Unix())
		} else {
			add(&newer, "group_catch_up_seconds", "", g.behind.Seconds())
		}
	}
	var samples bytes.Buffer
	synctest.Test(t, func(*testing.T) {
		time.Sleep(time.Until(crowdTime) - time.Minute)
		target{"crowd", "crowd", "main"}.record(&samples, older.String()+newer.String())
		target{"old", "old", "main"}.record(&samples, older.String())
	})
	return samples.Bytes()
}

func crowdCases() []panelCase {
	var charted, busiest []string
	for i, g := range crowd[:10] {
		charted = append(charted, g.group+" / 2024.10 main")
		busiest = append(busiest, fmt.Sprintf("writes-%02d main", crowdTopics-i))
	}
	slices.Sort(charted)
	slices.Sort(busiest)
	return []panelCase{
		{
			name: "charts have the first ten rows and the ten busiest topics", visit: crowdVisit("var-job=crowd"),
			wants: []want{{"Groups", "007 2024.10: Time left", infinite("no deadline")}, {"Findings", "2024.10: Finding", labeled("retention_short")}},
			only:  map[string][]string{"Behind by": charted, "Unread offsets": charted, "Retention used": charted, "Records written per second": busiest},
		},
		{name: "an older exporter", visit: crowdVisit("var-job=old"), wants: []want{
			{"Groups", "paging 2024.10: Severity", mapped(3, "critical").in(red)},
			{"Groups", "paging 2024.10: Time left", unknown},
			{"Groups", "distant 2024.10: Time left", unknown},
		}},
		{name: "a name with an apostrophe", visit: visit{groupUID, "var-job=crowd&var-group=o'brien", crowdTime}, wants: []want{
			{"Unread offsets by member", "app on pod", exactly(100)},
		}},
		{name: "a group catches up", visit: visit{groupUID, "var-job=crowd&var-group=replay", crowdTime}, wants: []want{
			{"Time left", "to catch up: 2024.10", lasts(50 * time.Hour)},
		}},
	}
}

func checkCrowdOrder(t *testing.T, got []string) {
	t.Helper()
	var want []string
	for _, g := range crowd {
		want = append(want, g.group)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the rows are %q, want %q", got, want)
	}
}

// checkSortKey sorts the crowd by the query that the table of groups is sorted by.
func (s *scenes) checkSortKey(t *testing.T) {
	panels := s.dashboards[overviewUID].Panels
	table := panels[slices.IndexFunc(panels, func(p dashboards.Panel) bool { return p.Title == "Groups" })]
	key := slices.IndexFunc(table.Targets, func(q dashboards.Query) bool {
		return bytes.Contains(table.Transformations[1].Options, []byte("Value #"+q.RefID))
	})
	rows, err := crowdVisit("var-job=crowd").view(t).Ask(t.Context(), s.prometheus, table, table.Targets[key])
	noError(t, err)
	slices.SortFunc(rows, func(a, b stack.Series) int { return cmp.Compare(b.Points[0].Value, a.Points[0].Value) })
	var groups []string
	for _, row := range rows {
		groups = append(groups, row.Labels["consumergroup"])
	}
	checkCrowdOrder(t, groups)
}

// checkNoQueryOfATableIsEmpty covers every case. The incident has overrides, and the other scenes have none.
func (s *scenes) checkNoQueryOfATableIsEmpty(t *testing.T) {
	for _, c := range s.cases() {
		for _, panel := range s.dashboards[c.visit.uid].Panels {
			if panel.Type != "table" {
				continue
			}
			empty := slices.DeleteFunc(slices.Clone(panel.Targets), func(q dashboards.Query) bool {
				rows, err := c.visit.view(t).Ask(t.Context(), s.prometheus, panel, q)
				noError(t, err)
				return len(rows) > 0
			})
			if len(empty) > 0 && len(empty) < len(panel.Targets) {
				t.Errorf("%s: the table %s has rows, but its query %s is empty", c.name, panel.Title, empty[0].RefID)
			}
		}
	}
}
