package metrics

import (
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

var (
	verdictSeverity = gauge("verdict_severity",
		"Severity of the verdict on a group and topic: 1 info, 2 warning, 3 critical. Absent if it has none. risk is what will happen, cause why, and owner comes from --alerts.overrides.",
		"consumergroup", "topic", "risk", "cause", "owner")
	verdictDeadline = gauge("verdict_deadline_timestamp_seconds",
		"When the group next loses records, by the risk of its verdict. Present with kafka_retention_verdict_severity if known; +Inf if no loss is forecast.",
		"consumergroup", "topic")
	verdictAlert = gauge("verdict_alert",
		"One series for each alert that the rules raise for a group or topic, with its message. The value is its deadline in Unix seconds, or +Inf if it has none. A series with an empty alert gives the owner of a group whose loss is too far off to alert.",
		"alert", "consumergroup", "topic", "severity", "owner", "status", "reason", "message")
	verdictCount = gauge("verdicts", "Number of verdicts with this severity. Absent if no poll has succeeded for 15 minutes.", "severity")
	verdictLimit = gauge("verdict_threshold_seconds", "--alerts.warn and --alerts.page, by the severity that they set.", "severity")
	overridesBad = gauge("overrides_reload_failing", "1 while the file of --alerts.overrides is invalid or unreadable, else 0. Absent without that flag.")
)

func verdictFamilies() []*family {
	return []*family{verdictSeverity, verdictDeadline, verdictAlert, verdictCount, verdictLimit, overridesBad}
}

func addVerdicts(out sampleSet, v *view.View) {
	thresholds := v.Settings.Thresholds()
	out.add(verdictLimit, thresholds.Page.Seconds(), severityLabel(out, alertconfig.Critical))
	out.add(verdictLimit, thresholds.Warn.Seconds(), severityLabel(out, alertconfig.Warning))
	if failing, ok := v.OverridesFailing.Get(); ok {
		out.add(overridesBad, boolValue(failing), nil)
	}
	alerts := alertWriter{out, v.Login(), map[*verdict.Decision]labelID{}}
	incidents := v.Incidents
	count := map[verdict.Severity]int{}
	for i := range v.Verdicts {
		one := &v.Verdicts[i]
		count[one.Severity]++
		if isLeftOut(v, one) {
			continue
		}
		addStanding(out, v, one)
		if len(one.Alerts) > 0 {
			addVerdict(out, one)
			alerts.addOfTopic(one, v.Incidents)
			incidents = alerts.addOfGroup(one.Group, incidents)
		}
		lossIsDistant := len(one.Alerts) == 0 && one.Deadline.Or(model.Forever) != model.Forever
		if lossIsDistant && one.Owner != "" {
			addOwner(out, one)
		}
	}
	if servesVerdicts(v) {
		for _, severity := range []verdict.Severity{alertconfig.Critical, alertconfig.Info, alertconfig.Warning} {
			out.add(verdictCount, float64(count[severity]), severityLabel(out, severity))
		}
	}
}

// isLeftOut reports whether --metrics.max-pairs takes the series of a verdict. It never takes those of a page.
func isLeftOut(v *view.View, one *verdict.Verdict) bool {
	return one.Severity != alertconfig.Critical && v.OverLimit(one)
}

// servesVerdicts is false before the first successful poll and long after the last.
func servesVerdicts(v *view.View) bool { return v.Verdicts != nil || v.Current() }

func severityLabel(out sampleSet, s verdict.Severity) labelSet {
	return out.labels("severity", string(s))
}

// addOwner gives the user's own rules the owner of a group that has no alert yet, such as one that has just stopped. The
// series has no alert name, so no shipped rule raises it.
func addOwner(out sampleSet, v *verdict.Verdict) {
	topicAlert{group: v.Group, topic: v.Topic, severity: alertconfig.Info, owner: v.Owner}.addTo(out)
}

func subjectOf(out sampleSet, v *verdict.Verdict) labelSet {
	return out.labels("consumergroup", view.LabelValue(v.Group), "topic", view.LabelValue(v.Topic))
}

func addVerdict(out sampleSet, v *verdict.Verdict) {
	if v.Severity == "" {
		return
	}
	subject := subjectOf(out, v)
	out.add(verdictSeverity, float64(v.Severity.Rank()), out.with(subject, "risk", string(v.Risk), "cause", string(v.Cause), "owner", view.LabelValue(v.Owner)))
	out.addTime(verdictDeadline, v.Deadline, subject)
}

// alertWriter adds the series of verdictAlert for the alerts about groups.
type alertWriter struct {
	out      sampleSet
	login    shell.Login
	messages map[*verdict.Decision]labelID // Many alerts share a decision.
}

// addOfTopic adds the alerts of a verdict, unless alerts about its whole group replace them.
func (w alertWriter) addOfTopic(v *verdict.Verdict, incidents verdict.Incidents) {
	for i := range v.Alerts {
		if a := &v.Alerts[i]; !incidents.Replace(v, a) {
			w.add(a, v.Group, v.Topic, v.Owner)
		}
	}
}

// addOfGroup adds the alerts about a whole group, and returns the incidents of the groups after it. It passes over the
// groups before it, whose verdicts --metrics.max-pairs has all left out.
func (w alertWriter) addOfGroup(group string, incidents verdict.Incidents) verdict.Incidents {
	for ; len(incidents) > 0 && incidents[0].Group <= group; incidents = incidents[1:] {
		in := &incidents[0]
		for i := 0; i < len(in.Alerts) && in.Group == group; i++ {
			w.add(&in.Alerts[i], group, in.TopicLabel(in.Alerts[i].Name), in.Owner)
		}
	}
	return incidents
}

func (w alertWriter) add(a *verdict.Alert, group, topic, owner string) {
	out := w.out
	message, known := w.messages[a.Decision]
	if !known {
		message = out.id("message", strings.ToValidUTF8(wording.Message(a.Decision, w.login), "?"))
		w.messages[a.Decision] = message
	}
	for _, reason := range a.Reasons() {
		out.add(verdictAlert, view.UnixSeconds(a.Deadline.Or(model.Forever)), out.with(labelSet{message},
			"consumergroup", view.LabelValue(group), "topic", view.LabelValue(topic), "owner", view.LabelValue(owner),
			"alert", string(a.Name), "severity", string(a.Severity), "status", a.Status, "reason", reason))
	}
}
