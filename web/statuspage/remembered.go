package statuspage

// A group whose offsets went more than a day ago has no verdict. This file lists it from its remembered offsets.

import (
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/remembered"
)

// rememberedTable is the data of the template "remembered".
type rememberedTable struct {
	ID     string // of the enclosing section
	Groups int    // on all pages
	Rows   []rememberedRow
	Pages  pageLinks
	// Incomplete says that the limit has dropped groups, or is empty.
	Incomplete string
}

type rememberedRow struct {
	Group, URL, Topic, Why, Unread string
	SeenAt                         displayTime
}

// rememberedTopic is a topic with its group.
type rememberedTopic struct {
	group string
	*remembered.Topic
}

// rememberedTopics returns the remembered topics that a filter selects, sorted by group and topic.
func (s scene) rememberedTopics(f filter) (topics []rememberedTopic) {
	needsVerdict := len(f.Causes)+len(f.States)+len(f.Risks) > 0 || !f.Severities.Matches(severityName(""))
	if s.Report == nil || needsVerdict {
		return nil
	}
	readers, choice := s.Readers(), f.In(s.Last())
	for _, g := range s.Report.Remembered.Groups {
		for t := range readers.RememberedTopics(s.Snapshot, g) {
			if choice.HasReader(g.Name, t.Name) {
				topics = append(topics, rememberedTopic{g.Name, t})
			}
		}
	}
	return topics
}

// rememberedTable formats one page of the remembered topics that a filter selects.
func (s scene) rememberedTable(f filter, size, page int, pageURL func(int) string) rememberedTable {
	topics := s.rememberedTopics(f)
	shown, pages := paginate(topics, "row", size, page, pageURL)
	table := rememberedTable{ID: "remembered", Pages: pages}
	for _, t := range shown {
		table.Rows = append(table.Rows, rememberedRow{
			Group: nameText(t.group), URL: s.groupURL(t.group), Topic: nameText(t.Name), Why: whyNoOffsets(t.Topic, s.Snapshot),
			Unread: human.Int(t.Unread(s.Snapshot)), SeenAt: formatTime(t.SeenAt),
		})
	}
	table.Groups = len(slices.CompactFunc(topics, func(a, b rememberedTopic) bool { return a.group == b.group }))
	table.Incomplete = s.rememberedLimitNote()
	return table
}

// rememberedLimitNote says that the limit has dropped groups. It is empty if that has not happened lately.
func (s scene) rememberedLimitNote() string {
	if s.Report == nil || s.Report.Remembered.DroppedAt == 0 {
		return ""
	}
	return "The exporter remembers at most " + human.Int(s.Report.Remembered.MaxPairs) + " offsets that Kafka has dropped. " +
		"It has forgotten the oldest groups that are not required, so those have no plan."
}

func whyNoOffsets(t *remembered.Topic, s *model.Snapshot) string {
	switch {
	case t.Why.NeverCommitted():
		return "It has never committed there"
	case t.IsRecreated(s.Topics[t.Name]):
		return "The topic was created again"
	}
	return "Its offsets have expired"
}

// resolveRemembered returns the ID of the remembered group that a label value or a displayed name stands for, or else name.
func (s scene) resolveRemembered(name string) string {
	if s.Report == nil || len(ofGroup(s.topics, name)) > 0 || s.Report.Remembered.Group(name) != nil {
		return name
	}
	for _, g := range s.Report.Remembered.Groups {
		if view.LabelValue(g.Name) == name || nameText(g.Name) == name {
			return g.Name
		}
	}
	return name
}
