package findings

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// inertRetention finds retention.* on a topic whose cleanup policy ignores it
// (UnifiedLog.deleteOldSegments). The broker accepts such a config without a warning.
func inertRetention(t *advice.Topic, _ clusterView) (Finding, bool) {
	s, ok := t.Config()
	if !ok || s.Limited() {
		return Finding{}, false
	}
	var evidence, names []string
	s = s.Normalized()
	if s.RetentionMsSource == model.SourceTopic && s.RetentionMs >= 0 {
		evidence, names = append(evidence, fmt.Sprintf("retention.ms=%d", s.RetentionMs)), append(names, "retention.ms")
	}
	if s.RetentionBytesSource == model.SourceTopic && s.RetentionBytes >= 0 {
		evidence, names = append(evidence, fmt.Sprintf("retention.bytes=%d", s.RetentionBytes)), append(names, "retention.bytes")
	}
	if len(names) == 0 {
		return Finding{}, false
	}
	deleting := topicconfig.Entry{Name: "cleanup.policy", Value: "delete"}
	if s.Policy.Compacts() {
		deleting.Value = "compact,delete"
	}
	return Finding{
		Kind:        InertRetention,
		Evidence:    fmt.Sprintf("%s is set on the topic, but cleanup.policy is %s", strings.Join(evidence, ","), s.Policy),
		Consequence: "Nothing is ever deleted by age or size: the log grows with the number of keys, or without bound.",
	}.curedBy(
		topicconfig.Change{Topic: t.Name, Delete: names}.Command(),
		topicconfig.Set(t.Name, deleting).Commented("deletes "+advice.RecordsBeyond(s.RetentionMs, s.RetentionBytes)+" at the next retention check"+readOrNot),
	), true
}

// The smallest segments that fixes suggest. Brokers accept smaller ones, but then run out of file
// handles, or reject a batch that exceeds a segment.
const (
	minSegmentAge  = model.Millis(1000)
	minSegmentSize = model.Bytes(1 << 20)
)

// maxLifetimeFactor is the record lifetime, in multiples of retention.ms, from which
// outlivesRetention reports.
const maxLifetimeFactor = 3

// outlivesRetention finds segments that span much longer than retention.ms. A segment expires with
// its newest record, so its oldest lives for retention.ms plus that span.
func outlivesRetention(t *advice.Topic, w clusterView) (Finding, bool) {
	for _, p := range t.Watched {
		start, end, ok := offsetRange(p)
		age, timed := p.Config.TimeLimit()
		if !p.ConfigKnown || !ok || start >= end || !timed || age <= 0 || p.Config.Nominal {
			continue
		}
		if allNearEpoch(p, w.now) {
			continue // deleted at the next retention check
		}
		span := segmentSpan(p.Config, p.ByteRate)
		if span < (maxLifetimeFactor-1)*age || span <= minSegmentAge {
			continue
		}
		f := Finding{
			Kind: OutlivesRetention,
			Evidence: fmt.Sprintf("partition %d: a segment spans up to %s (segment.ms=%d, segment.bytes=%d), retention.ms is %s",
				p.Key.Partition, human.Duration(span), p.Config.SegmentMs, p.Config.SegmentBytes, human.Duration(age)),
			Consequence: fmt.Sprintf("Records live up to %s and are then deleted in bulk, because a segment is kept for as long as its newest record.", human.Duration(model.Sum(age, span))),
		}.curedBy(topicconfig.Set(t.Name, topicconfig.Number("segment.ms", max(minSegmentAge, age/4))).
			Commented("deletes the records older than " + human.Duration(age) + " sooner" + readOrNot))
		oldest, _ := p.Oldest.Get()
		if old, dated := model.RecordAge(oldest.Timestamp, w.now); oldest.Found && dated && old >= 0 {
			f.Evidence += fmt.Sprintf("; its oldest record is %s old", human.Duration(old))
		}
		return f, true
	}
	return Finding{}, false
}

// segmentSpan returns the time from the first to the last record of a segment: segment.ms, or the
// time to fill segment.bytes if that is shorter.
func segmentSpan(s model.Settings, rate model.Maybe[float64]) model.Millis {
	span := s.RollAfter()
	if perSecond, ok := rate.Get(); ok && perSecond > 0 {
		if full := float64(s.SegmentBytes) / perSecond * 1000; full < float64(span) {
			span = model.Millis(full)
		}
	}
	return span
}

// brokerDefault finds a topic without its own retention.ms.
func brokerDefault(t *advice.Topic, w clusterView) (Finding, bool) {
	s, ok := t.Config()
	if !ok || !s.Limited() || s.RetentionMsSource == model.SourceTopic {
		return Finding{}, false
	}
	return Finding{
		Kind:        BrokerDefault,
		Evidence:    fmt.Sprintf("retention.ms is not set on the topic; its leader applies %d", s.RetentionMs),
		Consequence: "A change of the brokers' default, or a new leader with a different default, changes how long records are kept.",
		Cure:        cureBySuggested(t, w, topicconfig.RetentionMs),
	}, true
}

// retentionShort finds a limit below twice the lag of a reader.
func retentionShort(t *advice.Topic, w clusterView) (Finding, bool) {
	s, _ := t.Config()
	lag := w.lags[t.Name]
	f := Finding{Kind: RetentionShort}
	if tooShort(s, topicconfig.RetentionMs, lag) {
		f.Evidence = fmt.Sprintf("retention.ms is %s, and group %s was %s behind on partition %d", topicconfig.RetentionText(s.RetentionMs), lag.Group, human.Duration(lag.Time), lag.Partition)
		f.Consequence = consequenceOfLag(lag.Time, s.RetentionMs)
		return f.curedBy(setSuggested(t, w, topicconfig.RetentionMs)), true
	}
	if tooShort(s, topicconfig.RetentionBytes, lag) {
		f.Evidence = fmt.Sprintf("retention.bytes is %s, and group %s was %s behind on partition %d", human.Bytes(s.RetentionBytes), lag.BytesGroup, human.Bytes(lag.Bytes), lag.BytesSeenOn)
		f.Consequence = consequenceOfLag(lag.Bytes, s.RetentionBytes)
		return f.curedBy(setSuggested(t, w, topicconfig.RetentionBytes)), true
	}
	return Finding{}, false
}

func consequenceOfLag[T ~int64](lag, limit T) string {
	if lag > limit {
		return "That is beyond the limit, so a group that is so far behind can lose records."
	}
	return "If a group falls twice as far behind as that, it loses records."
}

// bytesExceedVolume finds a size limit that does not fit on a broker. The limit applies to each
// replica of each partition.
func bytesExceedVolume(t *advice.Topic, w clusterView) (Finding, bool) {
	s, ok := t.Config()
	limit, on := s.OnDisk().SizeLimit()
	if !ok || !on || limit <= 0 || s.Nominal || w.Platform.Lacks.Has(model.LocalStorage) {
		return Finding{}, false
	}
	name := "retention.bytes"
	if s.Copies(model.Release{}) {
		name = "local.retention.bytes"
		if s.LocalRetentionBytes == model.SameAsTotal && s.LocalRetentionMs != model.SameAsTotal {
			return Finding{}, false // the disk is managed by age, and the size limit is meant for remote storage
		}
	}
	hosted := map[model.BrokerID]model.Bytes{}
	for _, p := range t.Watched {
		for _, b := range p.Replicas {
			hosted[b]++
		}
	}
	for _, id := range slices.Sorted(maps.Keys(hosted)) {
		n := hosted[id]
		total, ok := capacity(w.Brokers[id])
		if !ok || limit <= total/n || total/n > minSpacePerReplica(hosted, w) {
			continue
		}
		return Finding{
			Kind:        BytesExceedVolume,
			Evidence:    fmt.Sprintf("%s is %s, broker %d hosts %d replicas of the topic, and its volumes have %s", name, human.Bytes(limit), id, n, human.Bytes(total)),
			Consequence: "The volume is full before the size limit deletes anything; a broker stops when its log dir is full.",
		}.curedBy(sizeLimitCommand(t, s, total/n/10*8)), true
	}
	return Finding{}, false
}

// minSpacePerReplica returns the smallest capacity per hosted replica among the topic's brokers.
func minSpacePerReplica(hosted map[model.BrokerID]model.Bytes, w clusterView) model.Bytes {
	least := model.Bytes(math.MaxInt64)
	for id, n := range hosted {
		if total, ok := capacity(w.Brokers[id]); ok {
			least = min(least, total/n)
		}
	}
	return least
}

// sizeLimitCommand returns the command that limits the topic's size on disk, or a comment if that may
// delete existing records.
func sizeLimitCommand(t *advice.Topic, s model.Settings, limit model.Bytes) topicconfig.Command {
	if s.Copies(model.Release{}) {
		return topicconfig.Set(t.Name, topicconfig.Number("local.retention.bytes", limit)).Commented("removes only local copies of segments that are in remote storage")
	}
	for _, p := range t.Watched {
		switch size, ok := p.Size.Get(); {
		case !ok || s.Tiered: // the broker reports only the local part
			return topicconfig.Remark(fmt.Sprintf("more disk, or fewer replicas there: the size of partition %d is unknown, and a limit of %s may delete some of it", p.Key.Partition, human.Bytes(limit)))
		case size.Bytes > limit:
			return topicconfig.Remark(fmt.Sprintf("more disk, or fewer replicas there: partition %d has %s already, and a limit of %s would delete some of it", p.Key.Partition, human.Bytes(size.Bytes), human.Bytes(limit)))
		}
	}
	return topicconfig.Set(t.Name, topicconfig.RetentionBytes.Entry(int64(limit))).
		Commented("once a partition has grown, deletes the records beyond its newest " + human.Bytes(limit) + readOrNot)
}

// capacity returns the total size of a broker's log dirs. ok is false if any is unknown.
func capacity(b model.Broker) (sum model.Bytes, ok bool) {
	for _, v := range b.Dirs {
		total, known := v.Total.Get()
		if !known {
			return 0, false
		}
		sum += total
	}
	return sum, sum > 0
}

// activeExceedsCap finds an active segment that is or will be larger than retention.bytes. A
// positive limit never deletes it.
func activeExceedsCap(t *advice.Topic, w clusterView) (Finding, bool) {
	for _, p := range t.Watched {
		limit, on := p.Config.SizeLimit()
		active, known := p.Active.Get()
		if !p.ConfigKnown || !on || limit <= 0 || !known {
			continue
		}
		grows := active
		if rate, ok := p.ByteRate.Get(); ok {
			grows = max(grows, model.Bytes(min(float64(p.Config.SegmentBytes), rate*float64(p.Config.RollAfter())/1000)))
		}
		if grows <= limit {
			continue
		}
		var cure topicconfig.Command
		switch segment := max(limit/4, minSegmentSize); {
		case limit < minSegmentSize: // no segment size is small enough
			limits, _ := suggestedLimits(t, w)
			cure = setLimits(t, limits.Longest(topicconfig.Limits{Size: 2 * grows}), topicconfig.RetentionBytes)
		case p.Config.SegmentBytes <= segment:
			cure = topicconfig.Remark("segment.bytes is small enough already: the active segment rolls with the next record")
		default:
			cure = topicconfig.Set(t.Name, topicconfig.Number("segment.bytes", segment)).
				Commented("deletes the records beyond the newest " + human.Bytes(limit) + " of each partition sooner" + readOrNot)
		}
		return Finding{
			Kind: ActiveExceedsCap,
			Evidence: fmt.Sprintf("partition %d: the active segment has %s and grows to %s before it rolls; retention.bytes is %s",
				p.Key.Partition, human.Bytes(active), human.Bytes(grows), human.Bytes(limit)),
			Consequence: "The active segment is never deleted by size: the log stays above the limit, and then far more than the limit is deleted at once.",
		}.curedBy(cure), true
	}
	return Finding{}, false
}
