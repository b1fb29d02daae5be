package alerts_test

import (
	"fmt"
	"net/url"
	"testing"

	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

func TestTheDescriptionNamesOnlyARealTopic(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	var tests []map[string]any
	for topic, subject := range map[string]string{"several": "Group billing on topic several", "(several: RecordsLost, critical)": "Group billing"} {
		series := fmt.Sprintf(`kafka_retention_verdict_alert{alert="RecordsLost", severity="critical", consumergroup="billing", topic=%q, message="Why."}`, topic)
		tests = append(tests, map[string]any{
			"interval": "1m", "input_series": []map[string]string{{"series": series, "values": "Inf"}},
			"alert_rule_test": []map[string]any{{
				"eval_time": "0m", "alertname": "KafkaRetentionRecordsLost",
				"exp_alerts": []map[string]any{{
					"exp_labels":      map[string]string{"alert": "RecordsLost", "severity": "critical", "consumergroup": "billing", "topic": topic},
					"exp_annotations": map[string]string{"description": subject + ".\nWhy.\nhttp://localhost:10059/group?name=billing"},
				}},
			}},
		})
	}
	for form, o := range forms() {
		t.Run(form, func(t *testing.T) {
			rules := withoutAnnotations(t, o, "summary", "title", "text", "link", "status_page", "runbook_url")
			runRuleTest(t, rules, marshal(t, map[string]any{"tests": tests}))
		})
	}
}

func TestTheRulesMakeATitleAndATextOfTheMessage(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	const (
		stopped  = "It has stopped, and will lose records of this topic. "
		willLose = "billing has stopped, and will lose records of orders "
		kept     = "The exporter is down or cannot reach Kafka, so this is its last report. "
		several  = "(several: RecordsLost, critical, a.b)"
		steps    = "It has left this topic. Do this:\n1. One.\n2. Two."
	)
	atMost := wording.Of(&verdict.Decision{AtMost: true}).Why
	// The rules are evaluated at 00:00 UTC, so the value of a series is also its time left.
	cases := []struct{ group, topic, message, value, title, clock, text string }{
		{"billing", "orders", stopped + steps, "1650", willLose + "in 27m", "1970-01-01 00:27", steps},
		{"billing", "orders", stopped + "Why.", "14369", willLose + "in 3h 59m", "1970-01-01 03:59", "Why."},
		{"billing", "orders", stopped + "Why.", "7205", willLose + "in 2h", "1970-01-01 02:00", "Why."},
		{"billing", "orders", stopped + "Why.", "258352", willLose + "in 2d 23h", "1970-01-03 23:45", "Why."},
		{"billing", "orders", stopped + "Why.", "86820", willLose + "in 1d", "1970-01-02 00:07", "Why."},
		{"billing", "orders", stopped + "Why.", "60", willLose + "in 1m", "1970-01-01 00:01", "Why."},
		{"billing", "orders", stopped + "Why.", "5.663", willLose + "at any time", "1970-01-01 00:00", "Why."},
		{"billing", "orders", stopped + "Why.", "-30", willLose + "at any time", "", "Why."},
		{"billing", "orders", stopped + atMost, "7205", willLose + "in at most 2h", "1970-01-01 02:00", atMost},
		{"billing", "orders", kept + stopped + "Why.", "1650", willLose + "in 27m", "1970-01-01 00:27", kept + "Why."},
		{"billing", "", "It has no forecast on this topic. Why.", "Inf", "billing has no forecast on its topics", "", "Why."},
		{"$1 this topic\n", "a.b", stopped + "Why.", "Inf", "$1 this topic? has stopped, and will lose records of a.b", "", "Why."},
		{"billing", "orders", "It has stopped. " + steps, "Inf", "", "", "It has stopped. " + steps}, // This message has no headline.
		{"billing", "orders", "", "1", "billing: a page about orders is ending", "", ""},
		{"billing", several, stopped + "This concerns 1,500 topics. Why.", "1650", "billing has stopped, and will lose records of 1,500 topics, on the first in 27m", "1970-01-01 00:27", "This concerns 1,500 topics. Why."},
		{"billing", several, kept + stopped + "This concerns 1 topic.", "Inf", "billing has stopped, and will lose records of 1 topic", "", kept + "This concerns 1 topic."},
		{"billing", several, "", "1", "billing: a page about several topics is ending", "", ""},
	}
	for form, o := range forms() {
		t.Run(form, func(t *testing.T) {
			var tests []map[string]any
			for _, c := range cases {
				text := c.text
				if c.clock != "" && !o.Portable {
					text = "Deadline: " + c.clock + " UTC. " + text
				}
				labels := map[string]string{"alert": "RecordsLost", "severity": "critical", "consumergroup": c.group}
				series := fmt.Sprintf(`kafka_retention_verdict_alert{alert="RecordsLost", severity="critical", consumergroup=%q`, c.group)
				if c.topic != "" {
					labels["topic"], series = c.topic, series+fmt.Sprintf(", topic=%q", c.topic)
				}
				if c.message != "" {
					series += fmt.Sprintf(", message=%q", c.message)
				}
				annotations := map[string]string{
					"title": c.title, "text": text, "status_page": "http://localhost:10059/", "link": "http://localhost:10059/group?name=" + url.QueryEscape(c.group),
				}
				tests = append(tests, map[string]any{
					"interval": "1m", "input_series": []map[string]string{{"series": series + "}", "values": c.value}},
					"alert_rule_test": []map[string]any{{
						"eval_time": "0m", "alertname": "KafkaRetentionRecordsLost",
						"exp_alerts": []map[string]any{{"exp_labels": labels, "exp_annotations": annotations}},
					}},
				})
			}
			runRuleTest(t, withoutAnnotations(t, o, "summary", "description", "runbook_url"), marshal(t, map[string]any{"tests": tests}))
		})
	}
}
