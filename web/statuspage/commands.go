package statuspage

import (
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// configChange is the data of the template "change", which follows commands that change topic configs.
type configChange struct {
	ID string // unique on the page
	// Patches are alternatives, each with its Strimzi form.
	Patches []topicconfig.Command
	// EndsExtension is set if one changes the retention of a topic that protect has extended.
	EndsExtension bool
}

// changeOf returns the zero value unless one of some alternatives has a patch.
func (s scene) changeOf(id, topic string, alternatives ...topicconfig.Command) configChange {
	patches := slices.DeleteFunc(slices.Clone(alternatives), func(c topicconfig.Command) bool { return c.Strimzi == "" })
	changesLimit := false
	for i := range patches {
		patches[i].Strimzi, changesLimit = human.Escape(patches[i].Strimzi), changesLimit || patches[i].ChangesLimit
	}
	return configChange{id, patches, changesLimit && s.extensions[topic] != nil}
}

// patchesOf returns the change that has one block of Strimzi patches, or the zero value if that is empty.
func patchesOf(id, patches string) configChange {
	if patches == "" {
		return configChange{}
	}
	return configChange{ID: id, Patches: []topicconfig.Command{{Strimzi: patches}}}
}

// explanation is the data of the template "text".
type explanation struct {
	wording.Text
	Change   configChange
	GroupURL string // empty on the group's own page
}

// explain returns the text of a verdict with the steps of its message. place tells the card from the table.
func (s scene) explain(place string, v *verdict.Verdict) explanation {
	text := wording.OnStatusPage(v.Decision)
	id, changesLimit := place+"-"+topicID(v.Group, v.Topic).String(), text.Raise != topicconfig.Limits{}
	return explanation{Text: text, GroupURL: s.groupURL(v.Group), Change: s.changeOf(id, v.Topic, topicconfig.Command{Strimzi: text.Strimzi, ChangesLimit: changesLimit})}
}
