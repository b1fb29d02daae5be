package random

import (
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/player"
)

// future is what the simulated cluster does after a team has acted on its figures. No exporter runs in it.
type future struct {
	story *player.Story
	// began is the time of the last poll, from which the figures count.
	began   model.Millis
	stopped []*stoppedConsumer
}

// stoppedConsumer is one that stays down. Its times count from the last poll, and are model.UnlimitedAge until they come.
type stoppedConsumer struct {
	*sim.Consumer
	// unreadFrom has, by partition, the first offset that it has not read and that was in the log when it stopped.
	unreadFrom []model.Offset
	hadExpired int
	// reachesLimit is when its oldest unread record is beyond a limit. Kafka deletes it later, with its whole segment.
	reachesLimit, losesRecord, losesOffset model.Millis
}

// newFuture plays the past again, applies some settings to the topic orders, and stops all groups.
func newFuture(s *promiseScript, settings []string) (*future, error) {
	actions := []string{"topic orders " + strings.Join(settings, " ")}
	for _, group := range s.groups {
		actions = append(actions, "stop "+group)
	}
	past := s.followedBy(actions...)
	past.commands = slices.DeleteFunc(past.commands, func(c timedCommand) bool { return strings.HasPrefix(c.text, "exporter") })

	f := &future{story: player.New(), began: s.end - sinceLastPoll}
	f.story.Exporter.StartsLater = true
	if _, err := f.story.Play(past.text()); err != nil {
		return nil, err
	}
	for _, c := range f.story.Consumers {
		f.stopped = append(f.stopped, newStoppedConsumer(c))
	}
	return f, nil
}

func newStoppedConsumer(c *sim.Consumer) *stoppedConsumer {
	const notYet = model.UnlimitedAge
	stopped := &stoppedConsumer{Consumer: c, hadExpired: len(c.ExpiredPartitions()), reachesLimit: notYet, losesRecord: notYet, losesOffset: notYet}
	for i, offset := range c.Offsets {
		stopped.unreadFrom = append(stopped.unreadFrom, max(offset, c.Topic.Partitions[i].Log.Start()))
	}
	return stopped
}

func (f *future) elapsed() model.Millis { return f.story.Elapsed() - f.began }

// runFor lets the cluster run until so long after the last poll. It dates each event to within a tick, or a 200th.
func (f *future) runFor(d model.Millis) {
	for d = min(d, longestFuture); f.elapsed() < d; {
		f.story.Until(f.story.Elapsed() + max(f.story.Tick, f.elapsed()/200))
		for _, one := range f.stopped {
			one.note(f.story.Cluster, f.elapsed())
		}
	}
}

func (c *stoppedConsumer) note(cluster *sim.Cluster, now model.Millis) {
	if len(c.ExpiredPartitions()) > c.hadExpired {
		c.losesOffset = min(c.losesOffset, now)
	}
	for i, from := range c.unreadFrom {
		p := c.Topic.Partitions[i]
		if p.Records(from, p.Log.Start()) > 0 {
			c.losesRecord = min(c.losesRecord, now)
		}
		age, size := cluster.RetentionUsedFrom(p, from)
		if max(age, size) >= 1 {
			c.reachesLimit = min(c.reachesLimit, now)
		}
	}
}

// largestSize returns the most disk space that all replicas of orders take in a day, once the records from before the questions
// are gone.
func (f *future) largestSize() (largest model.Bytes) {
	orders := f.story.Topic("orders")
	busiest := orders.Partitions[0]
	for busiest.Arrival(busiest.Log.Start()).Sub(sim.Epoch) < f.began && f.elapsed() < longestFuture {
		f.story.Until(f.story.Elapsed() + sim.Hour)
	}
	for end := f.story.Elapsed() + sim.Day + orders.Segment; f.story.Elapsed() < end; {
		f.story.Until(f.story.Elapsed() + sim.Minute)
		var size model.Bytes
		for _, p := range orders.Partitions {
			size += p.Log.Size() * model.Bytes(len(p.Replicas))
		}
		largest = max(largest, size)
	}
	return largest
}
