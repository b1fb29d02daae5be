package metrics

import (
	"math"
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// topicAlert is a series of verdictAlert that belongs to no verdict.
type topicAlert struct {
	name, topic, group     string
	severity               alertconfig.Severity
	owner, reason, message string
}

func (a topicAlert) addTo(out sampleSet) {
	out.add(verdictAlert, math.Inf(1), out.labels(
		"alert", a.name, "consumergroup", view.LabelValue(a.group), "topic", view.LabelValue(a.topic), "severity", string(a.severity),
		"owner", view.LabelValue(a.owner), "status", "", "reason", a.reason, "message", messageLabel(a.message)))
}

func addRaises(out sampleSet, v *view.View) {
	seen := map[string]bool{}
	for _, r := range v.Raises {
		if seen[r.Topic] {
			continue
		}
		seen[r.Topic] = true
		reason := "unsafe"
		if r.Safe {
			reason = "safe"
		}
		topicAlert{name: "Raised", topic: r.Topic, severity: alertconfig.Info, reason: reason, message: r.Notice(v.Address, v.Login())}.addTo(out)
	}
}

// messageLabel returns a text as valid UTF-8 of at most wording.MaxMessage bytes.
func messageLabel(text string) string {
	text = strings.ToValidUTF8(strings.TrimSpace(text), "?")
	if len(text) <= wording.MaxMessage {
		return text
	}
	const ending = " ... The rest is on the status page."
	return strings.ToValidUTF8(text[:wording.MaxMessage-len(ending)], "") + ending
}
