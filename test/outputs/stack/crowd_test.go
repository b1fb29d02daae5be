package stack_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/dashboards"
)

// crowd has groups of the topic 2024.10. Its series come from no exporter.
var crowd = []struct {
	group        string
	severity     int
	left, behind time.Duration
}{
	{"paging", 3, 3 * time.Hour, 9 * time.Hour},
	{"o'brien", 2, 8 * time.Minute, 20 * time.Minute},
	{"distant", 0, 400 * time.Hour, time.Hour},
	{"replay", 0, 0, 50 * time.Hour},
	{"007", 0, 0, time.Second},
}

// crowdTopics is the number of other topics. Each is named after the records that it gets in a second.
const crowdTopics = 12

// crowdTime is long after the other scenes.
var crowdTime = time.Date(2000, 1, 5, 0, 0, 0, 0, time.UTC)

func crowdVisit(query string) visit { return visit{overviewUID, query, crowdTime} }

// recordCrowd returns the samples of three jobs. The job crowd has all metrics.
// The job cut-off has not reached Kafka for so long that it serves no verdicts.
func recordCrowd(t *testing.T) []byte {
	var always, verdicts, priorities strings.Builder
	always.WriteString(`kafka_retention_topic_finding{topic="2024.10",finding="retention_short"} 1` + "\n")
	verdicts.WriteString("kafka_retention_up 1\n" + `kafka_retention_verdicts{severity="critical"} 1` + "\n")
	for rate := 1; rate <= crowdTopics; rate++ {
		fmt.Fprintf(&always, "kafka_retention_topic_retention_seconds{topic=\"writes-%02d\"} 3600\n", rate)
		fmt.Fprintf(&always, "kafka_retention_topic_retention_bytes{topic=\"writes-%02d\"} +Inf\n", rate)
		fmt.Fprintf(&always, "kafka_retention_topic_written_records_per_second{topic=\"writes-%02d\"} %[1]d\n", rate)
	}
	for _, g := range crowd {
		add := func(to *strings.Builder, metric, labels string, value any) {
			fmt.Fprintf(to, "kafka_retention_%s{consumergroup=%q,topic=\"2024.10\"%s} %v\n", metric, g.group, labels, value)
		}
		add(&always, "group_lost_records_total", "", 0)
		add(&priorities, "group_priority", `,expected="true"`, g.severity)
		add(&verdicts, "group_lag_seconds", "", g.behind.Seconds())
		add(&verdicts, "group_member_lag_records", `,member_host="pod",client_id="app"`, 100)
		if g.severity > 0 {
			add(&verdicts, "verdict_severity", "", g.severity)
			add(&verdicts, "verdict_alert", `,alert="LossPredicted"`, crowdTime.Add(g.left).Unix())
		}
		if g.left > 0 {
			add(&verdicts, "verdict_info", `,risk="retention",cause="stalled"`, 1)
			add(&verdicts, "verdict_risk_timestamp_seconds", "", crowdTime.Add(g.left).Unix())
		} else {
			add(&verdicts, "group_catch_up_seconds", "", g.behind.Seconds())
		}
	}
	var samples bytes.Buffer
	synctest.Test(t, func(*testing.T) {
		time.Sleep(time.Until(crowdTime) - time.Minute)
		target{"crowd", "crowd", "main"}.record(&samples, always.String()+verdicts.String()+priorities.String())
		target{"cut-off", "cut-off", "main"}.record(&samples, always.String()+priorities.String()+"kafka_retention_up 0\n")
		target{"several", "several", "main"}.record(&samples, severalTopics)
	})
	return samples.Bytes()
}

// severalTopics is a group that has lost records of one topic, will lose some of a second that had a loss long ago,
// and keeps up with a third.
const severalTopics = `kafka_retention_up 1
kafka_retention_verdicts{severity="critical"} 2
kafka_retention_verdict_alert{alert="RecordsLost",consumergroup="wide",topic="(several: RecordsLost, critical)",severity="critical",message="Recover it."} +Inf
kafka_retention_verdict_severity{consumergroup="wide",topic="lost",risk="next_deletion"} 3
kafka_retention_verdict_severity{consumergroup="wide",topic="next",risk="retention"} 3
kafka_retention_group_lost_records_total{consumergroup="wide",topic="lost"} 15
kafka_retention_group_lost_records_total{consumergroup="wide",topic="next"} 7
kafka_retention_group_lost_records_total{consumergroup="wide",topic="calm"} 0
kafka_retention_group_last_lost_timestamp_seconds{consumergroup="wide",topic="next"} 1000
kafka_retention_group_priority{consumergroup="wide",topic="lost",expected="true"} 3
kafka_retention_group_priority{consumergroup="wide",topic="next",expected="true"} 3
kafka_retention_group_priority{consumergroup="wide",topic="calm",expected="true"} 0
`

func crowdCases() []panelCase {
	var busiest []string
	for rate := crowdTopics - 9; rate <= crowdTopics; rate++ {
		busiest = append(busiest, fmt.Sprintf("writes-%02d main", rate))
	}
	return []panelCase{
		{
			name: "a chart has the ten busiest topics", visit: crowdVisit("var-job=crowd"),
			wants: []want{{"Groups", "007 2024.10: Time left", infinite("no deadline")}, {"Findings", "2024.10: Finding", labeled("retention_short")}},
			only:  map[string][]string{"Records written per second": busiest},
		},
		{name: "a distant deadline", visit: crowdVisit("var-job=crowd&var-group=distant"), wants: []want{
			{"Critical", "", exactly(0).in(green)},
			{nextLoss, "", near(duration, 400*3600, 3600)},
		}},
		{name: "an exporter without verdicts", visit: crowdVisit("var-job=cut-off"), wants: append(allUnknown(),
			want{"Groups", "007 2024.10: Severity", unknown},
			want{"Groups", "007 2024.10: Time left", unknown},
		)},
		{name: "a name with an apostrophe", visit: visit{groupUID, "var-job=crowd&var-group=o'brien", crowdTime}, wants: []want{
			{"Unread offsets by member", "app on pod", exactly(100)},
		}},
		{name: "an alert about several topics", visit: visit{groupUID, "var-job=several&var-group=wide", crowdTime}, wants: []want{
			{"Topics", "lost: Severity", mapped(3.5, "records lost").in(red)},
			{"Topics", "next: Severity", mapped(3, "critical").in(red)},
			{"What to do", "(several: RecordsLost, critical): Message", labeled("Recover it.")},
			{"What to do", "calm: Message", labeled("The group has no alert on this topic.")},
		}},
		{name: "one of several topics", visit: visit{groupUID, "var-job=several&var-group=wide&var-topic=next", crowdTime}, wants: []want{
			{"What to do", "(several: RecordsLost, critical): Message", labeled("Recover it.")},
		}},
		{name: "a group catches up", visit: visit{groupUID, "var-job=crowd&var-group=replay", crowdTime}, wants: []want{
			{"Time left", "to catch up: 2024.10", lasts(50 * time.Hour)},
		}},
	}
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
