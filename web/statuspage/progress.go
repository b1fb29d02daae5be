package statuspage

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// worstPartitions is how many partitions the progress on a topic lists.
const worstPartitions = 5

// progress shows whether a group is catching up on a topic, and which partitions hold it back.
type progress struct {
	Topic string
	Lag   lagText
	Rates string
	// BehindSince is about when the group last kept up. It is zero unless it is behind.
	BehindSince displayTime
	Chart       lagChart
	Log         segmentChart // of the first of Partitions
	Partitions  []assignedPartition
	AllURL      string // set if Partitions omits some
}

type assignedPartition struct {
	partitionText
	Member string
}

// progressOn returns the progress on the first topics that have an alert or a deadline, or were behind lately.
func (p *Pages) progressOn(s scene, topics []*row) (out []progress) {
	for _, topic := range topics {
		series := s.lags.Of(topic.Group, topic.Topic)
		deadline := topic.Deadline.Or(model.Forever)
		isOfInterest := topic.Severity != "" || deadline != model.Forever || len(series) > 0
		if !isOfInterest || topic.partitions == 0 || len(out) == maxCards {
			continue
		}
		partitions := ordering{column: byTime}.sorted(s.partitionRows(topic, filter{}))
		worst := s.Pair(partitions[0].pair)
		shown := progress{Topic: topicName(topic.Topic), Lag: s.lagText(topic), Rates: s.ratesText(topic)}
		if since, isBehind := verdict.BehindSince(topic.Verdict, s.View.Pair, s.Report.At, s.poll).Get(); isBehind {
			shown.BehindSince = formatTime(since)
		}
		shown.Chart = newLagChart(series, s.lagLimits(topic, worst.Log.Lifetime), deadline, topic.AtMost, s.now, s.poll)
		if log, known := p.logOf(worst, s.View); known && !log.Settings.Nominal {
			shown.Log = newSegmentChart(worst, log, s.Report.At, topic)
		}
		if len(partitions) > worstPartitions {
			partitions = partitions[:worstPartitions]
			shown.AllURL = s.readerURL(topic.Group, topic.Topic)
		}
		for _, text := range s.partitionTexts(partitions) {
			member := memberOf(s.Snapshot.Groups[topic.Group], topic.Topic, text.Number)
			shown.Partitions = append(shown.Partitions, assignedPartition{text, member})
		}
		out = append(out, shown)
	}
	return out
}

func (s scene) lagLimits(topic *row, lifetime model.Maybe[model.Millis]) (limits []lagLimit) {
	if age, limited := lifetime.Get(); limited {
		limits = append(limits, lagLimit{"retention", age})
	}
	if age := s.Settings.MaxLag(topic.Group, topic.Topic); age > 0 {
		limits = append(limits, lagLimit{"max_lag", age})
	}
	return limits
}

// memberOf names the member to which a partition is assigned.
func memberOf(g model.Group, topic string, partition int32) string {
	for _, a := range g.Assignments {
		if a.Topic == topic && slices.Contains(a.Partitions, partition) {
			return human.Escape(cmp.Or(a.InstanceID, a.ClientID, "a client") + " on " + a.Host)
		}
	}
	if g.MemberCount().IsKnown() && !g.Rebalancing() {
		return "none"
	}
	return "unknown"
}

// ratesText says how fast a group reads a topic, and when it will have caught up. It leaves out a rate that some partition lacks.
func (s scene) ratesText(topic *row) string {
	if !s.Current() {
		return ""
	}
	var read, written total[float64]
	sum := func(a, b model.Maybe[float64]) model.Maybe[float64] { return model.Known(a.Or(0) + b.Or(0)) }
	for i := topic.From; i < topic.To; i++ {
		f := s.Pair(i)
		partition := s.Snapshot.Partitions.Get(f.Key.PartitionKey)
		read.add(totalOf(verdict.ReadRate(s.Report, &f)), sum)
		written.add(totalOf(s.WriteRate(&partition)), sum)
	}
	var sentences []string
	if rate, known := read.Get(); known && !read.partial {
		sentences = append(sentences, "It reads "+formatRate(rate)+".")
	}
	if rate, known := written.Get(); known && !written.partial {
		sentences = append(sentences, "Producers write "+formatRate(rate)+".")
	}
	if topic.lag.CatchUp > 0 {
		sentences = append(sentences, "Catching up takes "+wording.CatchUp(topic.lag.CatchUp)+".")
	}
	return strings.Join(sentences, " ")
}
