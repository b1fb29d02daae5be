package stories

import (
	"maps"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
)

// This file lists what a consumer has truly missed, less the exceptions of docs/guide/limits.md.

const (
	// timeToRecord is how long the exporter may take to judge a deletion, or a jump that a commit shows.
	timeToRecord = 11 * sim.Minute
	// followedFor is for how long a group that is not required is followed after its offset has expired.
	followedFor = 30 * sim.Day
)

// missedRange is a range of offsets that a consumer has not read.
type missedRange struct {
	sim.Gap
	partition *sim.Partition
	accounts  []losses.Account // These are of all losses of the group on the partition.
}

type pairID struct {
	consumer  *sim.Consumer
	topic     model.TopicID
	partition int
}

// watchedPair is what the polls could see of a consumer on a partition.
type watchedPair struct {
	cluster   *sim.Cluster
	consumer  *sim.Consumer
	number    int
	partition *sim.Partition

	// beside is a partition with the consumer's offset, while it is expected to read this one and has never committed here.
	beside *watchedPair
	// hasAppeared is set if a poll saw this partition appear, and wasSeenAsMember if one saw the consumer in its group.
	hasAppeared, wasSeenAsMember, hadOffset bool
	// forgottenBelow is the log start at the first poll. Without a commit, it is the log end when the pair got its beside.
	forgottenBelow model.Offset
	// sight is from the last poll, and before has it for the last poll before each gap, by the time of that gap.
	sight  sight
	before map[model.Instant]sight
	// shownAt has when a poll first saw a commit beyond each gap, and belowSince is since when polls see the consumer overtaken.
	shownAt    map[model.Instant]model.Instant
	belowSince model.Instant
	// wasWatched is set if the same exporter has made the last two polls, and saw an offset in the first.
	wasWatched bool
	// mostPerCommit is the highest readPerCommit so far.
	mostPerCommit model.Offset
	// warnedOf is the time of the last gap that has warned as a counted skip.
	warnedOf model.Instant
}

// sight is how a poll has seen a consumer.
type sight struct {
	at model.Instant
	// offsetSeenAt is when a poll last saw its committed offset, or 0.
	offsetSeenAt       model.Instant
	mustRead, required bool
	hasAlert           bool
	// isStopped is set if it has records to read, and neither reads nor waits for its next run.
	isStopped bool
	// isInvalid is set if its offset is beyond the log end, or it has none and is stopped or has yet to notice the partition.
	isInvalid bool
	// remainderTo is the log end when its unread offsets were last taken for a remainder.
	remainderTo model.Offset
	// readPerCommit is how many records it reads between two commits that polls see.
	readPerCommit model.Offset
}

// noteNewExporter must be called when an exporter starts without a state file.
func (t *truthCheck) noteNewExporter() { clear(t.pairs) }

func (t *truthCheck) pairOf(c *sim.Consumer, partition int) *watchedPair {
	id := pairID{c, c.Topic.Config().ID, partition}
	if t.pairs[id] == nil {
		p := c.Topic.Partitions[partition]
		t.pairs[id] = &watchedPair{
			cluster: t.cluster, consumer: c, number: partition, partition: p, forgottenBelow: p.Log.Start(),
			before: map[model.Instant]sight{}, shownAt: map[model.Instant]model.Instant{},
		}
		if first := t.pairs[pairID{c, id.topic, 0}]; partition > 0 && first.wasWatched {
			t.pairs[id].beside, t.pairs[id].hasAppeared = first, true
		}
	}
	return t.pairs[id]
}

// expectBeside expects a consumer that joins its group to read all that arrives from now on, where it has no offset.
func (t *truthCheck) expectBeside(p *watchedPair) {
	if p.hadOffset || p.beside != nil || !p.wasSeenAsMember {
		return
	}
	for i := range p.consumer.Offsets {
		if other := t.pairOf(p.consumer, i); other.hadOffset && other.sight.mustRead {
			p.beside, p.forgottenBelow = other, p.partition.Log.End()
			return
		}
	}
}

// noteSight takes in a poll. v is the consumer's verdict, or nil.
func (p *watchedPair) noteSight(r *engine.Result, v *verdict.Verdict) {
	c, s := p.consumer, &p.sight
	requirement := r.Readers().Of(r.Snapshot, c.Group, c.Topic.Name)
	p.wasWatched = r.Polls > 1 && s.offsetSeenAt == p.cluster.Now.Add(-p.cluster.Poll)
	s.isInvalid = p.wasWatched && c.CommittedOffset(p.number) > c.Offsets[p.number] && !c.Checkpoints
	s.at, s.required = p.cluster.Now, requirement.Required()
	s.hasAlert = v != nil && slices.ContainsFunc(v.Alerts, func(a verdict.Alert) bool { return a.Name != verdict.ForecastMissing })
	s.readPerCommit = 0
	if c.Running {
		s.readPerCommit = model.Offset(c.Speed * seconds(c.CommitEvery+p.cluster.Poll))
	}
	p.mostPerCommit = max(p.mostPerCommit, s.readPerCommit)
	s.isStopped = s.readPerCommit == 0 && c.Offsets[p.number] < p.partition.Log.End()
	if v != nil && c.HasOffset(p.number) {
		s.offsetSeenAt = p.cluster.Now
		s.mustRead = true
		if s.hasAlert || s.isStopped {
			f := forecastOn(r, v, p.partition)
			s.mustRead = !f.Status.Retired() && !verdict.IsOfVisitor(v)
			s.isStopped = s.isStopped && !verdict.OnSchedule(&f)
			if f.Status == forecast.StatusRemainder {
				s.remainderTo = p.partition.Log.End()
			}
		}
	}
	p.wasSeenAsMember = p.wasSeenAsMember || c.Running && !c.Assigns && v != nil
	if c.HasOffset(p.number) {
		p.beside, p.hadOffset = nil, true
	} else if p.beside != nil && !slices.Contains(slices.Collect(maps.Values(c.Ignored)), true) {
		s.offsetSeenAt, s.mustRead, s.isInvalid = p.beside.sight.offsetSeenAt, p.beside.sight.mustRead, p.hasAppeared || !c.Running
		if isHung := c.Running && c.Speed == 0; isHung && p.partition.Log.End()-max(c.Offsets[p.number], p.forgottenBelow) <= threshold.MaxRemainder {
			s.remainderTo = p.partition.Log.End()
		}
	}
	s.mustRead = requirement.MustRead(s.mustRead)
}

// forecastOn returns a verdict's forecast for a partition, which is empty if it has none.
func forecastOn(r *engine.Result, v *verdict.Verdict, p *sim.Partition) forecast.Pair {
	for i := v.From; i < v.To; i++ {
		if r.Report.Key(i).PartitionKey == p.Key {
			return r.Report.Pair(i)
		}
	}
	return forecast.Pair{}
}

// exception names the limit under which a gap need not be on the account, or is "". The simulation forgets a deleted group.
func (s sight) exception(gap sim.Gap) string {
	switch size := gap.To - gap.From; {
	case s.offsetSeenAt == 0:
		return "lost state, or records that no poll saw arrive before the first commit"
	case !s.mustRead:
		return "a group that need not read"
	case gap.Sought:
		return "a deliberate seek"
	case gap.To <= s.remainderTo+mayBeMarkers && size <= threshold.MaxRemainder:
		return "markers and remainders"
	case s.isInvalid && size > mayBeMarkers:
		return ""
	case size <= s.readPerCommit:
		return "a small gap of a running group"
	case !s.isStopped && !s.hasAlert:
		return "a group that kept up until the deletion"
	}
	return ""
}

// isFollowed reports whether the exporter must still follow the consumer's expired offset.
func (s sight) isFollowed() bool {
	return s.required || s.offsetSeenAt == 0 || s.at.Sub(s.offsetSeenAt) < followedFor-sim.Hour
}

// missed returns the ranges that must be on the account by now. A range of which the exporter has recorded any part must be
// there whole, whatever exception might apply.
func (p *watchedPair) missed(accounts []losses.Account) (ranges []missedRange) {
	c, now := p.consumer, p.cluster.Now
	add := func(gap sim.Gap, before sight) {
		gap.From = max(gap.From, p.forgottenBelow)
		overlaps := func(a losses.Account) bool {
			return a.Gone.From < gap.To && gap.From < max(a.Gone.To, a.Readable.To)
		}
		isPassed := gap.At != 0
		isRecorded := (isPassed || before.mustRead) && slices.ContainsFunc(accounts, overlaps)
		if before.isFollowed() && (isRecorded || before.exception(gap) == "") {
			ranges = append(ranges, missedRange{gap, p.partition, accounts})
		}
	}
	for _, gap := range c.Gaps(p.number) {
		if _, noted := p.before[gap.At]; !noted {
			p.before[gap.At] = p.sight
		}
		if p.shownAt[gap.At] == 0 && c.HasOffset(p.number) && c.CommittedOffset(p.number) >= gap.To {
			p.shownAt[gap.At] = now
		}
		if shownAt := p.shownAt[gap.At]; shownAt != 0 && now.Sub(shownAt) >= timeToRecord {
			add(gap, p.before[gap.At])
		}
	}

	ahead := sim.Gap{From: c.CommittedOffset(p.number), To: p.partition.Log.Start()}
	switch {
	case ahead.From >= ahead.To || c.Ignored[p.number]:
		p.belowSince = 0
	case p.belowSince == 0:
		p.belowSince = now
	case now.Sub(p.belowSince) >= timeToRecord:
		add(ahead, p.sight)
	}
	return ranges
}

// missedWithin counts the offsets of a range that the consumer has not read.
func (p *watchedPair) missedWithin(r losses.OffsetRange) (count int64) {
	ahead := sim.Gap{From: p.consumer.Offsets[p.number], To: r.To}
	for _, gap := range append(slices.Clip(p.consumer.Gaps(p.number)), ahead) {
		count += losses.OffsetRange{From: max(r.From, gap.From), To: min(r.To, gap.To)}.Len()
	}
	return count
}

// mayReadUnseen returns how many offsets of a loss the consumer may have read although they are called certain. A range begins at
// the last commit that a poll saw, and may include markers.
func (p *watchedPair) mayReadUnseen(loss *losses.Record) int64 {
	presumedRead := max(0, loss.Account().CertainRecords-loss.Lost)
	return presumedRead + int64(p.mostPerCommit) + mayBeMarkers
}
