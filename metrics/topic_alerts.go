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
		"owner", view.LabelValue(a.owner), "status", "", "reason", a.reason, "message", messageLabel(a.message, "")))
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
		notice := r.Notice(wording.RollbackCommand("", v.Address).Line().For(v.Login()))
		topicAlert{name: "Raised", topic: r.Topic, severity: alertconfig.Info, reason: reason, message: messageLabel(notice, r.Command.For(v.Login()))}.addTo(out)
	}
}

// messageLabel joins a text and its command into valid UTF-8 of at most wording.MaxMessage bytes. It never cuts the command.
func messageLabel(text, command string) string {
	if whole := strings.ToValidUTF8(strings.TrimSpace(text+" "+command), "?"); len(whole) <= wording.MaxMessage {
		return whole
	}
	const ending = " ... The rest is on the status page."
	text = strings.ToValidUTF8(text, "?")
	return strings.ToValidUTF8(text[:min(len(text), wording.MaxMessage-len(ending))], "") + ending
}
