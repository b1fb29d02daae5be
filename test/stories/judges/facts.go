package judges

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
)

// facts is what has truly happened to one consumer, as of each time at which an exporter polls or would poll.
type facts struct {
	consumer   *sim.Consumer
	Partitions []PartitionFacts
	// departures are the times at which it was found to have left its group.
	departures []model.Instant
	wasRunning bool
	// hasHung is set if it has run without reading since an offset last moved.
	hasHung bool
	// deleted has each value that the count of records that Kafka deleted unread has had.
	deleted []model.Offset
	// deletedBeforeReturn is the part of that count that the simulation has forgotten with the consumer's deleted offsets.
	deletedBeforeReturn model.Offset
}

// PartitionFacts is what has truly happened to a consumer on one partition.
type PartitionFacts struct {
	// deletedWithoutCommit is the log start at the last poll at which the consumer had never committed here.
	deletedWithoutCommit model.Offset
	// totals has an entry for each poll interval.
	totals []totals
	// MovedAt is when its committed offset last moved, and waitingSince when it last moved or had so few offsets
	// to read that they may be transaction markers and aborted records.
	MovedAt, waitingSince model.Instant
	offset                model.Offset
	hadOffset             bool
	// firstEnd is the log end when the consumer appeared.
	firstEnd model.Offset
	// polled is its offset at the last poll, and largestStep the most by which two polls have seen that advance.
	polled      model.Maybe[model.Offset]
	largestStep model.Offset
}

// FewOffsets is how many unread offsets the exporter may take for transaction markers and aborted records.
const FewOffsets = 16

// totals are the numbers of records that were read and written so far.
type totals struct{ read, written model.Offset }

func newFacts(c *sim.Consumer) *facts {
	return &facts{consumer: c, Partitions: make([]PartitionFacts, len(c.Topic.Partitions)), deleted: []model.Offset{0}}
}

// note adds the present. It must be called once in each poll interval.
func (f *facts) note(now model.Instant) {
	c := f.consumer
	if f.wasRunning && !c.Running {
		f.departures = append(f.departures, now)
	}
	f.wasRunning = c.Running
	_, ahead := c.Unread()
	if deleted := ahead + c.PassedDeleted + f.deletedBeforeReturn; deleted != f.deleted[len(f.deleted)-1] {
		f.deleted = append(f.deleted, deleted)
	}
	for len(f.Partitions) < len(c.Topic.Partitions) {
		f.Partitions = append(f.Partitions, PartitionFacts{waitingSince: now, totals: make([]totals, len(f.Partitions[0].totals))})
	}
	for i := range f.Partitions {
		p, end := &f.Partitions[i], c.Topic.Partitions[i].Log.End()
		if len(p.totals) == 0 {
			p.firstEnd = end
		}
		p.totals = append(p.totals, totals{c.RecordsRead(i), c.Topic.Partitions[i].Written})
		if c.Offsets == nil {
			continue
		}
		if !c.HasOffset(i) && !c.HasExpired(i) {
			p.deletedWithoutCommit = c.Topic.Partitions[i].Log.Start()
		}
		offset := c.Offsets[i]
		if c.Checkpoints || c.SilentReset {
			offset = c.CommittedOffset(i) // A message can only describe the offset in Kafka.
		}
		if c.HasOffset(i) && offset != p.offset {
			p.offset, p.MovedAt, p.waitingSince = offset, now, now
			f.hasHung = false
		} else if c.Running && end > offset {
			f.hasHung = true
		}
		if c.HasOffset(i) && !p.hadOffset {
			p.waitingSince = now
		}
		p.hadOffset = c.HasOffset(i)
		if end-p.offset <= FewOffsets {
			p.waitingSince = now
		}
	}
}

// notePoll must be called after note, if an exporter has read the offsets.
func (f *facts) notePoll() {
	for i := range f.Partitions {
		p := &f.Partitions[i]
		p.largestStep = max(p.largestStep, p.offset-p.polled.Or(p.offset))
		p.polled = model.Known(p.offset)
	}
}

// own returns the partitions that the consumer reads.
func (f *facts) own() (partitions []int) {
	for i := range f.Partitions {
		if !f.consumer.Ignored[i] {
			partitions = append(partitions, i)
		}
	}
	return partitions
}

// trueRates are the records that were read and written each second in one period.
type trueRates struct{ read, written float64 }

// anyPeriod reports whether the rates on some partitions satisfy a test in any period that ends now and lasts at most
// longest. poll is the poll interval.
func (f *facts) anyPeriod(partitions []int, poll, longest model.Millis, test func(trueRates) bool) bool {
	last := len(f.Partitions[0].totals) - 1
	for polls := 1; polls <= min(last, int(longest/poll)); polls += 1 + polls/30 {
		if test(f.ratesOfLast(partitions, polls, poll)) {
			return true
		}
	}
	return false
}

// ratesOfLast returns the rates on some partitions during a number of poll intervals that end now.
func (f *facts) ratesOfLast(partitions []int, polls int, poll model.Millis) (sum trueRates) {
	last := len(f.Partitions[0].totals) - 1
	for _, i := range partitions {
		from, to := f.Partitions[i].totals[max(0, last-polls)], f.Partitions[i].totals[last]
		sum.read += float64(to.read-from.read) / (float64(polls) * Seconds(poll))
		sum.written += float64(to.written-from.written) / (float64(polls) * Seconds(poll))
	}
	return sum
}

// backlog returns the unread records that are still in the logs of some partitions.
func (f *facts) backlog(partitions []int) (records float64) {
	for _, i := range partitions {
		log := f.consumer.Topic.Partitions[i].Log
		records += float64(log.End() - max(log.Start(), f.Partitions[i].offset))
	}
	return records
}

// hasMovedSince reports whether any offset has moved after a time.
func (f *facts) hasMovedSince(at model.Instant) bool {
	return slices.ContainsFunc(f.Partitions, func(p PartitionFacts) bool { return p.MovedAt > at })
}

// departuresSince returns how often the consumer has left its group from a time on, and when it last did.
func (f *facts) departuresSince(since model.Instant) (count int, last model.Instant) {
	first, _ := slices.BinarySearch(f.departures, since)
	if first == len(f.departures) {
		return 0, 0
	}
	return len(f.departures) - first, f.departures[len(f.departures)-1]
}

// LongestWait returns how long the oldest record has waited that a consumer has yet to commit.
func LongestWait(cluster *sim.Cluster, c *sim.Consumer) (longest model.Millis) {
	for i := range c.Offsets {
		longest = max(longest, cluster.Waited(c.Topic.Partitions[i], c.CommittedOffset(i)))
	}
	return longest
}

// RecordsGone counts the records that Kafka has deleted before a consumer read them, including those that it had skipped.
func RecordsGone(c *sim.Consumer) model.Offset {
	_, records := c.Unread()
	records += c.LostWithTopic
	for i, p := range c.Topic.Partitions {
		for _, gap := range c.Gaps(i) {
			records += max(0, min(gap.To, p.Log.Start())-gap.From)
		}
	}
	return records
}
