package metrics

import (
	"math"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

var (
	protectDryRun = gauge("protect_dry_run",
		"1 if the policy of protect makes it a dry run, else 0.")
	protectTopics = gauge("protect_topics",
		"Watched topics that the policy names.")
	protectExtensions = gauge("protect_extensions",
		"Topics whose retention protect has raised and not yet restored. Absent until the state topic has been read.")
	protectChanges = counter("protect_changes_total",
		"Config changes by this process. The reason at_risk is a raise; the others are restores.", "reason")
	extensionStart = gauge("protect_extension_start_timestamp_seconds",
		"Time from which max_duration counts for an extended topic.", "topic")
	extensionEnd = gauge("protect_extension_end_timestamp_seconds",
		"Time at which max_duration ends the extension, even if records are then lost.", "topic")
	extensionExtra = gauge("protect_extension_extra_bytes",
		"Estimated bytes that all replicas of an extended topic hold beyond its original retention. Absent if a size is unknown.", "topic")
	originalRetention = gauge("protect_original_retention_seconds",
		"retention.ms without the extension. Present while protect has raised that limit; +Inf if it is now unlimited by default.", "topic")
	originalRetentionBytes = gauge("protect_original_retention_bytes",
		"retention.bytes per partition without the extension. Present while protect has raised that limit; +Inf if it is now unlimited by default.", "topic")
)

func protectFamilies() []*family {
	return []*family{
		protectDryRun, protectTopics, protectExtensions, protectChanges,
		extensionStart, extensionEnd, extensionExtra, originalRetention, originalRetentionBytes,
	}
}

// addProtection adds nothing unless the command is protect.
func addProtection(out sampleSet, v *view.View) {
	status := v.Protection
	if status == nil || !servesVerdicts(v) {
		return
	}
	out.add(protectDryRun, boolValue(status.DryRun), nil)
	out.add(protectTopics, float64(status.Named), nil)
	for _, reason := range changeReasons() {
		out.add(protectChanges, float64(status.Changes[reason]), out.labels("reason", string(reason)))
	}
	extended := map[string]bool{}
	for i := range status.Topics {
		if t := &status.Topics[i]; t.Extended && !extended[t.Topic] {
			extended[t.Topic] = true
			addExtension(out, t)
		}
	}
	if status.StateKnown {
		out.add(protectExtensions, float64(len(extended)), nil)
	}
	addProtectProblems(out, status.Problems, v)
}

func changeReasons() []protect.Reason {
	return []protect.Reason{protect.AtRisk, protect.DefaultRaised, protect.LowDiskSpace, protect.MaxDuration, protect.Recovered, protect.Released}
}

func addExtension(out sampleSet, t *protect.TopicStatus) {
	topic := out.labels("topic", view.LabelValue(t.Topic))
	out.addTime(extensionStart, model.Known(t.Start), topic)
	out.addTime(extensionEnd, model.Known(t.End), topic)
	addInt(out, extensionExtra, t.ExtraBytes, topic)
	original := map[topicconfig.Key]float64{}
	for _, l := range t.Limits {
		original[l.Key] = float64(l.Original.Value)
		if l.Original.Value < 0 {
			original[l.Key] = math.Inf(1)
		}
	}
	if ms, raised := original[topicconfig.RetentionMs]; raised {
		out.add(originalRetention, ms/1000, topic)
	}
	if bytes, raised := original[topicconfig.RetentionBytes]; raised {
		out.add(originalRetentionBytes, bytes, topic)
	}
}

// addProtectProblems adds one series per topic, group and reason. A critical problem takes the place of a warning.
func addProtectProblems(out sampleSet, problems []protect.Problem, v *view.View) {
	seen := map[protect.Problem]bool{}
	for _, critical := range []bool{true, false} {
		for _, p := range problems {
			id := protect.Problem{Topic: p.Topic, Group: p.Group, Reason: p.Reason}
			if p.Critical != critical || seen[id] {
				continue
			}
			seen[id] = true
			severity, owner := p.Routing(v.Settings)
			topicAlert{"ProtectFailing", p.Topic, p.Group, severity, owner, string(p.Reason), problemMessage(p)}.addTo(out)
		}
	}
}

// problemMessage returns the message of a problem's alert. It leaves the commands that move offsets to the status page.
func problemMessage(p protect.Problem) string {
	if p.Restore != (wording.Restore{}) {
		return p.Message + " " + wording.StepsAreOnPage
	}
	return p.Message
}
