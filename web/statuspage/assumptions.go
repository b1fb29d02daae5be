package statuspage

import (
	"fmt"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/topicconfig"
)

// assumptions lists what the forecast assumes, one sentence or two each.
func assumptions(f forecast.Pair, log forecast.Log, known bool, now model.Instant) []string {
	out := []string{"The group's behaviour does not change."}
	if !isPaused(f) { // the forecast card already names that state
		out[0] += " " + rateText(f)
	}
	if !known {
		return append(out, "The log's segments are currently unknown.")
	}
	if f.Log.Basis.Has(logs.Nominal) {
		return append(out, basisNotes(f.Log.Basis)...)
	}
	out = append(out, retentionRules(log.Settings)...)
	out = append(out, segmentAssumption(log))
	if log.Check > 0 {
		check := fmt.Sprintf("The broker runs a retention check every %s", human.Duration(log.Check))
		if log.NextCheck > now {
			check += ", next in about " + human.Duration(log.NextCheck.Sub(now))
		}
		out = append(out, check+".")
	}
	if f.Log.Basis != 0 { // there is no floor to explain
		return append(out, basisNotes(f.Log.Basis)...)
	}
	floor := "“Safe until” is the earliest loss of any kind if the group stops now. It assumes no config change, DeleteRecords request, unclean election, corrupt index or failover to a replica with a higher log start"
	if _, sized := log.Settings.SizeLimit(); sized {
		floor += ". It also assumes that producers do not far exceed their observed peak rate"
	}
	return append(out, floor+".")
}

// retentionRules describes the retention rules that apply to a log.
func retentionRules(s model.Settings) (out []string) {
	if age, ok := s.TimeLimit(); ok {
		source := "CreateTime, set by the producer"
		if s.TimestampType == model.LogAppendTime {
			source = "LogAppendTime, set by the broker"
		}
		out = append(out, fmt.Sprintf("retention.ms deletes a whole segment at the first retention check after its newest record is %s old (%s).", topicconfig.RetentionText(age), source))
	}
	if size, ok := s.SizeLimit(); ok {
		out = append(out, fmt.Sprintf("retention.bytes deletes the oldest segment once the rest of the log holds at least %s.", human.Bytes(size)))
	}
	if len(out) == 0 {
		out = append(out, "No retention limit applies: cleanup.policy is "+s.Policy.String()+".")
	}
	if s.Policy.Compacts() {
		out = append(out, "The topic is compacted: a record may also be removed because a newer one has the same key.")
	}
	if s.Tiered {
		out = append(out, "The topic is tiered: the limits apply to the whole log, including remote segments.")
	}
	return out
}

func segmentAssumption(log forecast.Log) string {
	if log.Laid {
		return "Segment boundaries are estimated by applying the broker’s roll rules from the log start. Each may be off by one batch."
	}
	return "Only some segment boundaries are known so far. The last segment shown represents several."
}

// basisNotes explains the limits of a forecast that uses less than the full model.
func basisNotes(b logs.Basis) (notes []string) {
	if b.Has(logs.Nominal) {
		notes = append(notes, "The forecast is nominal, because the broker has its own retention code: a record counts as deleted as soon as it exceeds a retention limit. The broker may keep it longer, but no time is guaranteed.")
	}
	if b.Has(logs.TimeOnly) {
		notes = append(notes, "The size of the log is unknown, so only retention.ms is forecast. retention.bytes may delete records earlier.")
	}
	if b.Has(logs.Offsets) {
		notes = append(notes, "The size of the log is unknown, so retention.bytes stands for the number of offsets that the broker keeps. If the records become larger, they are deleted earlier.")
	}
	if b.Has(logs.Unconfirmed) {
		notes = append(notes, "Deletions have not confirmed that number, so it raises warnings but no page.")
	}
	if b.Has(logs.Arrival) {
		notes = append(notes, "The records have no timestamps and are dated by their arrival. Their segment may be deleted up to segment.ms later.")
	}
	return notes
}
