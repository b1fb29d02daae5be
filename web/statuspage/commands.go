package statuspage

import (
	"slices"

	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// configChange is the data of the template "change", which follows commands that change topic configs.
type configChange struct {
	ID      string   // unique on the page
	Patches []string // the Strimzi form of each command
	// EndsExtension is set if one changes the retention of a topic that protect has extended.
	EndsExtension bool
}

// changeOf returns the zero value unless there is a patch. Those that are empty stand for other commands.
func (s scene) changeOf(id, topic string, changesLimit bool, patches ...string) configChange {
	patches = slices.DeleteFunc(slices.Clone(patches), func(patch string) bool { return patch == "" })
	if len(patches) == 0 {
		return configChange{}
	}
	return configChange{id, patches, changesLimit && s.extensions[topic] != nil}
}

func (c *configChange) join(other configChange) {
	if c.ID == "" {
		c.ID = other.ID
	}
	c.Patches, c.EndsExtension = append(c.Patches, other.Patches...), c.EndsExtension || other.EndsExtension
}

// explanation is the data of the template "text".
type explanation struct {
	wording.Text
	// Explained has the commands that have a note. The template shows them in place of Command.
	Explained wording.Steps
	Change    configChange
}

// explainedSteps returns the steps of a text if they have notes, and nil if its advice explains the only command.
func explainedSteps(t wording.Text) wording.Steps {
	if t.Notes == "" {
		return nil
	}
	return t.Steps().Listed()
}

// verdictChange returns the change that a verdict suggests. place tells the card from the table.
func (s scene) verdictChange(place string, v *verdict.Verdict, t wording.Text) configChange {
	return s.changeOf(place+"-"+topicID(v.Group, v.Topic).String(), v.Topic, t.Raise != topicconfig.Limits{}, t.Strimzi)
}
