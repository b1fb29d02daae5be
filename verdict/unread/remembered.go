package unread

// A group has no forecast on a topic where only its offsets are remembered. This file says on which such topics it still counts.

import (
	"iter"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/remembered"
)

// RememberedTopics yields the existing topics on which a remembered group still counts as a reader. g may be nil.
func (r Requirements) RememberedTopics(s *model.Snapshot, g *remembered.Group) iter.Seq[*remembered.Topic] {
	return func(yield func(*remembered.Topic) bool) {
		if g == nil || !s.WatchesGroup(g.Name) {
			return
		}
		for i := range g.Topics {
			if t := &g.Topics[i]; r.readsRemembered(s, g.Name, t) && !yield(t) {
				return
			}
		}
	}
}

func (r Requirements) readsRemembered(s *model.Snapshot, group string, t *remembered.Topic) bool {
	_, exists := s.Topics[t.Name]
	return exists && r.Of(s, group, t.Name).MustRead(t.Outlook.IsReader())
}

// RememberedWithUnread yields the existing topics on which a remembered group may need records, each with whether the group seems
// to have left it. g may be nil.
func (r Requirements) RememberedWithUnread(s *model.Snapshot, g *remembered.Group) iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		if g == nil || !s.WatchesGroup(g.Name) {
			return
		}
		for i := range g.Topics {
			t := &g.Topics[i]
			if t.Unread(s) > 0 && !r.Of(s, g.Name, t.Name).Exempt() && !yield(t.Name, t.Outlook == remembered.HasLeft) {
				return
			}
		}
	}
}

// RememberedOn returns the groups that have no forecast on a topic because their offsets are gone, and that may return for
// unread records. A group may be listed twice.
func (r Requirements) RememberedOn(s *model.Snapshot, report *forecast.Report, topic string) (groups []string) {
	for key := range report.ExpiredAndLeft {
		if key.Topic == topic && !r.Of(s, key.Group, topic).Exempt() {
			groups = append(groups, key.Group)
		}
	}
	for _, g := range report.Remembered.Groups {
		t := g.Topic(topic)
		if t == nil || !s.WatchesGroup(g.Name) {
			continue
		}
		endsInPossibleMarkers := slices.ContainsFunc(t.Offsets, func(o remembered.Offset) bool { return o.MarkersTo > 0 })
		if r.Of(s, g.Name, topic).MustRead(!t.KeptUp) && (endsInPossibleMarkers || t.Unread(s) > 0) {
			groups = append(groups, g.Name)
		}
	}
	return groups
}

// RememberedReaders returns, by topic, the groups whose offsets are gone and that still count as its readers, or may return for
// unread records. A group may be listed twice.
func (r Requirements) RememberedReaders(s *model.Snapshot, report *forecast.Report) map[string][]string {
	byTopic := map[string][]string{}
	for key := range report.ExpiredAndLeft {
		byTopic[key.Topic] = append(byTopic[key.Topic], key.Group)
	}
	for _, g := range report.Remembered.Groups {
		for _, t := range g.Topics {
			mayReturn := r.readsRemembered(s, g.Name, &t) || !t.KeptUp && t.Unread(s) > 0
			if mayReturn && s.WatchesGroup(g.Name) {
				byTopic[t.Name] = append(byTopic[t.Name], g.Name)
			}
		}
	}
	return byTopic
}

// IsRemembered reports whether the plan of a group has remembered offsets.
func IsRemembered(s *model.Snapshot, report *forecast.Report, group string) bool {
	return report.Remembered.Group(group) != nil && s.WatchesGroup(group)
}
