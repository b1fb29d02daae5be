package findings

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/topicconfig"
)

// futureTimestamp finds a future timestamp, which blocks time retention for its segment and all
// later ones (UnifiedLog.deleteRetentionMsBreachedSegments).
func futureTimestamp(t *advice.Topic, w clusterView) (Finding, bool) {
	for _, p := range t.Watched {
		r, ok := p.Blocker.Get()
		age, timed := p.Config.TimeLimit()
		if !ok || !timed {
			continue
		}
		f := Finding{
			Kind:        FutureTimestamp,
			Evidence:    fmt.Sprintf("partition %d: the record at offset %d has the timestamp %v", p.Key.Partition, r.Offset, r.Timestamp),
			Consequence: fmt.Sprintf("Neither its segment nor any later one is deleted by age before %v.", r.Timestamp.Add(age).Add(1)),
		}.curedBy(
			unblockCommand(t.Name, p, w),
			topicconfig.Set(t.Name, topicconfig.Entry{Name: "message.timestamp.after.max.ms", Value: "3600000"}).
				Commented("rejects new records like it; existing ones stay until they expire"),
		)
		if fault, faulty := model.TimestampFaultOf(r.Timestamp, w.now); faulty {
			f.Evidence = faultEvidence(p, model.OffsetAndTimestamp{Offset: r.Offset, Timestamp: r.Timestamp}, fault)
			f.Consequence = "Neither its segment nor any later one is ever deleted by age."
		}
		return f, true
	}
	return Finding{}, false
}

// unblockCommand returns the command that removes the segment with the future timestamp. Deleting
// the one record is not enough: a segment keeps its largest timestamp until the log start reaches
// the next segment. An active segment must therefore roll first. segment.ms does not roll it if the
// future timestamp is in its first batch, so the command lowers segment.bytes too.
func unblockCommand(topic string, p *advice.Partition, w clusterView) topicconfig.Command {
	base, closed := p.Blocker.Or(logs.Blocker{}).NextSegment.Get()
	if !closed && p.Config.SegmentMs <= minSegmentAge && p.Config.SegmentBytes <= minSegmentSize {
		return topicconfig.Remark("segment.ms and segment.bytes are small enough already: wait until the active segment has rolled, and run check again")
	}
	if !closed {
		return topicconfig.Set(topic, topicconfig.Number("segment.ms", minSegmentAge), topicconfig.Number("segment.bytes", minSegmentSize)).Commented(fmt.Sprintf(
			"the segment is active and must roll first, at the latest at 1 MiB. Meanwhile this deletes the records beyond the topic's limits sooner, read or not."+
				" Then run check again, and undo it: --delete-config for a value that was inherited, otherwise segment.ms=%d,segment.bytes=%d",
			p.Config.SegmentMs, p.Config.SegmentBytes))
	}
	// The deletion is inside the comment, so pasting the line only shows the groups' offsets.
	offsets := fmt.Sprintf(`{"version":1,"partitions":[{"topic":%q,"partition":%d,"offset":%d}]}`, topic, p.Key.Partition, base)
	preview := topicconfig.Command{Shell: shell.Tool("kafka-consumer-groups.sh").Add(" --describe --all-groups | grep -wFe " + human.ShellWord(topic))}
	return preview.Commented("read-only. The deletion has no dry run: echo " + human.ShellQuote(offsets) +
		" | " + shell.Tool("kafka-delete-records.sh").For(shell.Login(w.Secured)) + " --offset-json-file /dev/stdin" +
		" # deletes everything up to the end of its segment" + w.unreadBelow(p.Key, base))
}

// unreadBelow returns a clause that names the groups with unread records below an offset, or "".
func (w clusterView) unreadBelow(key model.PartitionKey, o model.Offset) string {
	var names []string
	for name, g := range w.Groups {
		if c, ok := g.Offsets.Get(key).Get(); ok && c.Offset < o {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	switch len(names) {
	case 0:
		return ""
	case 1:
		return ", including records that group " + human.ShellWord(names[0]) + " has not read"
	}
	return fmt.Sprintf(", including records that group %s and %d others have not read", human.ShellWord(names[0]), len(names)-1)
}

// oldTimestamps finds CreateTime records that were older than retention.ms on arrival. The broker
// accepts them and deletes them at the next retention check.
func oldTimestamps(t *advice.Topic, w clusterView) (Finding, bool) {
	if f, ok := nearEpoch(t, w); ok {
		return f, true
	}
	b, ok := backdated(t, w.now)
	if !ok {
		return oldOnArrival(t)
	}
	return Finding{
		Kind:        OldTimestamps,
		Evidence:    fmt.Sprintf("partition %d: %s, but no record is younger than %s, and retention.ms is %s", b.partition, b.evidence, human.Duration(b.age), human.Duration(b.limit)),
		Consequence: fmt.Sprintf("The next retention check deletes all %d offsets, even those just written.", b.offsets),
	}.curedBy(setSuggested(t, w, topicconfig.RetentionMs), useAppendTime(t.Name).Commented("for new records")), true
}

// oldOnArrival finds records that have used much of retention.ms when they arrive. A group that keeps up raises no
// alert for that, but has so much less time once it stops.
func oldOnArrival(t *advice.Topic) (Finding, bool) {
	for _, p := range t.Watched {
		limit, timed := p.Config.TimeLimit()
		newest, bounded := p.Newest.Get()
		arrived, seen := p.Rose.Get()
		age := arrived.Sub(newest)
		if !p.ConfigKnown || !timed || !bounded || !seen || p.Config.TimestampType != model.CreateTime ||
			float64(age) <= threshold.WarnUsed*float64(limit) || age <= p.CheckInterval {
			continue
		}
		return Finding{
			Kind:        OldTimestamps,
			Evidence:    fmt.Sprintf("partition %d: records are %s old when they arrive, and retention.ms is %s", p.Key.Partition, human.Duration(age), human.Duration(limit)),
			Consequence: fmt.Sprintf("A group that stops has only %s to come back.", human.Duration(limit-age)),
		}.curedBy(useAppendTime(t.Name).Commented("for new records")), true
	}
	return Finding{}, false
}

// backdatedLog is a partition whose records had all expired when they arrived.
type backdatedLog struct {
	partition  int32
	offsets    model.Offset
	age, limit model.Millis // the age of its newest record, and retention.ms
	evidence   string
}

// backdated returns the first such partition of the topic.
func backdated(t *advice.Topic, now model.Instant) (backdatedLog, bool) {
	for _, p := range t.Watched {
		start, end, ok := offsetRange(p)
		limit, timed := p.Config.TimeLimit()
		newest, bounded := p.Newest.Get()
		if !p.ConfigKnown || !ok || start >= end || !timed || !bounded || p.Config.TimestampType != model.CreateTime {
			continue
		}
		if arrived, how := expiredOnArrival(p, newest, limit, now); arrived {
			return backdatedLog{p.Key.Partition, end - start, now.Sub(newest), limit, how}, true
		}
	}
	return backdatedLog{}, false
}

// expiredOnArrival reports whether the newest record had expired when it was appended, with the
// evidence: either the append was observed, or an earlier retention check would have deleted it.
func expiredOnArrival(p *advice.Partition, newest model.Instant, age model.Millis, now model.Instant) (bool, string) {
	if appendedAt, ok := p.Rose.Get(); ok && appendedAt.Sub(newest) > age {
		return true, fmt.Sprintf("records arrived at %v", appendedAt)
	}
	if !p.Config.Nominal && now.Sub(newest)-age > 2*p.CheckInterval {
		return true, fmt.Sprintf("records must have arrived since the last retention check (one runs every %s)", human.Duration(p.CheckInterval))
	}
	return false, ""
}
