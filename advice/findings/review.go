package findings

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Review returns the findings of all topics, ordered by topic and kind. lags must already include report.
//
// A topic has at most one finding of each kind, which names one partition or group as evidence. No fix undoes the command
// of an alert among the verdicts.
func Review(verdicts []verdict.Verdict, s *model.Snapshot, report *forecast.Report, lags advice.Lags, traffic disks.TrafficOf, now model.Instant) []Finding {
	var out []Finding
	w := clusterView{s, report, lags, traffic, now, unreadTopics(s), verdict.SuggestedLimits(verdicts)}
	for t := range advice.TopicsOf(s, report) {
		for _, find := range []func(*advice.Topic, clusterView) (Finding, bool){
			inertRetention, outlivesRetention, futureTimestamp, brokersDisagree, brokerDefault, retentionShort,
			bytesExceedVolume, activeExceedsCap, oldTimestamps, replicaAhead, notApplied, uncovered, brokerUnverified, filesDisagree,
		} {
			if f, ok := find(t, w); ok {
				f.Topic = t.Name
				out = append(out, f)
			}
		}
	}
	return out
}

// clusterView is the input of a finding besides the topic.
type clusterView struct {
	*model.Snapshot
	report  *forecast.Report
	lags    advice.Lags
	traffic disks.TrafficOf
	now     model.Instant
	unread  model.Maybe[map[string]bool]
	raised  map[string]topicconfig.Limits // by the commands of the alerts
}

// offsetRange returns the log start and the high watermark. ok is false unless both are known.
func offsetRange(p *advice.Partition) (start, end model.Offset, ok bool) {
	start, s := p.LogStart.Get()
	end, e := p.End.Get()
	return start, end, s && e
}
