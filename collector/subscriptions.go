package collector

import (
	"time"

	"kafka-retention-exporter/model"
)

// topicProgress tracks when a group last made progress on a topic.
type topicProgress struct {
	sum model.Offset // of its committed offsets there
	at  time.Time    // when the sum last changed or nothing was unread
}

// mayHaveResubscribed reports whether a group's commits contradict its last description: it has stopped on one of several
// subscribed topics, or commits on another. A rebalance usually fits between two polls, so the group's state does not
// show it. A commit on another topic voids the description at once, in case no new one can be read. Call it once per poll.
func (p *poll) mayHaveResubscribed(g *model.Group, described time.Time) (suspect bool) {
	if !readsSeveralTopics(g) {
		delete(p.c.state.progress, g.Name)
		return false
	}
	sums, unread := map[string]model.Offset{}, map[string]bool{}
	for key, r := range g.Offsets {
		commit, _ := r.Get()
		sums[key.Topic] += commit.Offset
		if part := p.parts.Get(key); part != nil {
			end, _ := part.End.Get()
			unread[key.Topic] = unread[key.Topic] || commit.Offset < end
		}
	}
	void := false
	now, next := time.Now(), make(map[string]topicProgress, len(sums))
	for topic, sum := range sums {
		last, known := p.c.state.progress[g.Name][topic]
		moved := known && sum != last.sum
		if !known || moved || !unread[topic] {
			last = topicProgress{sum, now}
		}
		next[topic] = last
		// By default the first check comes after 50 s, just above session.timeout.ms. Further ones back
		// off.
		idle := now.Sub(last.at)
		stopped := idle >= p.c.config.DescribeEvery/6 && now.Sub(described) >= idle/3
		suspect = suspect || g.Subscribed[topic] && stopped
		void = void || !g.Subscribed[topic] && moved
	}
	if void {
		g.Subscribed = nil
		delete(p.c.state.described, g.Name)
	}
	p.c.state.progress[g.Name] = next
	return suspect || void
}

// readsSeveralTopics is false if the group's subscriptions are unknown.
func readsSeveralTopics(g *model.Group) bool {
	if g.Subscribed == nil || len(g.Subscribed) > 1 {
		return g.Subscribed != nil
	}
	for key := range g.Offsets {
		if !g.Subscribed[key.Topic] {
			return true
		}
	}
	return false
}
