package statuspage

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// pagingTags says whether a group is required on any of some topics, and whether it can page on none of them.
func pagingTags(topics ...*row) (tags []string) {
	if slices.ContainsFunc(topics, func(t *row) bool { return t.Requirement.Required() }) {
		tags = append(tags, "required")
	}
	if !slices.ContainsFunc(topics, func(t *row) bool { return verdict.MayPage(t.Verdict) }) {
		tags = append(tags, "cannot page")
	}
	return tags
}

// shortPageText says how late a topic pages, if its retention is too short for the page threshold.
func (s scene) shortPageText(topic *row) string {
	settings := s.Settings.For(topic.Group, topic.Topic)
	configured := model.MillisOf(settings.Page)
	_, shortest := s.horizons(topic, settings)
	if ageText(shortest) == ageText(configured) || !verdict.MayPage(topic.Verdict) {
		return ""
	}
	return fmt.Sprintf("It pages %s before a loss and not %s, because the retention is short.",
		ageText(shortest), human.Duration(configured))
}
