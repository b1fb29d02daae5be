package metrics

import (
	"cmp"
	"sort"
	"strconv"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
)

// These metrics have what the status page shows for a group on a topic, whether or not it has an alert.
var (
	groupLagSeconds = gauge("group_lag_seconds",
		"Age of the group's oldest unread record on its worst partition, which the status page shows as Behind by. 0 without unread records. A lower bound if the age on some partition is unknown, and absent if only an upper bound is known.",
		"consumergroup", "topic")
	groupCatchUp = gauge("group_catch_up_seconds",
		"Time until the group has read its backlog at its recent rates, as in its messages. Absent unless it clearly gains on it.",
		"consumergroup", "topic")
	groupLastProgress = gauge("group_last_progress_timestamp_seconds",
		"When the group last advanced or had nothing to read, on the partition that has waited longest. If no poll saw that, it is when the exporter first saw the group. Absent unless it has stopped or stalled with unread records.",
		"consumergroup", "topic")
	memberLag = gauge("group_member_lag_records",
		"Unread offsets on the partitions of a member. Members with the same host and client ID are summed. An assignment can be five minutes old. Absent unless all those partitions have a known lag. The summary has it only with an alert about the group and topic.",
		"consumergroup", "topic", "member_host", "client_id")
	groupReadRate = pairGauge("group_read_records_per_second",
		"Offsets that the group has lately read each second, without resets and skips. It is the write rate while the group keeps up, and the mean from run to run for a batch job. Absent until it is measured.")
	topicWriteRate = gauge("topic_written_records_per_second",
		"Offsets appended each second in the last ten polls.", "topic", "partition")
	groupInfo = gauge("group_info",
		"Constant 1 if the group has an owner on the topic, or is required or not required to read it. required is true, false or empty.",
		"consumergroup", "topic", "owner", "required")
	verdictInfo = gauge("verdict_info",
		"Constant 1 if the group has a risk or a trend on the topic, even without an alert. trend is falling_behind, catching_up or empty.",
		"consumergroup", "topic", "risk", "cause", "trend")
	verdictRiskAt = gauge("verdict_risk_timestamp_seconds",
		"The deadline of the risk in kafka_retention_verdict_info, however far off. Absent without a risk or if it is unknown; +Inf if no loss is forecast.",
		"consumergroup", "topic")
)

func lagFamilies() []*family {
	return []*family{groupLagSeconds, groupCatchUp, groupLastProgress, memberLag, groupReadRate, topicWriteRate, groupInfo, verdictInfo, verdictRiskAt, groupPriority}
}

// addStanding adds the lag, the owner and the risk of one verdict.
func addStanding(out sampleSet, v *view.View, one *verdict.Verdict) {
	subject, lag := subjectOf(out, one), verdict.LagOf(one)
	if behind, known := lag.BehindBy().Get(); known {
		out.add(groupLagSeconds, behind.Duration().Seconds(), subject)
	}
	if lag.CatchUp > 0 {
		out.add(groupCatchUp, lag.CatchUp.Duration().Seconds(), subject)
	}
	out.addTime(groupLastProgress, lag.LastProgress(), subject)
	if out.opts.Detail != Summary || one.Severity != "" { // Client IDs can change with every start.
		addMemberLags(out, v, one, subject)
	}
	var required string
	if one.Requirement != unread.ByEvidence {
		required = strconv.FormatBool(one.Requirement.Required())
	}
	if owner := v.Owner(one.Group, one.Topic); owner != "" || required != "" {
		out.add(groupInfo, 1, out.with(subject, "owner", owner, "required", required))
	}
	if one.Risk != verdict.NoRisk || lag.Trend != verdict.NoTrend {
		out.add(verdictInfo, 1, out.with(subject, "risk", string(one.Risk), "cause", string(one.Cause), "trend", string(lag.Trend)))
	}
	if one.Risk != verdict.NoRisk {
		out.addTime(verdictRiskAt, one.Deadline, subject)
	}
}

// addMemberLags adds the unread offsets of each member on a verdict's topic.
func addMemberLags(out sampleSet, v *view.View, one *verdict.Verdict, subject labelSet) {
	if !v.Current() {
		return
	}
	var members []model.Member
	assigned := map[model.Member][]int32{}
	for _, a := range v.Snapshot.Groups[one.Group].Assignments {
		if a.Topic != one.Topic || len(a.Partitions) == 0 {
			continue
		}
		if assigned[a.Member] == nil {
			members = append(members, a.Member)
		}
		assigned[a.Member] = append(assigned[a.Member], a.Partitions...)
	}
	for _, m := range members {
		if unread, known := unreadOn(v, one, assigned[m]); known {
			out.add(memberLag, float64(unread), out.with(subject, "member_host", view.LabelValue(m.Host), "client_id", view.LabelValue(m.ClientID)))
		}
	}
}

// unreadOn returns the sum over some of a verdict's partitions, if all are known.
func unreadOn(v *view.View, one *verdict.Verdict, partitions []int32) (sum model.Offset, known bool) {
	for _, n := range partitions {
		i, found := sort.Find(one.To-one.From, func(i int) int { return cmp.Compare(n, v.Report.Key(one.From+i).Partition) })
		if !found {
			return 0, false
		}
		unread, known := advice.Unread(v.Pair(one.From + i)).Get()
		if !known {
			return 0, false
		}
		sum += unread
	}
	return sum, true
}

// addReadRate adds the sum over some pairs, unless the rate of one is unknown.
func addReadRate(out sampleSet, v *view.View, labels labelSet, pairs ...forecast.Pair) {
	var sum float64
	for i := range pairs {
		rate, known := verdict.ReadRate(v.Report, &pairs[i]).Get()
		if !known {
			return
		}
		sum += rate
	}
	out.add(groupReadRate, sum, labels)
}

func addWriteRates(out sampleSet, v *view.View) {
	if !v.Current() {
		return
	}
	for name := range sortedByKey(v.Snapshot.Topics) {
		if v.Snapshot.Shard.Owns(name) {
			addWriteRate(out, v, name)
		}
	}
}

// addWriteRate adds the rate of each watched partition of a topic, or their sum if all are known.
func addWriteRate(out sampleSet, v *view.View, topic string) {
	labels := out.labels("topic", view.LabelValue(topic))
	var sum model.Maybe[float64]
	partitions := v.Snapshot.Partitions.Topic(topic)
	for i := range partitions {
		p := &partitions[i]
		switch rate := v.WriteRate(p); {
		case out.opts.ByTopic && !rate.IsKnown():
			return
		case out.opts.ByTopic:
			sum = model.Known(sum.Or(0) + rate.Or(0))
		case rate.IsKnown():
			out.add(topicWriteRate, rate.Or(0), out.with(labels, "partition", strconv.Itoa(int(p.Key.Partition))))
		}
	}
	if rate, known := sum.Get(); known {
		out.add(topicWriteRate, rate, labels)
	}
}
