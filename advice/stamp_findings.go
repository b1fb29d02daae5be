package advice

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
)

// futureStamp: the walk of the time rule stops at a segment stamped in the future, whatever lies
// behind it (UnifiedLog.deleteRetentionMsBreachedSegments, broker.md 1.4).
func futureStamp(t *topic, w world) (Finding, bool) {
	for _, p := range t.partitions {
		r, ok := p.Blocker.Get()
		age, timed := p.settings.TimeLimit()
		if !ok || !timed {
			continue
		}
		f := Finding{
			Kind:        FutureStamp,
			Evidence:    fmt.Sprintf("partition %d: the record at offset %d is stamped %v", p.Key.Partition, r.Offset, r.Stamp),
			Consequence: fmt.Sprintf("Neither its segment nor anything behind it is deleted by age before %v.", r.Stamp.Add(age).Add(1)),
			Cure: []string{
				unblock(t.name, p, w),
				setTopic(t.name, "message.timestamp.after.max.ms=3600000") + " # refuses further ones; what is there goes when it is due",
			},
		}
		if fault, faulty := model.TimestampFaultOf(r.Stamp, w.now); faulty {
			f.Evidence = faultEvidence(p, r, fault)
			f.Consequence = "Neither its segment nor anything behind it is ever deleted by age."
		}
		return f, true
	}
	return Finding{}, false
}

// unblock is the command line that makes the blocker's segment go. Deleting the one record is not
// enough: a segment is judged by its largest stamp for as long as it is there, and the start rule
// takes it only when the log start has reached the next base, which the active one does not have. That one rolls by a
// record that is younger than its first by segment.ms, which none is where the blocker is the first, or by its size.
func unblock(topic string, p partition, w world) string {
	base, closed := p.Behind.Get()
	if !closed {
		return setTopic(topic, "segment.ms=1000,segment.bytes=1048576") + fmt.Sprintf(
			" # the segment is still written to: it must roll first, at the latest once it holds a MiB; then check again, and set back segment.ms=%d,segment.bytes=%d",
			p.settings.SegmentMs, p.settings.SegmentBytes)
	}
	return fmt.Sprintf(`echo '{"version":1,"partitions":[{"topic":"%s","partition":%d,"offset":%d}]}' >offsets.json && kafka-delete-records.sh --bootstrap-server "$BOOTSTRAP" --offset-json-file offsets.json # deletes everything up to the end of its segment%s`,
		topic, p.Key.Partition, base, w.unreadBelow(p.Key, base))
}

// unreadBelow names who has something to read below an offset.
func (w world) unreadBelow(key model.PartitionKey, o model.Offset) string {
	var names []string
	for name, g := range w.Groups {
		if c, ok := g.Offsets[key].Get(); ok && c.Offset < o {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	switch len(names) {
	case 0:
		return ""
	case 1:
		return ", also what group " + names[0] + " has not read"
	}
	return fmt.Sprintf(", also what group %s and %d others have not read", names[0], len(names)-1)
}

// oldStamps: records under CreateTime that come with stamps older than retention are accepted,
// and deleted at the next pass (broker.md 1.8).
func oldStamps(t *topic, w world) (Finding, bool) {
	if f, ok := nearEpoch(t, w); ok {
		return f, true
	}
	for _, p := range t.partitions {
		start, end, ok := p.edges()
		age, timed := p.settings.TimeLimit()
		newest, bounded := p.Newest.Get()
		if !p.known || !ok || start >= end || !timed || !bounded || p.settings.TimestampType != model.CreateTime {
			continue
		}
		arrived, how := oldArrival(p, newest, age, w.now)
		if !arrived {
			continue
		}
		old := w.now.Sub(newest)
		return Finding{
			Kind:        OldStamps,
			Evidence:    fmt.Sprintf("partition %d: %s, but no record is younger than %s, and retention.ms is %s", p.Key.Partition, how, lasting(old), lasting(age)),
			Consequence: fmt.Sprintf("The next pass deletes all %d offsets, however lately they were written.", end-start),
			Cure: []string{
				setTopic(t.name, fmt.Sprintf("retention.ms=%d", age+2*old)),
				useAppendTime(t.name) + " # for records that are written from now on",
			},
		}, true
	}
	return Finding{}, false
}

// oldArrival tells whether the newest record was older than retention when it came: either it was
// seen to come, or it would have gone at an earlier pass had it been there.
func oldArrival(p partition, newest model.Instant, age model.Millis, now model.Instant) (bool, string) {
	if rose, ok := p.Rose.Get(); ok && rose.Sub(newest) > age {
		return true, fmt.Sprintf("records arrived at %v", rose)
	}
	if now.Sub(newest)-age > 2*p.check {
		return true, fmt.Sprintf("records are there that an earlier pass would have deleted, with one every %s", lasting(p.check))
	}
	return false, ""
}
